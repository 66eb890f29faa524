/** Each excuse is accepted with its outside cause, and is a violation without it. */
import { expect, it } from "vitest";
import { brokerConfig } from "../../../model/kafka/config.ts";
import { Stream } from "../../testing/stream.ts";
import { configured, emit, emitStep, KRaftStory } from "../../waivers/testing/premises.ts";

const started = (stream = new Stream().committed("a")) =>
  emitStep(stream, "BrokerConfigured", { config: brokerConfig() });
const says = (stream, kind, fields = {}) => emit(stream, kind, { broker: 1, ...fields }, 11);
const receives = (stream, api, body) =>
  emitStep(stream, "RequestHandled", { frame: { api, body }, isDone: false });

/** The controller tells broker 1 which brokers are live, and who leads orders-0. */
function told(live, leader = 2) {
  const partitionStates = [{ partitionIndex: 0, leader }];
  const topicStates = [{ topicName: "orders", topicId: "id", partitionStates }];
  const stream = receives(started(), "UpdateMetadata", {
    liveBrokers: live.map((id) => ({ id })),
    topicStates,
  });
  return emitStep(stream, "ControlRequestFenced", { isAccepted: true });
}

const stopsMarker = (stream, event) =>
  emitStep(stream, "MarkersProgressed", {
    transactionalId: "t",
    event,
    topics: [{ name: "orders", partitions: [0] }],
  });

function decided(...records) {
  const stream = emitStep(new Stream(), "ControllerConfigured", {
    controller: 1,
    config: brokerConfig(),
  });
  const first = { type: "Partition", replicas: [1, 2], eligibleLeaderReplicas: [2] };
  const all = [first, ...records].map((one) => ({ topicId: "id", partitionId: 0, ...one }));
  return emitStep(stream, "MetadataDecided", { records: all });
}

const CASES = {
  "a failed log directory needs a rejected write": (cause) =>
    says(cause ? emitStep(started(), "DiskRejectedWrite") : started(), "LogDirectoryFailed"),
  "a stray replica needs a recreated topic": (cause) =>
    says(cause ? started().recreated() : started(), "StrayReplica"),
  "a failed append needs a response that does not continue the log": (cause) => {
    const response = { firstOffset: cause ? 0 : 1, currentLeaderEpoch: 0, epochs: [] };
    return says(emitStep(started(), "FetchResponseApplied", response), "FollowerFailed", {
      reason: "append",
    });
  },
  "a dead leader must be missing from the controller's list": (cause) =>
    emitStep(told(cause ? [1] : [1, 2]), "RoleReceived", { leader: 2, isLeaderAlive: false }),
  "an outdated cache must be the one that was sent": (cause) => {
    const topics = new Map([["orders", { partitions: [{ leader: cause ? 2 : 3 }] }]]);
    const stream = emitStep(told([1]), "LateUpdateMetadata");
    emitStep(stream, "MetadataCached", { cache: { topics, alive: new Set([1]) } });
    return emitStep(stream, "ClusterSettled");
  },
  "a marker waits only without a live leader": (cause) =>
    stopsMarker(told(cause ? [1] : [1, 2]), "no leader"),
  "with KRaft, that depends on the metadata that the broker has reached": (cause) => {
    const story = new KRaftStory(new Stream());
    story.commit({ type: "BrokerRegistrationChange", brokerId: 1, brokerEpoch: 0, fenced: false });
    return stopsMarker(
      says(started(story.stream), "MetadataApplied", { offset: cause ? 5 : 6 }),
      "no leader",
    );
  },
  "a fenced marker needs a leader's error": (cause) =>
    stopsMarker(says(started(), "ProduceAnswered", { errorCode: cause ? 47 : 6 }), "fenced"),
  "an oversized marker needs a committed limit": (cause) =>
    stopsMarker(configured(started(), { "max.message.bytes": cause ? "77" : "78" }), "too large"),
  "a partition is taken for deleted only without its metadata": (cause) =>
    says(cause ? started() : told([1, 2]), "PartitionTakenForDeleted"),
  "a marker is skipped only without a leader": (cause) =>
    says(told([1, 2], cause ? -1 : 2), "PartitionTakenForDeleted", { isLeaderless: true }),
  "a controller's task fails only on a removed candidate": (cause) =>
    emitStep(
      decided({ type: "PartitionChange", replicas: cause ? [1] : [2] }),
      "ControllerTaskFailed",
    ),
  "a controller's stale index needs a ClearElr record and a deletion": (cause) =>
    says(
      decided({ type: cause ? "ClearElr" : "NoOp" }, { type: "RemoveTopic" }),
      "ControllerFault",
      { problem: "eligible-in-deleted-topic" },
    ),
};

const fails = (check, play) => [true, false].map((cause) => play(cause).caught.includes(check));

it.each(Object.entries(CASES))("%s", (_name, play) => {
  expect(fails("ExcusesHaveCauses", play)).toEqual([false, true]);
});

it("compaction needs a committed cleanup.policy", () => {
  const play = (cause) =>
    says(configured(started(), { "cleanup.policy": cause ? "compact" : "delete" }), "LogCleaned", {
      removed: [],
    });
  expect(fails("CompactionKeepsLatest", play)).toEqual([false, true]);
});

it("only a change of a silent member's own group renews its session", () => {
  const play = (cause) => {
    const stream = receives(started(), "JoinGroup", {
      groupId: "g",
      memberId: "m",
      sessionTimeoutMs: 1000,
    });
    says(stream, "GenerationBegan", { group: "g", home: 0, generation: 1, members: [] });
    emitStep(stream, "MemberRequestAccepted", { api: "Heartbeat", group: "g", memberId: "m" });
    says(stream, "GenerationBegan", {
      group: cause ? "g" : "other",
      home: 0,
      generation: 2,
      members: [],
    });
    stream.at += 5_000_000;
    return says(stream, "NodeKilled");
  };
  expect(fails("SilentMembersRemoved", play)).toEqual([false, true]);
});
