import { expect, test } from "vitest";
import { World } from "../../../src/sim/index.ts";
import { KnownFailures } from "./known-failures.ts";

function cluster(partition = {}) {
  const world = new World({ seed: "1" });
  const [faults, listeners] = [[], []];
  world.observers.on("ControllerFault", ({ caller }) => faults.push(caller));
  const quorum = { onCommitted: (listener) => listeners.push(listener) };
  const known = new KnownFailures(world, { view: { quorum }, partition: () => partition });
  const node = world.addNode({ name: "ctl1", group: "controller", factory: () => ({}) });
  const commit = (type) => listeners[0]({ records: [{ type }] });
  return { known, faults, commit, thrown: (line) => known.ofError(node, { trace: [line] }, 3) };
}

test("the exception that locks a broker out is excused only after the ELR was cleared", () => {
  const { thrown, commit, faults } = cluster();
  const line =
    "java.lang.RuntimeException: Topic ID x existed in isrMembers, but not in the topics map.";
  expect(thrown(line)).toEqual({});
  commit("ClearElr");
  expect(thrown("java.lang.RuntimeException: something else")).toEqual({});
  expect(thrown(line)).toEqual({ excusedAs: "BrokersComeAndGo" });
  expect(faults).toEqual([3]);
});

test.each([
  ["Member does not support protocol range", "ConsumerGroup.fromClassicGroup", "failed-conversion"],
  ["Member does not support protocol range", "ClassicGroup.currentClassicGroupMembers", undefined],
  ["something else", "ConsumerGroup.fromClassicGroup", undefined],
])("the exception '%s' in %s is excused as %s", (message, caller, excusedAs) => {
  const world = new World({ seed: "1" });
  const node = world.addNode({ name: "b1", group: "broker", factory: () => ({}) });
  const shadow = { view: { quorum: { onCommitted: () => {} } }, nodes: new Map([[1, node.id]]) };
  const trace = [
    `java.lang.IllegalArgumentException: ${message}`,
    "at org.apache.kafka.coordinator.group.classic.ClassicGroupMember.metadata(ClassicGroupMember.java:197)",
    `at ${caller}`,
  ];
  expect(new KnownFailures(world, shadow).ofError(node, { trace }, -1).excusedAs).toBe(excusedAs);
});

test.each([
  [
    "UnattachedState(epoch=1, leaderId=OptionalInt[3001], votedKey=Optional.empty, voters=[], ",
    true,
  ],
  [
    "UnattachedState(epoch=4, leaderId=OptionalInt[3002], votedKey=Optional.empty, voters=[3001], ",
    true,
  ],
  ["Unattached(epoch=1, votedKey=null, voters=[], ", true],
  [
    "UnattachedState(epoch=4, leaderId=OptionalInt[3002], votedKey=Optional.empty, voters=[3001, 3002], ",
    false,
  ],
  ["Unattached(epoch=1, votedKey=null, voters=[3001], ", false],
  ["CandidateState(epoch=1, voters=[], ", false],
])("a fetch response in the state %s counts as missing voters: %s", (state, isExcused) => {
  const { thrown } = cluster();
  const { excusedAs } = thrown(`Expected to be Follower, but the current state is ${state}`);
  expect(excusedAs?.kind === "voters-missing").toBe(isExcused);
});

test("a failed reassignment is excused only if it adds an eligible former replica while the ISR is empty", () => {
  const excuse = (state, replicas) =>
    cluster({ state, assigned: [2] }).known.ofReassignment(
      { topics: [{ name: "orders", partitions: [{ partitionIndex: 0, replicas }] }] },
      { responses: [{ name: "orders", partitions: [{ partitionIndex: 0, errorCode: -1 }] }] },
    ).brokers;
  expect(excuse({ isr: [], eligible: [2, 4] }, [2, 1, 4])).toEqual([4]);
  expect(excuse({ isr: [], eligible: [2, 4] }, [2, 1])).toBeUndefined();
  expect(excuse({ isr: [2], eligible: [4] }, [2, 4])).toBeUndefined();
});

test.each([
  [
    "Appending metadata message for group g failed due to errors.RecordTooLargeException",
    "g",
    true,
  ],
  [
    "Failed to write a batch to __consumer_offsets-3 because it is larger than the maximum",
    "g",
    true,
  ],
  [
    "Failed to write a batch to __consumer_offsets-3 because it is larger than the maximum",
    undefined,
    false,
  ],
  [
    "Appending metadata message for group g failed due to errors.CorruptRecordException",
    "g",
    false,
  ],
])("'%s' shows that the group %s is too large: %s", (message, group, isTooLarge) => {
  const world = new World({ seed: "1" });
  const node = world.addNode({ name: "b1", group: "broker", factory: () => ({}) });
  const shadow = { view: { quorum: { onCommitted: () => {} } }, nodes: new Map([[1, node.id]]) };
  const groups = [];
  world.observers.onStep("GroupRecordTooLarge", (step) => groups.push(step.group));
  const { excusedAs } = new KnownFailures(world, shadow).ofError(
    node,
    { message, trace: [] },
    -1,
    group,
  );
  expect([excusedAs, groups]).toEqual(isTooLarge ? ["unformed-group", ["g"]] : [undefined, []]);
});

test.each([
  ["ControllerMovedException", 3001, true],
  ["ControllerMovedException", 1, false],
  ["IllegalStateException", 3001, false],
])("after a %s, with /controller at %i, broker 1 counts as deposed: %s", (line, controller, is) => {
  const world = new World({ seed: "1" });
  const node = world.addNode({ name: "b1", group: "broker", factory: () => ({}) });
  const view = { quorum: { onCommitted: () => {} }, planes: { zookeeper: { controller } } };
  const known = new KnownFailures(world, { view, nodes: new Map([[1, node.id]]) });
  expect(known.isDeposed(node, { trace: [line] })).toBe(is);
});

test.each([
  ["CreatePartitions", "zookeeper", [2], 9, true],
  ["CreatePartitions", "zookeeper", [1, 2], 1, true],
  ["CreatePartitions", "zookeeper", [1, 2], 9, false],
  ["CreatePartitions", "kraft", [2], 9, false],
  ["Produce", "zookeeper", [2], 9, false],
])(
  "%s with %s and the live brokers %j, sent at %i, may fail: %s",
  (api, inCharge, live, at, may) => {
    const world = new World({ seed: "1" });
    const node = world.addNode({ name: "b1", group: "broker", factory: () => ({}) });
    const view = { quorum: { onCommitted() {} }, planes: { inCharge }, liveBrokers: new Set(live) };
    const known = new KnownFailures(world, { view, nodes: new Map([[1, node.id]]) });
    world.observers.emit({ kind: "BrokerRegistered", broker: 1 }, node.id, 5);
    expect(known.hasLostSession(node, api, at)).toBe(may);
  },
);
