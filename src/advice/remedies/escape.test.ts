import { expect, test } from "vitest";
import { escapesOf } from "./escape.ts";

function scenarioOf(target: string, { zookeeper = 3, brokers = 3, replicationFactor = 2 } = {}) {
  return { cluster: { zookeeper, brokers }, topics: [{ replicationFactor }], faults: [{ target }] };
}

test.each([
  ["zk1, zk2", { zookeeper: 5 }, ["zk1", "zk2"], ["voters"]],
  ["majority(zookeeper)", { zookeeper: 5 }, ["zk1", "zk2", "zk3"], []],
  ["zk1, zk-leader", { zookeeper: 5 }, ["zk1", "zk5"], []],
  ["b1", { zookeeper: 5 }, ["b1"], []],
  ["b1, b2", { replicationFactor: 3 }, ["b1", "b2"], ["replicas"]],
  ["leader(orders-0)", { replicationFactor: 3 }, ["b1"], []],
  ["b1, b2, b3", { replicationFactor: 3 }, ["b1", "b2", "b3"], []],
  ["b1, b2, b3", { brokers: 4, replicationFactor: 4 }, ["b1", "b2", "b3"], ["brokers"]],
])("faults of %s, with %j, that hit %j miss the new %j", (target, change, hit, added) => {
  const escapes = escapesOf(scenarioOf(target), scenarioOf(target, change), hit);
  expect(escapes.map((one) => one.added)).toEqual(added);
});
