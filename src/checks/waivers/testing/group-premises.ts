/** For each waiver about groups: the same situation with and without its premise. */

import { encodeRecord } from "../../../model/kafka/coordinator/consumer/records.ts";
import {
  groupKey,
  groupValue,
  offsetKey,
  type StoredMember,
} from "../../../model/kafka/coordinator/offset-records.ts";
import { encodeAssignment } from "../../../model/protocol/consumer-protocol.ts";
import { newBatch, stampBatch } from "../../../protocol/records.ts";
import { wholeUuid } from "../../../protocol/schema.ts";
import type { Stream } from "../../testing/stream.ts";
import { cluster, internalRecordLost, leads, OFFSETS } from "./client-situations.ts";
import { emit, type PremiseCases, stall, waiverOf } from "./premises.ts";

const GROUP = {
  broker: 1,
  home: 0,
  coordinatorEpoch: 0,
  group: "g",
  generation: 1,
  protocol: "range",
};
const MEMBER = {
  memberId: "c1-1",
  groupInstanceId: "c1",
  clientId: "c1",
  partitions: [{ topic: "orders", partition: 1 }],
};

/** A static member with one partition of orders converts its group, which writes these epochs. */
function converted(partition: number, epochs: readonly number[]): string | null {
  const stream = cluster();
  emit(stream, "AssignmentChanged", { ...GROUP, ...MEMBER, consumer: "c1", change: "assigned" });
  const topicPartitions = [{ topicId: wholeUuid(stream.topicId ?? ""), partitions: [partition] }];
  const records = [
    { key: groupKey("g"), value: null },
    encodeRecord("g", { kind: "target", name: "old", value: null }),
    encodeRecord("g", { kind: "target", name: "new", value: { topicPartitions } }),
    ...epochs.map((epoch) =>
      encodeRecord("g", { kind: "epoch", name: "", value: { epoch, metadataHash: 0 } }),
    ),
  ].map((entry) => ({ ...entry, timestamp: 0, headers: [] }));
  const batch = stampBatch(newBatch({ records }), 0, 0);
  return stall(emit(stream, "LogAppended", { ...OFFSETS, broker: 1, asLeader: true, batch }));
}
/** Stores a classic group. In a downgrade, the same batch removes the consumer group. */
function classic(
  stream: Stream,
  generation: number,
  leader: string,
  isDowngrade = false,
  members: StoredMember[] = [],
): Stream {
  const group = { ...GROUP, protocolType: "consumer", currentStateTimestamp: 0, members };
  const records = [
    ...(isDowngrade ? [encodeRecord("g", { kind: "epoch", name: "", value: null })] : []),
    { key: groupKey("g"), value: groupValue({ ...group, generation, leader }) },
  ].map((entry) => ({ ...entry, timestamp: 0, headers: [] }));
  const batch = stampBatch(newBatch({ records }), 0, 0);
  return emit(stream, "LogAppended", { ...OFFSETS, broker: 1, asLeader: true, batch });
}
/** A group is stored in generation 1, and a member gets one partition. `recreated` then adds orders-0. */
function downgraded({
  isDowngrade = true,
  generation = 1,
  topic = "orders",
  partition = 1,
} = {}): Stream {
  const assigned = { consumer: "c1", change: "assigned", partitions: [{ topic, partition }] };
  const stream = classic(cluster(), 1, "c1-1", isDowngrade);
  return emit(stream, "AssignmentChanged", { ...GROUP, ...assigned, generation });
}
/** Broker 1 stores a group whose member has one partition of orders. Then `broker` is elected. */
function reloaded({ isDowngrade = true, partition = 1, broker = 2, topic = "orders" }): Stream {
  const member = {
    ...{ ...MEMBER, clientHost: "", rebalanceTimeoutMs: 0, sessionTimeoutMs: 0 },
    subscription: `\0\0\0\0\0\x01\0\x06${topic}`,
    assignment: encodeAssignment([{ topic, partition }]),
  };
  return leads(classic(cluster(), 1, "c1-1", isDowngrade, [member]), OFFSETS, broker, 1);
}
/** The epoch of a consumer group rises, and one member remains. */
function leftAlone(
  { isClassic = true, hasLeft = true, hasTarget = false, rejoinAwaitsTarget = true },
  stalled = "g",
  then: (stream: Stream) => Stream = (stream) => stream,
): string | null {
  const member = {
    ...{ instanceId: null, rackId: null, clientId: "c1", clientHost: "", serverAssignor: null },
    ...{ subscribedTopicNames: ["orders"], subscribedTopicRegex: "", rebalanceTimeoutMs: 1 },
    classic: isClassic ? { sessionTimeoutMs: 1, supportedProtocols: [] } : null,
  };
  const target = { assignmentEpoch: 2, assignmentTimestamp: 0 };
  const records = [
    encodeRecord("g", { kind: "member", name: "c1", value: member }),
    encodeRecord("g", { kind: "member", name: "c2", value: hasLeft ? null : member }),
    encodeRecord("g", { kind: "epoch", name: "", value: { epoch: 2, metadataHash: 0 } }),
    encodeRecord(hasTarget ? "g" : "other", { kind: "targetEpoch", name: "", value: target }),
  ].map((entry) => ({ ...entry, timestamp: 0, headers: [] }));
  const batch = stampBatch(newBatch({ records }), 0, 0);
  const stream = emit(cluster({ rejoinAwaitsTarget }), "LogAppended", {
    ...OFFSETS,
    broker: 1,
    asLeader: true,
    batch,
  });
  return waiverOf(then(stream).wait(), "Convergence", {
    excusedAs: "unformed-group",
    group: stalled,
  });
}
const generation = (stream: Stream): Stream =>
  emit(stream, "GenerationBegan", { ...GROUP, leader: "c1-1", members: [MEMBER] });
