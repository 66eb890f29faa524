/**
 * Rare situations that the checks or the model once got wrong. Each trial spells out its cluster, clients and
 * faults, so no change to a generator affects it. If a change to the model's timing makes one miss its
 * situation, try other seeds, or move its faults.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../src/scenario/scenario-file.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { SITUATIONS } from "./situations.ts";

const FOLDER = join(import.meta.dirname, "trials");

it("runs every stored trial", () => {
  const listed = Object.keys(SITUATIONS).map((name) => `${name}.yaml`);
  expect(listed.sort()).toEqual(readdirSync(FOLDER).sort());
});

it.each(Object.entries(SITUATIONS))("%s", (name, { seed, detect, waiver, isIdle }) => {
  const file = parseScenarioFile(readFileSync(join(FOLDER, `${name}.yaml`), "utf8"), name);
  const scenario = resolveScenario(file, seed);
  expect([scenario.drawn, scenario.scenario.nemesis], "generated parts").toEqual([[], undefined]);

  let isReached = detect === undefined;
  const noting = (listener) => (observed, node) => {
    if (listener(observed, node) === true) isReached = true;
  };
  const onWorld = ({ world: { observers }, view }) =>
    detect?.({
      view,
      on: (kind, listener) => observers.on(kind, noting(listener)),
      onStep: (kind, listener) => observers.onStep(kind, noting(listener)),
    });
  const { violations, verdict, outside } = runTrial({ scenario, seed, onWorld });
  expect(violations).toEqual([]);
  expect({ isReached, verdict }).toEqual({ isReached: true, verdict: isIdle ? "unknown" : "held" });
  if (waiver !== undefined) expect(outside.map((one) => one.waiver)).toContain(waiver);
});
