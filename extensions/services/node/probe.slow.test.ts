import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import type { Trial } from "../../../src/trial/trial.ts";

const folder = fileURLToPath(new URL("testing/", import.meta.url));

const scenario = `
name: probe
description: An application sees of Node what it sees elsewhere.
duration: 5s
topics: []
apps:
  - { module: ./probe.cjs }
`;

it("the probe prints the same in a trial as in real Node", () => {
  const outside = execFileSync(process.execPath, [`${folder}probe.cjs`], { encoding: "utf8" });
  const printed: string[] = [];
  const file = parseSource({ argument: "probe", file: `${folder}probe.yaml`, text: scenario });
  const onWorld = ({ world }: Trial) => {
    world.observers.on("ApplicationPrinted", (o) => {
      printed.push((o as unknown as { readonly text: string }).text);
    });
  };
  const { verdict } = runTrial({ scenario: resolveScenario(file, "1"), seed: "1", onWorld });
  expect(verdict).toBe("held");
  expect(printed).toEqual(outside.trimEnd().split("\n"));
}, 60_000);
