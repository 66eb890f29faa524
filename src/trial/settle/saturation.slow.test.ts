/** A trial that does not settle advises only what can change that, and following the advice does. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { soakOnly } from "../../util/testing/samples.ts";
import { runTrial } from "../trial.ts";

function run(fields: object, settings: object = {}) {
  const base = { timeouts: "fast", duration: "3s", converge: "30s", consumers: [] };
  const file = parseScenarioFile(JSON.stringify({ ...base, ...fields }), "test.yaml");
  const overrides = Object.entries(settings).map(([key, value]) => ({ key, value: `${value}` }));
  return runTrial({ seed: "1", scenario: resolveScenario(file, "1", overrides) });
}

const READER = {
  cluster: {
    zookeeper: 1,
    brokers: 1,
    config: { "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 1 },
  },
  topics: [{ name: "orders", replicationFactor: 1 }],
  producers: [{ rate: 20, padding: "10KB" }],
  consumers: [{ group: "app" }],
  capacity: { c1: { in: "30KB/s" } },
};
const FOLLOWER = {
  cluster: { zookeeper: 1, brokers: 2 },
  topics: [{ name: "orders", replicas: [[1, 2]] }],
  producers: [{ rate: 20, padding: "10KB", config: { acks: 1 } }],
  capacity: { b2: { in: "60KB/s" } },
};
const COPY = {
  cluster: { zookeeper: 1, brokers: 2 },
  topics: [{ name: "orders", replicas: [[1]], size: "2MB" }],
  producers: [{ rate: 1 }],
  capacity: { b2: { in: "200KB/s" } },
  admin: [{ at: "1s", reassign: "orders-0", to: [1, 2] }],
};

test.each([
  ["b2", FOLLOWER, { "replica.fetch.max.bytes": 100_000 }],
  ...soakOnly(
    ["c1", READER, { "max.partition.fetch.bytes": 20_000 }],
    ["c1", READER, { "consumers[0].config.request.timeout.ms": 30_000 }],
    ["b2", COPY, { "replica.fetch.max.bytes": 100_000 }],
    [
      "b2",
      FOLLOWER,
      { "cluster.config.request.timeout.ms": 30_000, "replica.socket.timeout.ms": 30_000 },
    ],
  ),
])("%s is told about its fetches, which time out (%#)", (node, fields, remedy) => {
  const { why } = run(fields);
  expect(why).toContain(`${node}'s fetches time out`);
  expect(why).not.toMatch(/needs .*converge|\d records/);
  for (const key of Object.keys(remedy)) expect(why).toContain(key.replace(/.*config\./, ""));
  expect(run(fields, remedy).why).toBeNull();
});

test("a smaller fetch is not advised if one record takes longer than the timeout", () => {
  const { why } = run({
    ...FOLLOWER,
    producers: [{ rate: 1, padding: "300KB", config: { acks: 1 } }],
  });
  expect(why).toMatch(/raise request.timeout.ms .* or add capacity/);
  expect(why).not.toContain("max.bytes");
});

test("a longer converge is advised for a backlog that is shrinking", () => {
  const smaller = { "replica.fetch.max.bytes": 20_000 };
  expect(run(FOLLOWER, { ...smaller, converge: "2s" }).why).toContain("needs a longer converge");
});
