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
  const { status, notes, events } = run(restarts);
  expect(status).toBe("violated");
  expect(notes.join()).toMatch(/cut short.*b\d truncated orders-0 \d+ times/);
  expect(events).toBeLessThan(100_000);
});

test("a violation without a livelock lets the trial finish", () => {
  const { status, notes = [], phases } = run([]);
  expect([status, notes, phases.at(-1).name]).toEqual(["violated", [], "final reads"]);
});

test("followers that poll without waiting do not end a trial that recovers", () => {
  const text = `
duration: 4s
cluster: { controllers: 1, config: { replica.fetch.wait.max.ms: 0 } }
topics: [{ name: orders }]
producers: [{ rate: 2 }]
consumers: [{ group: billing }]
faults: [{ kill: c1, at: 3900ms }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "polling.yaml"), "1");
  const { verdict, events } = runTrial({ scenario, seed: "1" });
  expect(verdict).toBe("held");
  expect(events).toBeGreaterThan(100_000);
});
