import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

test("with flush.messages=1, a retry is not acknowledged before the first attempt is on disk", () => {
  const text = `
name: retried
description: A write times out while it is being flushed.
timeouts: fast
duration: 5s
cluster: { brokers: 1 }
topics: [{ name: orders, replicationFactor: 1, config: { flush.messages: 1 } }]
producers: [{ sends: [{ at: 1s, to: orders-0 }], config: { request.timeout.ms: 500 } }]
faults: [{ disk-stall: b1, at: 900ms, for: 2s }]`;
  const scenario = resolveScenario(parseScenarioFile(text, "retried.yaml"), "1");
  const { outcome } = runTrial({ scenario, seed: "1" });
  expect(outcome.acknowledged).toBe(1);
  expect(outcome.latency.max).toBeGreaterThan(1_800_000);
});
