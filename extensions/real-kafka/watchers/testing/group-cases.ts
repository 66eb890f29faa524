/** Wrong responses and records of a group coordinator. See `wrong-data.ts`. */

import {
  memberTombstones,
  targetRecord,
} from "../../../../src/model/kafka/coordinator/consumer/consumer-group.ts";
import { encodeRecord } from "../../../../src/model/kafka/coordinator/consumer/records.ts";
import { groupKey, groupValue } from "../../../../src/model/kafka/coordinator/offset-records.ts";
import { markerBatch } from "../../../../src/model/protocol/transaction-marker.ts";
import { ErrorCode } from "../../../../src/protocol/errors.ts";
import { newBatch } from "../../../../src/protocol/records.ts";
import { idOf, record } from "./encodings.ts";
import { JOINED, PATTERN } from "./joined-member.ts";

const OFFSETS = "__consumer_offsets";
const MEMBER = { groupId: "g", memberId: "m", groupInstanceId: null, instanceId: null };

function offsetsOf(committedOffset) {
  return {
    topics: [
      { name: "orders", partitions: [{ partitionIndex: 0, errorCode: 0, committedOffset }] },
    ],
  };
}

/** The record of a classic group in generation 2. */
function classicGroup() {
  const members = ["m", "other"].map((memberId) => ({
    memberId,
    groupInstanceId: null,
    clientId: "",
    clientHost: "",
    subscription: "",
    assignment: "",
    rebalanceTimeoutMs: 1000,
    sessionTimeoutMs: 1000,
  }));
  const value = groupValue({
    protocolType: "consumer",
    protocol: "range",
    leader: "m",
    generation: 2,
    currentStateTimestamp: 0,
    members,
  });
  return { key: groupKey("g"), value };
}

/** Makes broker 1 the coordinator of a group with these records. */
function coordinate(kafka, first = [classicGroup()]) {
  const replicas = kafka.createTopic(OFFSETS);
  const [{ broker }] = replicas;
  const write = (entries, producer) => {
    const records = entries.map(({ key, value }) => record(value, key));
    kafka.write(newBatch({ records, ...producer }), replicas);
    kafka.wait(1);
  };
  const respond = (api, body, response) => {
    broker.respond(api, { ...MEMBER, ...body }, response);
    kafka.wait(1);
    // A response is checked when the next request arrives.
    broker.respond("Metadata", {});
  };
  const sync = (memberId, generationId) =>
    respond("SyncGroup", { memberId, generationId, assignments: [] }, { assignment: "" });
  const commit = (offset, generationIdOrMemberEpoch = 2) =>
    respond("OffsetCommit", { ...offsetsOf(offset), generationIdOrMemberEpoch }, offsetsOf(offset));
  const fetch = (offset) => respond("OffsetFetch", { requireStable: true }, offsetsOf(offset));
  write(first);
  return { replicas, write, respond, sync, commit, fetch };
}

const encoded = (...records) => records.map((entry) => encodeRecord("g", entry));
const NEXT_EPOCH = { kind: "epoch", value: { epoch: 3, metadataHash: 0 } };

