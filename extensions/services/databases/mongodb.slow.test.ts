import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { Trial } from "../../../src/trial/trial.ts";

const folder = fileURLToPath(new URL("testing/", import.meta.url));

const scenarioOf = (module: string) => `
name: mongodb
description: MongoDB answers as its driver expects it.
duration: 3s
topics: []
services:
  - { mongodb: 7, engine: embedded }
apps:
  - { module: ${module} }
`;

function run(module = "./shelf.cjs") {
  const text = scenarioOf(module);
  const printed: string[] = [];
  const file = parseSource({ argument: "mongodb", file: `${folder}mongodb.yaml`, text });
  const onWorld = ({ world }: Trial) => {
    world.observers.on("ApplicationPrinted", (o) => {
      printed.push((o as unknown as { readonly text: string }).text);
    });
  };
  return { ...runTrial({ scenario: resolveScenario(file, "1"), seed: "1", onWorld }), printed };
}

it("stores documents, enforces unique indexes and rolls back aborted transactions", () => {
  const { verdict, printed, fingerprint } = run();
  expect(verdict).toBe("held");
  expect(printed).toEqual([
    "twice [11000]",
    'found [true,"1970-01-01T00:00:00.000Z"]',
    'updated [{"number":2,"count":2,"first":true,"tags":["new"]}]',
    'aborted ["changed its mind"]',
    'left [[{"_id":null,"sum":3}]]',
  ]);
  expect(run().fingerprint).toBe(fingerprint);
}, 60_000);

it("isolates transactions, applies a retried write once and uses virtual time", () => {
  expect(run("./sessions.cjs").printed).toEqual([
    'open [{"_id":"outside","n":0}]',
    'aborted [{"_id":"outside","n":0}]',
    '2 attempts [{"_id":"outside","n":11}]',
    'retried [{"_id":"outside","n":111}]',
    '[{"sku":"a"},{"sku":"b","n":1}] 2026-01-01T00:00',
  ]);
}, 60_000);
