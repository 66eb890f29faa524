/** A fault that hits only the operator's own machine breaks none of Kafka's guarantees. */
import { expect, test } from "vitest";
import { runTrial } from "../../entries/trials.ts";
import { resolved } from "../../lab/recount/scenarios.ts";

const OPERATIONS = [
  "configure: orders, set: { min.insync.replicas: 2 }",
  "reassign: orders-0, to: [2, 3]",
  "add-partitions: orders, count: 2",
  "delete-topic: orders",
];
const FAULTS = ["kill: operator", "power-off: operator, for: 500ms"];

test.each(OPERATIONS.flatMap((operation) => FAULTS.map((fault) => [operation, fault])))(
  "%s survives %s",
  (operation, fault) => {
    const text = `name: operator
description: A test.
timeouts: fast
duration: 3s
converge: 30s
cluster: { zookeeper: 1 }
topics: [{ name: orders, replicas: [[1, 2]] }]
producers: [{ rate: 2 }]
admin: [{ at: 1s, ${operation} }]
faults: [{ disk-stall: zk1, at: 900ms, for: 500ms }, { ${fault}, at: 1200ms }]`;
    const { violations } = runTrial({ scenario: resolved({ text, seed: "1" }), seed: "1" });
    expect(violations).toEqual([]);
  },
);
