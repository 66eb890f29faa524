/** A trial whose faults block every write of one kind of client is still judged on such a write. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

function run(fields) {
  const nemesis = { dense: "quorum", kinds: ["slow-disk"] };
  const text = JSON.stringify({
    name: "blocked",
    timeouts: "fast",
    duration: "2s",
    nemesis,
    ...fields,
  });
  return runTrial({
    scenario: resolveScenario(parseScenarioFile(text, "blocked"), "1"),
    seed: "1",
  });
}

const KAFKA = { topics: [{ name: "orders", partitions: 2 }], consumers: [{}] };

test.each([
  ["alone", { cluster: { brokers: 0 } }],
  ["without a nemesis", { cluster: { brokers: 0 }, nemesis: undefined }],
  ["next to producers", { ...KAFKA, producers: [{}] }],
])("ZooKeeper's clients write after healing, %s", (_, fields) => {
  const faults = [{ partition: "zkc1", at: "0s" }];
  const { status, why } = run({ ...fields, zookeeperClients: { count: 1 }, faults });
  expect([status, why]).toEqual(["passed", null]);
});

test("a producer writes after healing, although transactions went on", () => {
  const { history } = run({
    ...KAFKA,
    producers: [{ config: { "max.block.ms": 100 } }],
    transfers: { count: 1 },
    faults: [{ partition: "p1", at: "0s" }],
  });
  expect(history.some(({ f, type }) => f === "send" && type === "ok")).toBe(true);
});

test("a producer writes after healing if its topic was recreated before anything read it", () => {
  const { why, history } = run({
    topics: [{ name: "orders" }],
    producers: [{ config: { "max.block.ms": 100 } }],
    nemesis: undefined,
    duration: "4s",
    admin: [
      { at: "2s", "delete-topic": "orders" },
      { at: "3s", "create-topic": "orders", partitions: 1, replicationFactor: 3 },
    ],
    faults: [{ kill: "p1", at: "1s", for: "3s" }],
  });
  expect(why).toBe(null);
  expect(
    history.some(
      ({ f, type, value }) => f === "poll" && type === "ok" && value[0].records.length > 0,
    ),
  ).toBe(true);
});
