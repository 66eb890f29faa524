import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function run(faults) {
  const text = `
name: no-epochs
description: Followers that record no epochs loop once the leader has changed.
kafka: 4.4
timeouts: fast
duration: 8s
topics: [{ name: orders }]
producers: [{ rate: 5 }]
faults: ${JSON.stringify(faults)}`;
  const scenario = resolveScenario(parseScenarioFile(text, "no-epochs.yaml"), "1");
  return runTrial({ scenario, seed: "1", variant: "follower-does-not-record-epochs" });
}

test("a livelock after a violation ends the trial, which says so", () => {
  const restarts = ["1s", "3s"].map((at) => ({ stop: "leader(orders-0)", at, for: "1s" }));
  const { status, warnings, events } = run(restarts);
  expect(status).toBe("violated");
  expect(warnings.join()).toContain("cut short");
  expect(events).toBeLessThan(100_000);
});

test("a violation without a livelock lets the trial finish", () => {
  const { status, warnings, phases } = run([]);
  expect([status, warnings, phases.at(-1).name]).toEqual(["violated", [], "final reads"]);
});
