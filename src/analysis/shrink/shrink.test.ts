/** Shrinks small failures. shrink.slow.test.ts has those of the swarm. */

import { describe, expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../../trial/trial.ts";
import { shrink } from "./shrink.ts";

test("keeps only the fault that loses a record, and the smaller trial loses one too", () => {
  const text = `timeouts: fast
duration: 4s
cluster: { zookeeper: 1 }
topics: [{ name: orders }]
producers: [{ rate: 3, config: { acks: 1 } }]
faults:
  - { pause: b2, at: 100ms, for: 10ms }
  - { partition: leader(orders-0), peers: servers, at: 500ms, for: 3s }
  - { slow-disk: b3, by: 1ms, at: 2s, for: 1s }`;
  const trial = { scenario: resolveScenario(parseScenarioFile(text, "case.yaml"), "1"), seed: "1" };
  const [{ check, clause }] = runTrial(trial).outside;
  const { scenario, seed } = shrink({
    ...trial,
    variant: null,
    plan: null,
    target: { check, clause },
    budget: { attempts: 20 },
  });
  expect(scenario.faults.map(({ kind }) => kind)).toEqual(["partition"]);
  expect(runTrial({ scenario: { scenario, drawn: [] }, seed }).outcome.lost).toBeGreaterThan(0);
});

describe("operators", () => {
  const TEXT = `name: moved
description: A partition is moved, grown around, and its leader killed.
timeouts: fast
duration: 20s
cluster: { zookeeper: 1, brokers: 4 }
topics: [{ name: orders, partitions: 2, replicationFactor: 2, replicas: [[1, 2], [2, 3]] }]
producers: [{ rate: 10 }]
admin:
  - { at: 2s, configure: orders, set: { min.insync.replicas: 1 } }
  - { at: 3s, reassign: orders-0, to: [4, 3] }
  - { at: 8s, add-partitions: orders, count: 3 }
faults: [{ pause: b2, at: 5s, for: 100ms }]
`;

  test("shrinks admin operations like faults and keeps the initial replica placement", () => {
    const scenario = resolveScenario(parseScenarioFile(TEXT, "moved.yaml"), "1");
    const variant = "acknowledge-before-commit";
    const target = { check: "NoAcknowledgedWriteLost", clause: null };
    const result = shrink({ scenario, seed: "1", variant, plan: null, target });
    expect(result.scenario.admin).toEqual([]);
    expect(result.faultsAfter).toBe(0);
    expect(result.opsAfter).toBeLessThanOrEqual(2);
    expect(result.scenario.topics[0]?.replicas).toEqual([[1, 2]]);
  });
});