const stored = (stream: Stream): Stream =>
  emit(stream, "GroupAssigned", { ...GROUP, members: [MEMBER] });
const fenced = (stream: Stream): string | null =>
  waiverOf(
    emit(stream, "InstanceFenced", { consumer: "c1", group: "g", ...MEMBER }),
    "FencedByReplacement",
  );
const GROUP_KEY = groupKey("g");
const OFFSET_KEY = offsetKey("g", "orders", 0);

const groupLost = (key: string, isWaived: boolean): Stream =>
  internalRecordLost(stored(cluster()), OFFSETS, key, isWaived);

/** Broker 1 loses a member's assignment in epoch 2, and broker 2 has one that gives it orders-0. */
function otherHistory(
  { lost = 1, epoch = 2, member = "c1-1", stalled = "g" },
  then: (stream: Stream) => Stream = (stream) => stream,
): string | null {
  const stream = cluster();
  const record = (name: string, memberEpoch: number, partition: number) => {
    const topicId = wholeUuid(stream.topicId ?? "");
    const value = {
      ...{ memberEpoch, previousMemberEpoch: 1, state: 0, partitionsPendingRevocation: [] },
      assignedPartitions: [{ topicId, partitions: [partition], assignmentEpochs: [memberEpoch] }],
    };
    return { ...encodeRecord("g", { kind: "assignment", name, value }), timestamp: 0, headers: [] };
  };
  const batch = stampBatch(newBatch({ records: [record(member, epoch, 0)] }), 0, 1);
  emit(stream, "LogAppended", { ...OFFSETS, broker: 2, asLeader: false, batch });
  const { key, value } = record("c1-1", 2, lost);
  internalRecordLost(stream, OFFSETS, key, true, value);
  return waiverOf(then(stream).wait(), "Convergence", {
    excusedAs: "unformed-group",
    group: stalled,
  });
}

