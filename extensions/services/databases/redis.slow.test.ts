import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { Trial } from "../../../src/trial/trial.ts";

const folder = fileURLToPath(new URL("testing/", import.meta.url));

const scenarioOf = (module: string) => `
name: redis
description: Redis answers as clients expect it.
duration: 3s
topics: []
services:
  - { redis: 7, engine: embedded }
apps:
  - { module: ${module} }
`;

function run(module: string) {
  const text = scenarioOf(module);
  const printed: string[] = [];
  const file = parseSource({ argument: "redis", file: `${folder}redis.yaml`, text });
  const onWorld = ({ world }: Trial) => {
    world.observers.on("ApplicationPrinted", (o) => {
      printed.push((o as unknown as { readonly text: string }).text);
    });
  };
  return { ...runTrial({ scenario: resolveScenario(file, "1"), seed: "1", onWorld }), printed };
}

it("runs BullMQ: priorities, retries, delays and events", () => {
  expect(run("./jobs.cjs").printed).toEqual([
    "3 first 0",
    "2 second 0",
    "3 first 1",
    "1 late 2",
    "ü",
    "keys in database 0: 0",
  ]);
}, 60_000);

it("supports locks, scripts, transactions, pub/sub and blocking commands in virtual time", () => {
  const { verdict, printed } = run("./cache.cjs");
  expect(verdict).toBe("held");
  expect(printed).toEqual([
    'lock ["OK",null]',
    "unlock [0,1]",
    'before ["ü"]',
    "after [null]",
    'data [{"id":"1","state":"new"},["a","1","b","2"]]',
    "together [[[null,1],[null,2]]]",
    'heard ["news","hello"]',
    'job [["jobs","one"],null]',
  ]);
});
