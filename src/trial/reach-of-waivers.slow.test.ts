/**
 * A waiver covers only what its cause can reach. If a variant does more harm under the same faults,
 * the trial is violated.
 */
import { expect, test } from "vitest";
import type { VariantId } from "../model/variants/registry.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { runTrial } from "./trial.ts";

function judged(text: string, variant: VariantId | null) {
  const scenario = resolveScenario(parseScenarioFile(text, "reach.yaml"), "1");
  const { verdict, outside, violations } = runTrial({ scenario, seed: "1", variant });
  const clauses = new Set(outside.map(({ clause }) => clause));
  return { verdict, clauses: [...clauses], violated: violations.map(({ check }) => check) };
}

/**
 * A restarted follower truncates to its high watermark, which lags by one fetch. Each broker
 * restarts once.
 */
const OLD_TRUNCATION = `name: old-truncation
description: Brokers of a generation before KIP-101 restart in turns.
timeouts: fast
duration: 30s
cluster: { zookeeper: 1, brokers: 3, config: { feature.truncation: hw } }
topics: [{ name: orders, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 50 }]
consumers: [{ count: 1 }]
faults:
  - { kill: followers(orders-0), at: 12s, for: 300ms }
  - { kill: leader(orders-0), at: 12400ms, for: 5s }
`;

test("truncation to the high watermark loses no more than was above it [C-16]", () => {
  expect(judged(OLD_TRUNCATION, null).verdict).toBe("held");
  const wrong = judged(OLD_TRUNCATION, "high-watermark-forgotten-at-start");
  expect(wrong.verdict).toBe("violated");
  expect(wrong.violated).toContain("NoCommittedRecordLost");
});

/** Part of the log is replaced early on. A much later leader change must not move any consumer back. */
const REPLACED = `name: replaced
description: An unclean election replaces a part of the log, and later another broker leads.
timeouts: fast
duration: 60s
cluster: { zookeeper: 1, brokers: 3, config: { feature.alterPartition: false } }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { unclean.leader.election.enable: true } }]
producers: [{ rate: 20 }]
consumers: [{ count: 1 }]
faults:
  - { partition: leader(orders-0), peers: brokers, at: 3s, for: 12s }
  - { kill: leader(orders-0), at: 14s, for: 10s }
admin:
  - { at: 45s, reassign: orders-0, to: [2, 3, 1] }
  - { at: 50s, elect: preferred }
`;

test("a replaced log does not waive a consumer that goes back further [C-46]", () => {
  const { verdict, clauses } = judged(REPLACED, null);
  expect(verdict).toBe("held");
  expect(clauses).toContain("C-46");
  const wrong = judged(REPLACED, "consumer-starts-over");
  expect(wrong.verdict).toBe("violated");
  expect(wrong.violated).toContain("nonmonotonic-poll");
});