/** The new coordinator stores generation 1 again, `times` times. */
function regroups(stream: Stream, times: number): string | null {
  for (let i = 0; i < times; i++)
    emit(stream, "GroupAssigned", { ...GROUP, coordinatorEpoch: 1, members: [MEMBER] });
  return waiverOf(stream, "GroupSteps", OFFSETS);
}

/** A member that was assigned one partition of orders joins a generation that gets no assignment. */
function rebalanced(protocol: string, partition: number): string | null {
  const partitions = [{ topic: "orders", partition }];
  const assigned = { ...GROUP, consumer: "c1", change: "assigned", partitions };
  const stream = emit(cluster(), "AssignmentChanged", assigned);
  emit(stream, "GenerationBegan", { ...GROUP, protocol, members: [] });
  return waiverOf(stream, "Convergence", { excusedAs: "unformed-group" });
}

/** orders-0 is added to a consumer group that has lost no member. Then `assigned` gets a target. */
function grown({
  isClassic = true,
  isAdded = true,
  stalled = "g",
  assigned = "other",
}): string | null {
  const value = { assignmentEpoch: 3, assignmentTimestamp: 0 };
  const target = encodeRecord(assigned, { kind: "targetEpoch", name: "", value });
  const batch = stampBatch(newBatch({ records: [{ ...target, timestamp: 0, headers: [] }] }), 4, 0);
  const append = { ...OFFSETS, broker: 1, asLeader: true, batch };
  return leftAlone({ isClassic, hasLeft: false }, stalled, (stream) =>
    emit(isAdded ? stream.recreated() : stream, "LogAppended", append),
  );
}

/** A group that uses the range assignor is loaded and stored again. A member is then missing. */
function lockedOut({
  loaded = "g",
  group = "g",
  generation = 1,
  assignor = "sticky",
}): string | null {
  const load = { ...OFFSETS, broker: 2, leaderEpoch: 1, groups: [loaded], members: [[]] };
  const stream = emit(classic(cluster(), 1, "c1-1"), "CoordinatorLoaded", load);
  const about = { group, excusedAs: { kind: "not-admitted", assignors: ["roundrobin", assignor] } };
  return waiverOf(classic(stream, generation, "c1-1").wait(), "Convergence", about);
}