export const GROUP_CASES = [
  {
    checks: ["CommitsFenced", "GroupRequestsFenced"],
    flaw: "a commit of an older generation is accepted",
    play(kafka, isWrong) {
      const { respond, commit } = coordinate(kafka);
      respond("JoinGroup", {}, { memberId: "m", generationId: 2 });
      commit(5, isWrong ? 1 : 2);
    },
  },
  {
    checks: ["CommittedOffsetsKept"],
    flaw: "an older offset is returned",
    play(kafka, isWrong) {
      const { commit, fetch } = coordinate(kafka);
      commit(3);
      commit(5);
      fetch(isWrong ? 3 : 5);
    },
  },
  {
    checks: ["CommittedOffsetsKept"],
    flaw: "a higher offset is returned that no client has committed",
    play(kafka, isWrong) {
      const { commit, fetch } = coordinate(kafka);
      commit(5);
      if (!isWrong) kafka.leader.broker.watcher.served({ type: "OffsetCommit.request" });
      fetch(9);
    },
  },
  {
    checks: ["OffsetsWaitForCommitMarker"],
    flaw: "an offset is stable while its transaction is open",
    play(kafka, isWrong) {
      const { replicas, write, respond, fetch } = coordinate(kafka);
      const producer = { producerId: 7, producerEpoch: 0, isTransactional: true };
      write([{ key: null, value: "offset" }], producer);
      respond("TxnOffsetCommit", { ...producer, ...offsetsOf(5), generationId: 2 }, offsetsOf(5));
      if (!isWrong)
        kafka.write(
          markerBatch({ ...producer, committed: true, coordinatorEpoch: 0 }, 1),
          replicas,
        );
      fetch(5);
    },
  },
  {
    checks: ["GroupSteps"],
    flaw: "a group returns to an older generation",
    play(kafka, isWrong) {
      const { sync } = coordinate(kafka);
      sync("m", 2);
      sync("m", isWrong ? 1 : 3);
    },
  },
  {
    checks: ["SilentMembersRemoved"],
    flaw: "a group stays stable with a silent member",
    play(kafka, isWrong) {
      const { sync, respond } = coordinate(kafka);
      sync("m", 2);
      sync("other", 2);
      kafka.wait(isWrong ? 2_000 : 500);
      respond("Heartbeat", { generationId: 2 });
    },
  },
  {
    checks: ["OneCoordinatorPerEpoch"],
    flaw: "a former coordinator accepts a heartbeat",
    play(kafka, isWrong) {
      const { replicas, respond } = coordinate(kafka);
      kafka.change({ topic: OFFSETS, leader: 2 }, replicas);
      kafka.applyMetadata();
      kafka.wait(4_000);
      respond(
        "Heartbeat",
        { generationId: 2 },
        { errorCode: isWrong ? 0 : ErrorCode.NOT_COORDINATOR },
      );
    },
  },
  {
    checks: ["FencedByReplacement"],
    flaw: "a static member is fenced without a successor",
    play(kafka, isWrong) {
      const { respond } = coordinate(kafka);
      for (const memberId of isWrong ? ["m"] : ["m", "next"])
        respond(
          "JoinGroup",
          { memberId: "", groupInstanceId: "i" },
          { memberId, leader: memberId, generationId: 2 },
        );
      kafka.client("InstanceFenced", {
        consumer: "c1",
        group: "g",
        groupInstanceId: "i",
        memberId: "m",
      });
    },
  },
  {
    checks: ["MemberEpochsFenced"],
    flaw: "a member is moved to an older epoch",
    play(kafka, isWrong) {
      coordinate(kafka).respond(
        "ConsumerGroupHeartbeat",
        { memberEpoch: 2 },
        { memberEpoch: isWrong ? 1 : 3 },
      );
    },
  },
  {
    checks: ["GroupRequestsApplied"],
    flaw: "a member is removed without a new group epoch",
    play(kafka, isWrong) {
      coordinate(kafka, JOINED).write(
        encoded(...memberTombstones("m"), ...(isWrong ? [] : [NEXT_EPOCH])),
      );
    },
  },
  {
    checks: ["AssignmentsValid"],
    flaw: "a target assignment leaves out a partition",
    play(kafka, isWrong) {
      const resolved = {
        kind: "pattern",
        name: PATTERN,
        value: { topics: ["orders"], version: 0, timestamp: 0 },
      };
      const target = targetRecord("m", isWrong ? [] : [`${idOf("orders")}/0`]);
      const assigned = {
        kind: "targetEpoch",
        value: { assignmentEpoch: 3, assignmentTimestamp: 0 },
      };
      coordinate(kafka, JOINED).write(encoded(resolved, NEXT_EPOCH, target, assigned));
    },
  },
];
