/** Tests which trials let rules watch a sample of the partitions, and that this changes no answer. */

import { expect, test } from "vitest";
import { UNSAMPLED } from "../../checks/invariants/partition-sample.ts";
import { modelBackend } from "../../cluster/model-backend.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial, Trial, type TrialOptions } from "../trial.ts";

/** Partition 1 is outside the sample. */
function lossy(rate: number, partitions: number): TrialOptions {
  const text = `name: case
timeouts: fast
duration: 2s
cluster: { brokers: 3, controllers: 1 }
topics: [{ name: orders, partitions: ${partitions} }]
producers: [{ rate: ${rate}, keys: 0, partitioner: default, padding: 1000, config: { acks: 1 } }]
faults:
  - { partition: leader(orders-1), peers: brokers, at: 1s, for: 900ms }
  - { power-off: leader(orders-1), at: 1800ms, for: 3s }`;
  return { scenario: resolveScenario(parseScenarioFile(text, "case.yaml"), "1"), seed: "1" };
}

const LARGE = lossy(10_000, 100);

test.each([
  ["a large trial of the model", LARGE, true],
  ["a trial with few records", lossy(1_000, 100), false],
  ["a trial with few partitions", lossy(10_000, 50), false],
  ["a variant", { ...LARGE, variant: "fetch-answer-of-older-epoch" }, false],
  ["another backend, such as real Kafka", { ...LARGE, cluster: modelBackend }, false],
])("whether rules watch a sample in %s", (_name, options, isSampled) => {
  const stats = new Trial(options).cluster.invariants?.stats ?? [];
  expect(stats.some(({ suspended }) => suspended.has(UNSAMPLED))).toBe(isSampled);
});

test("a sample changes no event, count, finding or cause, and the coverage names it", () => {
  const [sampled, whole] = [runTrial(LARGE), runTrial({ ...LARGE, cluster: modelBackend })];
  expect(whole.outcome.lost).toBeGreaterThan(0);
  for (const part of ["status", "fingerprint", "outcome", "findings", "outside"] as const)
    expect(sampled[part]).toEqual(whole[part]);
  expect(sampled.coverage.partial.map(({ except }) => except)).toContain(UNSAMPLED);
  expect(whole.coverage.partial.map(({ except }) => except)).not.toContain(UNSAMPLED);
});