export const GROUP_PREMISES = {
  "sticky-group": {
    "the claimed partition does not exist": (premise) => rebalanced("sticky", premise ? 1 : 0),
    "the assignor is sticky": (premise) => rebalanced(premise ? "cooperative-sticky" : "range", 1),
  },
  "members-forgotten": {
    "the loss of the group's records was itself waived": (premise) =>
      regroups(groupLost(GROUP_KEY, premise), 1),
    "the lost records include membership": (premise) =>
      regroups(groupLost(premise ? GROUP_KEY : OFFSET_KEY, true), 1),
    "the group has not stored a generation since": (premise) =>
      regroups(groupLost(GROUP_KEY, true), premise ? 1 : 2),
    "the lost assignment lacks the partition": (premise) => otherHistory({ lost: premise ? 1 : 0 }),
    "both assignments have the same member epoch": (premise) =>
      otherHistory({ epoch: premise ? 2 : 1 }),
    "both assignments are of the same member": (premise) =>
      otherHistory({ member: premise ? "c1-1" : "c2-1" }),
    "the member's group does not read the partition": (premise) =>
      otherHistory({ stalled: premise ? "g" : "other" }),
    "the coordinator has not taken the partition back": (premise) => {
      const assigned = [{ topic: "orders", partition: premise ? 0 : 1 }];
      return otherHistory({}, (stream) =>
        emit(stream, "MemberReconciled", { ...GROUP, member: MEMBER, assigned, revoking: [] }),
      );
    },
    "the member has not been stored since": (premise) => {
      const stream = emit(groupLost(GROUP_KEY, true), "GroupAssigned", {
        ...GROUP,
        coordinatorEpoch: 1,
        members: premise ? [] : [MEMBER],
      });
      emit(stream, "InstanceFenced", { consumer: "c1", group: "g", ...MEMBER });
      return waiverOf(stream, "FencedByReplacement", OFFSETS);
    },
  },
  "member-id-not-stored": {
    "the generation was never stored": (premise) =>
      fenced(premise ? generation(cluster()) : stored(generation(cluster()))),
  },
  "deposed-coordinator": {
    "two brokers consider themselves coordinator": (premise) =>
      fenced(leads(leads(cluster(), OFFSETS, premise ? 1 : 2, 0), OFFSETS, 2, 1)),
  },
  "added-unnoticed": {
    "the assignment on real Kafka lacks the partition": (premise) => {
      const partitions = [{ topic: "orders", partition: premise ? 1 : 0 }];
      const stream = cluster();
      const steps = [
        { ...GROUP, kind: "AssignmentReceived", leader: "c1", partitions },
        { ...GROUP, kind: "AssignmentSkipped", groupInstanceId: "c1" },
      ];
      for (const step of steps) stream.observers.emitStep(step, 0, stream.at);
      return stall(stream);
    },
    "the member that came back leads the group": (premise) => {
      const member = { ...MEMBER, groupInstanceId: premise ? "c1" : "c2" };
      return stall(
        emit(stored(generation(cluster())), "MemberRemoved", {
          ...GROUP,
          member,
          reason: "replaced",
        }),
      );
    },
  },
  "added-before-conversion": {
    "no member has the partition": (premise) => converted(premise ? 1 : 0, [1]),
    "no rebalance follows": (premise) => converted(1, premise ? [1] : [1, 2]),
  },
  "downgrade-rebalance-lost": {
    "the group was a consumer group": (isDowngrade) => stall(reloaded({ isDowngrade })),
    "the group reads the topic": (premise) =>
      stall(reloaded({ topic: premise ? "orders" : "others" })),
    "no member has the partition": (premise) => stall(reloaded({ partition: premise ? 1 : 0 })),
    "the coordinator moved": (premise) => stall(reloaded({ broker: premise ? 2 : 1 })),
    "the group has no new generation": (premise) =>
      stall(classic(reloaded({}), premise ? 1 : 2, "c1-1")),
  },
  "classic-members-not-told": {
    "the release has the bug": (rejoinAwaitsTarget) => leftAlone({ rejoinAwaitsTarget }),
    "a member has left": (hasLeft) => leftAlone({ hasLeft }),
    "the others are classic": (isClassic) => leftAlone({ isClassic }),
    "the stall is in that group": (premise) => leftAlone({}, premise ? "g" : "other"),
    "the group has no new target": (premise) => leftAlone({ hasTarget: !premise }),
  },
  "added-without-downgrade": {
    "all members are classic": (isClassic) => grown({ isClassic }),
    "the partition was added afterward": (isAdded) => grown({ isAdded }),
    "the stall is in that group": (premise) => grown({ stalled: premise ? "g" : "other" }),
    "the group has no new target": (premise) => grown({ assigned: premise ? "other" : "g" }),
  },
  "assignors-forgotten": {
    "the group was loaded": (premise) => lockedOut({ loaded: premise ? "g" : "other" }),
    "the member is of that group": (premise) => lockedOut({ group: premise ? "g" : "other" }),
    "no rebalance followed": (premise) => lockedOut({ generation: premise ? 1 : 2 }),
    "the member lacks the assignor": (premise) =>
      lockedOut({ assignor: premise ? "sticky" : "range" }),
  },
  "added-after-downgrade": {
    "a recreated partition had no owner since the downgrade": (premise) => {
      const stream = classic(downgraded({ isDowngrade: false, partition: 0 }), 2, "c1-1", true);
      const partitions = premise ? [] : [{ topic: "orders", partition: 0 }];
      const assigned = { ...GROUP, generation: 2, consumer: "c1", change: "assigned", partitions };
      return stall(emit(stream, "AssignmentChanged", assigned).recreated());
    },
    "the group was a consumer group": (isDowngrade) =>
      stall(downgraded({ isDowngrade }).recreated()),
    "no rebalance followed": (premise) =>
      stall(downgraded({ generation: premise ? 1 : 2 }).recreated()),
    "the partition was added afterward": (premise) =>
      stall(premise ? downgraded().recreated() : downgraded()),
    "the group reads the topic": (premise) =>
      stall(downgraded({ topic: premise ? "orders" : "other" }).recreated()),
    "no member has had the partition": (premise) =>
      stall(downgraded({ partition: premise ? 1 : 0 }).recreated()),
    "the leader had not restarted": (premise) =>
      stall(classic(downgraded(), 1, premise ? "c1-1" : "c1-2").recreated()),
    "the group has no new generation": (premise) =>
      stall(classic(downgraded().recreated(), premise ? 1 : 2, "c1-2")),
  },
  "conversion-before-first-generation": {
    "the finding is about that exception": (premise) => {
      const stream = cluster();
      const step = { kind: "GroupConversionFailed", broker: 1 };
      stream.observers.emitStep(step, 0, stream.at);
      return waiverOf(stream, "KafkaStaysUp", {
        at: stream.at,
        excusedAs: premise ? "failed-conversion" : "other",
      });
    },
  },
  "late-join-releases": {
    "the member no longer waits for that request": (premise) => {
      const stream = cluster();
      const step = { ...MEMBER, kind: "MemberRejoined", nextGeneration: 2, protocols: [] };
      const ended = { kind: "JoinRequestEnded", protocols: premise ? step.protocols : [] };
      for (const one of [ended, step]) stream.observers.emitStep(one, 0, stream.at);
      return waiverOf(stream, "OneOwnerPerPartition", {
        excusedAs: { kind: "still-held", generation: 2, client: "c1" },
      });
    },
    "a newer heartbeat has arrived first": (premise) => {
      const stream = cluster();
      const body = { memberId: "c1-1", memberEpoch: 0, topicPartitions: [] };
      for (const correlationId of premise ? [2, 1] : [1, 2]) {
        const frame = { api: "ConsumerGroupHeartbeat", clientId: "c1", correlationId, body };
        const step = { kind: "RequestHandled", frame, isDone: false };
        stream.observers.emitStep(step, 0, stream.at);
      }
      return waiverOf(stream, "OneOwnerPerPartition", {
        excusedAs: { kind: "released-early", memberId: "c1-1" },
      });
    },
    "the request is from an earlier generation": (premise) => {
      const stream = cluster();
      const step = { ...GROUP, ...MEMBER, kind: "ClassicJoinAdmitted", epoch: premise ? 2 : 1 };
      stream.observers.emitStep(step, 0, stream.at);
      return waiverOf(stream, "OneOwnerPerPartition", {
        excusedAs: { kind: "released-early", memberId: "c1-1" },
      });
    },
  },
  "member-without-session": {
    "the member has no session": (lacksSession) => {
      const stream = cluster();
      const step = {
        ...GROUP,
        ...MEMBER,
        kind: "ClassicJoinEnded",
        lacksSession,
        wasReplicatedLate: true,
      };
      stream.observers.emitStep(step, 0, stream.at);
      return waiverOf(stream, "Convergence", { group: GROUP.group });
    },
    "the stall is in its own group": (premise) => {
      const stream = cluster();
      const step = {
        ...GROUP,
        ...MEMBER,
        kind: "ClassicJoinEnded",
        lacksSession: true,
        wasReplicatedLate: true,
      };
      stream.observers.emitStep(step, 0, stream.at);
      // A client or a topic may have the same name as the group.
      const observed = `${GROUP.group} is not running`;
      return waiverOf(stream, "Convergence", { observed, group: premise ? GROUP.group : "other" });
    },
  },
} satisfies PremiseCases;
