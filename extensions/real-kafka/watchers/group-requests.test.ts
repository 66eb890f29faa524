/** The model's rules for groups, on the records and responses of a real coordinator. */
import { expect, it } from "vitest";
import { Stream } from "../../../src/checks/testing/stream.ts";
import { BROKER_DEFAULTS } from "../../../src/model/kafka/config.ts";
import {
  memberTombstones,
  targetRecord,
} from "../../../src/model/kafka/coordinator/consumer/consumer-group.ts";
import { encodeRecord } from "../../../src/model/kafka/coordinator/consumer/records.ts";
import { groupKey, groupValue } from "../../../src/model/kafka/coordinator/offset-records.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { Observers } from "../../../src/sim/index.ts";
import { GroupLogs } from "./group-logs.ts";
import { GroupRequests } from "./group-requests.ts";
import { watchKnownTopics } from "./known-topics.ts";
import { JOINED, PATTERN } from "./testing/joined-member.ts";

const ID = "R29XRTwtckXuzn-Feh0QGw";

const epoch = (epoch: number) => ({ kind: "epoch", value: { epoch, metadataHash: 0 } });
const RESOLVED = {
  kind: "pattern",
  name: PATTERN,
  value: { topics: ["orders"], version: 0, timestamp: 0 },
};
const ASSIGNED = { kind: "targetEpoch", value: { assignmentEpoch: 3, assignmentTimestamp: 0 } };
const GONE = memberTombstones("m");

function coordinator(records = JOINED) {
  const [stream, observers] = [new Stream(), new Observers()];
  const emit = (fact) =>
    observers.emit(
      { broker: 1, topic: "__consumer_offsets", partition: 0, ...fact },
      1,
      ++stream.at,
    );
  const parts = {
    observers,
    topicsSince: watchKnownTopics(observers),
    configOf: () => BROKER_DEFAULTS,
    observe: (step) => stream.observers.emitStep(step, 1, stream.at),
  };
  const logs = new GroupLogs({ ...parts, batchesOf: () => [{ baseOffset: 0, records }] });
  const requests = new GroupRequests({ ...parts, logs, homeOf: () => 0, now: () => stream.at });
  const created = ["Topic", "Partition"].map((type) => ({
    type,
    name: "orders",
    topicId: ID,
    partitionId: 0,
  }));
  emit({ kind: "MetadataCommitted", batches: [{ baseOffset: 0, records: created }] });
  emit({ kind: "MetadataApplied", offset: 2 });
  emit({ kind: "BecameLeader" });
  const write = (all) =>
    emit({ kind: "LogAppended", batch: { records: all.map((one) => encodeRecord("g", one)) } });
  const ask = (api: string, body: object, error: string, afterMs = 100, meanwhile = []) => {
    const request = {
      api,
      body: { groupId: "g", memberId: "m", instanceId: null, groupInstanceId: null, ...body },
    };
    stream.at += afterMs * 1000;
    requests.requested(1, request);
    write(meanwhile);
    requests.responded(1, request, { errorCode: ErrorCode[error], memberId: "m" });
    stream.at++;
    requests.requested(1, { api: "Metadata" });
  };
  return { stream, write, ask };
}

it.each([
  ["an epoch without a cause", [epoch(3)], ["GroupRequestsApplied"]],
  ["a removal without an epoch", GONE, ["GroupRequestsApplied"]],
  ["new topics without an epoch", [RESOLVED], ["GroupRequestsApplied"]],
  ["a pattern without subscribers", [RESOLVED, ...GONE, epoch(3)], ["GroupRequestsApplied"]],
  ["a missing tombstone", [{ kind: "epoch", value: null }], ["GroupRequestsApplied"]],
  ["an incomplete target", [RESOLVED, epoch(3), ASSIGNED], ["AssignmentsValid"]],
  ["a complete target", [RESOLVED, epoch(3), targetRecord("m", [`${ID}/0`]), ASSIGNED], []],
])("checks a batch with %s", (_, records, due) => {
  const { stream, write } = coordinator();
  write(records);
  expect(stream.caught).toEqual(due);
});

it.each([
  [2, "UNKNOWN_MEMBER_ID", ["GroupRequestsFenced"], []],
  [2, "UNKNOWN_MEMBER_ID", [], [...GONE, epoch(3)]],
  [3, "FENCED_MEMBER_EPOCH", [], []],
  [-1, "NONE", ["GroupRequestsApplied"], []],
  [-1, "NONE", [], [...GONE, epoch(3)]],
])("a heartbeat in epoch %i that gets %s violates %j", (memberEpoch, error, due, meanwhile) => {
  const { stream, ask } = coordinator();
  ask("ConsumerGroupHeartbeat", { memberEpoch }, error, 100, meanwhile);
  expect(stream.caught).toEqual(due);
});

function classicGroup(...ids: string[]) {
  const texts = {
    groupInstanceId: null,
    clientId: "",
    clientHost: "",
    subscription: "",
    assignment: "",
  };
  const members = ids.map((memberId) => ({
    ...texts,
    memberId,
    rebalanceTimeoutMs: 1000,
    sessionTimeoutMs: 1000,
  }));
  const group = {
    protocolType: "consumer",
    protocol: "range",
    leader: "m",
    generation: 1,
    currentStateTimestamp: 0,
    members,
  };
  const loaded = coordinator([{ key: groupKey("g"), value: groupValue(group) }]);
  for (const memberId of ids) loaded.ask("SyncGroup", { memberId, generationId: 1 }, "NONE");
  return loaded;
}

it("a classic group does not stay stable with a silent member", () => {
  const { stream, ask } = classicGroup("m", "silent");
  ask("Heartbeat", { generationId: 1 }, "NONE", 800);
  expect(stream.caught).toEqual([]);
  ask("Heartbeat", { generationId: 1 }, "NONE", 800);
  expect(stream.caught).toEqual(["SilentMembersRemoved"]);
});

it("a classic group rebalances only after a join or a silence", () => {
  const caught = (silenceMs: number, joins: boolean) => {
    const { stream, ask } = classicGroup("m");
    if (joins) ask("JoinGroup", {}, "NONE");
    ask("Heartbeat", { generationId: 1 }, "REBALANCE_IN_PROGRESS", silenceMs);
    return stream.caught;
  };
  expect(caught(100, false)).toEqual(["GroupRequestsFenced"]);
  expect([caught(100, true), caught(1000, false)]).toEqual([[], []]);
});
