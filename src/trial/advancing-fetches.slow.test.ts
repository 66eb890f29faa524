import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { onAdvancingFetch } from "./advancing-fetches.ts";
import { runTrial } from "./trial.ts";

test.each([
  [
    "a move with small fetches",
    `kafka: "4.4"
cluster: { brokers: 4, controllers: 1, config: { replica.fetch.max.bytes: 20000 } }
topics: [{ name: orders, replicas: [[1, 2, 3]], size: 1GB }]
admin: [{ at: 150ms, reassign: orders-0, to: [1, 2, 4] }]`,
  ],
  [
    "a consumer that is far behind",
    `cluster: { zookeeper: 1 }
topics: [{ name: orders, size: 1GB }]
consumers: [{ behind: 1GB, config: { max.partition.fetch.bytes: 20000 } }]`,
  ],
])("%s is no loop", (_, fields) => {
  const file = parseScenarioFile(
    `duration: 200ms\nproducers: [{ rate: 20 }]\n${fields}`,
    "copy.yaml",
  );
  const {
    status,
    notes = [],
    events,
  } = runTrial({ scenario: resolveScenario(file, "1"), seed: "1" });
  expect([status, notes]).toEqual(["passed", []]);
  expect(events).toBeGreaterThan(55_000);
});

test("fetching the same offsets again is no progress", () => {
  const listeners = {};
  const world = { observers: { on: (kind, listener) => (listeners[kind] = listener) } };
  const data = { bytes: 1_000, batchBytes: 1 };
  const partition = { data };
  const advanced = [];
  onAdvancingFetch(world, { of: () => partition }, (node) => advanced.push(node));
  const place = { topic: "orders", partition: 0 };
  for (const baseOffset of [0, 10, 0, 10, 10])
    listeners.LogAppended(
      { ...place, batch: { existing: data, baseOffset, lastOffsetDelta: 9 } },
      1,
    );
  for (const fetchOffset of [0, 10, 10, 10])
    listeners.FetchServed({ ...place, fetchOffset, lastOffset: fetchOffset + 9 }, 2);
  expect(advanced).toEqual([1, 1, 2]);
});
