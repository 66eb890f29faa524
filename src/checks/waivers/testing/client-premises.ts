/** For each waiver in rows/clients.ts: the same situation with and without its premise. */

import { encodeRecord } from "../../../model/kafka/coordinator/consumer/records.ts";
import {
  groupKey,
  groupValue,
  offsetKey,
  offsetValue,
  type StoredMember,
} from "../../../model/kafka/coordinator/offset-records.ts";
import { encodeAssignment } from "../../../model/protocol/consumer-protocol.ts";
import { markerBatch } from "../../../model/protocol/transaction-marker.ts";
import { newBatch, type RecordBatch, stampBatch } from "../../../protocol/records.ts";
import { wholeUuid } from "../../../protocol/schema.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { runTrial } from "../../../trial/trial.ts";
import type { ClusterFacts, ProducerFacts } from "../../invariants/facts.ts";
import { KafkaShadow } from "../../invariants/kafka-shadow.ts";
import { Stream } from "../../testing/stream.ts";
import { Misconfigurations, UNFORMED_GROUP } from "../misconfigurations.ts";
import { WaiverRegistry } from "../registry.ts";
import type { CLIENT_WAIVERS } from "../rows/clients.ts";
import { crash, emit, type PremiseCases, stall, waiverOf } from "./premises.ts";

const PRODUCER = { name: "p1", acks: 1, idempotent: false, maxInFlight: 5 } as const;
const producing = (settings: Partial<ProducerFacts> = {}): Stream =>
  new Stream({ producers: [{ ...PRODUCER, ...settings }] }).committed("a");
const idempotent = (): Stream => producing({ acks: -1, idempotent: true });
const cluster = (features: Partial<ClusterFacts["features"]> = {}): Stream =>
  new Stream({ features }).committed("a");
const X = { record: "x", offset: 1 };
const OFFSETS = { topic: "__consumer_offsets", partition: 0 };
const TRANSACTION_LOG = { topic: "__transaction_state", partition: 0 };
const ORDERS = [{ name: "orders", partitions: [0] }];
const T1 = { transactionalId: "t1", producerId: 5, producerEpoch: -1 };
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

const recordsOf = (value: string) => [{ timestamp: 0, key: "k", value, headers: [] }];
const batchAt = (offset: number, value: string, isTransactional = false) =>
  stampBatch(
    newBatch({ records: recordsOf(value), producerId: 5, producerEpoch: 0, isTransactional }),
    offset,
    0,
  );
const transactional = (stream: Stream): Stream => stream.append(1, batchAt(1, "x", true), true);
const ended = (stream: Stream, committed: boolean): Stream => {
  const marker = markerBatch(
    { producerId: 5, producerEpoch: 0, committed, coordinatorEpoch: 0 },
    0,
  );
  return stream.append(1, stampBatch(marker, 2, 0), true);
};
const called = (stream: Stream, call: string): Stream =>
  emit(stream, "TransactionCalled", { producer: "t1", ...T1, call });
const changed = (stream: Stream, to: string, startTimestamp = 0, from = "Ongoing"): Stream =>
  emit(stream, "TransactionChanged", {
    broker: 1,
    home: 0,
    coordinatorEpoch: 0,
    ...T1,
    from,
    to,
    topics: ORDERS,
    startTimestamp,
  });
/** A record fails after a call, and the next transaction's record gets its sequence number. */
function resent(call: string, producerEpoch: number): string | null {
  const stream = called(called(cluster(), "begin"), call);
  const record = { producer: "t1", producerId: 5, sequence: 0, attempt: 1 };
  emit(stream, "RecordSent", { ...record, value: "w", producerEpoch: 0 });
  emit(stream, "RecordFailed", { ...record, value: "w", definite: false });
  emit(called(stream, "begin"), "RecordSent", { ...record, value: "x", producerEpoch });
  return waiverOf(stream, "lost-write", X);
}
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
  return waiverOf(stream.wait(), "Convergence", {
    excusedAs: UNFORMED_GROUP,
    group: stalled,
  });
}
/** t1 processes offsets 0 and 1 in a transaction each. The second one writes `offsets`, and t2 takes over. */
function overwritten({
  offsets = [2, 1],
  committed = true,
  epoch = 0,
  repeated = 1,
  transactionsV2 = false,
}): string | null {
  const stream = emit(called(cluster({ transactionsV2 }), "begin"), "TaskBegan", { member: "t1" });
  let end = 0;
  const append = (batch: RecordBatch): Stream =>
    emit(stream, "LogAppended", {
      ...OFFSETS,
      broker: 1,
      asLeader: true,
      batch: stampBatch(batch, end++, 0),
    });
  for (const [input, own] of [[1], offsets].entries()) {
    const producer = { producerId: 5, producerEpoch: input * epoch };
    emit(stream, "ResultMade", { member: "t1", offset: input, value: `r${input}` });
    for (const offset of own) {
      const value = offsetValue({ offset, leaderEpoch: 0, metadata: "", commitTimestamp: 0 });
      const records = [{ key: offsetKey("g", "orders", 0), value, timestamp: 0, headers: [] }];
      append(newBatch({ ...producer, records, isTransactional: true }));
    }
    append(markerBatch({ ...producer, committed, coordinatorEpoch: 0 }, 0));
  }
  emit(stream, "ResultMade", { member: "t2", offset: 1, value: "again" });
  return waiverOf(stream, "StreamedOnce", { record: "again", others: [`r${repeated}`] });
}
/** The marker for the offsets of a transaction with the result "x" is skipped, and another one follows. */
function offsetsUnmarked({
  decision = "PrepareCommit",
  nextCommits = false,
  result = "x",
}): string | null {
  const stream = leads(
    cluster({ skipsLeaderlessMarkers: true, transactionsV2: true }),
    OFFSETS,
    1,
    0,
  );
  const commit = (batch: RecordBatch): void => {
    const [at, to] = [{ ...OFFSETS, broker: 1, leaderEpoch: 0 }, batch.baseOffset + 1];
    emit(stream, "LogAppended", { ...at, asLeader: true, batch });
    emit(stream, "HighWatermarkMoved", {
      ...at,
      from: to - 1,
      to,
      isLeader: true,
      logEndOffset: to,
    });
  };
  changed(called(stream, "begin").sent("t1", "x"), "Ongoing");
  commit(batchAt(0, "offsets", true));
  called(changed(stream, decision), "begin").sent("t1", "y");
  emit(stream, "PartitionTakenForDeleted", { ...OFFSETS, broker: 2, ...T1, isLeaderless: true });
  commit(stampBatch(markerBatch({ ...T1, committed: nextCommits, coordinatorEpoch: 0 }, 0), 1, 0));
  return waiverOf(stream, "StreamedOnce", { record: "again", others: [result] });
}
/** The coordinator skips the marker for offset 1. The producer's next marker is at offset 2. */
function markedLater(highWatermark: number): Stream {
  const stream = emit(transactional(cluster()), "PartitionTakenForDeleted", { broker: 2, ...T1 });
  return ended(stream, false).commit(1, highWatermark);
}
/** A transaction that started in epoch -1 is aborted in another one. */
function abortedInEpoch(producerEpoch: number, fenceBumpsTwice: boolean): string | null {
  const stream = changed(cluster({ transactionsV2: true, fenceBumpsTwice }), "Ongoing");
  const abort = { broker: 1, home: 0, coordinatorEpoch: 0, from: "Ongoing", to: "PrepareAbort" };
  emit(stream, "TransactionChanged", { ...abort, ...T1, producerEpoch, topics: ORDERS });
  return waiverOf(stream, "TransactionsFenced");
}
const polled = (stream: Stream, offset: number, value: string): Stream =>
  emit(stream, "RecordsPolled", {
    consumer: "c1",
    firstOffset: offset,
    lastOffset: offset,
    offsets: [offset],
    records: recordsOf(value),
  });
const skip = (stream: Stream, from: number, to: number): string | null =>
  waiverOf(stream, "poll-skip", { offset: from, wentOnAt: to });
const retention = (stream: Stream, logStartOffset: number): Stream =>
  emit(stream, "LogStartMoved", { broker: 1, logStartOffset, reason: "retention" });
const compacted = (): Stream =>
  emit(producing().write(1, "x"), "LogCleaned", {
    broker: 1,
    removed: [{ batch: batchAt(1, "x"), positions: [0], whole: true }],
  });
const generation = (stream: Stream): Stream =>
  emit(stream, "GenerationBegan", { ...GROUP, leader: "c1-1", members: [MEMBER] });
const stored = (stream: Stream): Stream =>
  emit(stream, "GroupAssigned", { ...GROUP, members: [MEMBER] });
const fenced = (stream: Stream): string | null =>
  waiverOf(
    emit(stream, "InstanceFenced", { consumer: "c1", group: "g", ...MEMBER }),
    "FencedByReplacement",
  );
const leads = (stream: Stream, place: object, broker: number, leaderEpoch: number): Stream =>
  emit(stream, "BecameLeader", {
    ...place,
    broker,
    leaderEpoch,
    topicId: "id",
    isr: [broker],
    logEndOffset: 0,
    highWatermark: 0,
  });

/** Broker 1, alone in the ISR, restarts without its last record and leads again. */
function lastRecordLost(stream: Stream, losesPower: boolean): Stream {
  stream.fetch(2, 1).commit(1, 2).isr(1, 1, [1]).lead(1, 1, [1]);
  return crash(stream, 1, losesPower).restart(1, 1).isr(1, 2, [1]).lead(1, 2, [1]);
}

const GROUP_KEY = groupKey("g");
const OFFSET_KEY = offsetKey("g", "orders", 0);

/** Broker 2 takes over an internal partition without its only record. Retention may explain that. */
function internalRecordLost(stream: Stream, place: object, key: string, isWaived: boolean): Stream {
  const at = { ...place, broker: 1, leaderEpoch: 0 };
  const batch = stampBatch(
    newBatch({ records: [{ timestamp: 0, key, value: "v", headers: [] }] }),
    0,
    0,
  );
  emit(leads(stream, place, 1, 0), "LogAppended", { ...at, asLeader: true, batch });
  emit(stream, "HighWatermarkMoved", { ...at, from: 0, to: 1, isLeader: true, logEndOffset: 1 });
  for (const [logStartOffset, reason] of [
    [isWaived ? 2 : 0, "retention"],
    [1, "truncation"],
    [0, "leader"],
  ]) {
    emit(stream, "LogStartMoved", { ...place, broker: 2, logStartOffset, reason });
  }
  emit(stream, "BecameFollower", {
    ...place,
    broker: 1,
    leader: 2,
    leaderEpoch: 1,
    logEndOffset: 1,
  });
  return leads(stream, place, 2, 1);
}

const groupLost = (key: string, isWaived: boolean): Stream =>
  internalRecordLost(stored(cluster()), OFFSETS, key, isWaived);

/** The new coordinator stores generation 1 again, `times` times. */
function regroups(stream: Stream, times: number): string | null {
  for (let i = 0; i < times; i++)
    emit(stream, "GroupAssigned", { ...GROUP, coordinatorEpoch: 1, members: [MEMBER] });
  return waiverOf(stream, "GroupSteps", OFFSETS);
}

/** Producer 5 loses its record at offset 1. Then `producerId` writes "y" and commits it at offset 2. */
function tornAndMarked(producerId: number): Stream {
  const marker = markerBatch(
    { producerId, producerEpoch: 0, committed: true, coordinatorEpoch: 0 },
    0,
  );
  const stream = lastRecordLost(transactional(cluster()), true).append(
    1,
    batchAt(1, "y", true),
    true,
  );
  return stream.append(1, stampBatch(marker, 2, 2), true).commit(1, 3);
}

/** Broker 2 has a stale batch at 1 and 2, truncates to 2 after retention, restarts without offset 1, and leads. */
function cutInsideBatch(isOneBatch: boolean): Stream {
  const stream = cluster();
  const stale = stampBatch(newBatch({ records: [...recordsOf("b"), ...recordsOf("c")] }), 1, 0);
  for (const batch of isOneBatch ? [stale] : [batchAt(1, "b"), batchAt(2, "c")])
    stream.append(2, batch, false);
  stream.isr(1, 1, [1]).lead(1, 1, [1]).write(1, "x").commit(1, 2);
  retention(stream, 2).follow(2, 1, 1).truncate(2, 2).isr(1, 1, [1, 2]);
  return stream.kill(2).restart(2, 1).isr(2, 2, [2]).lead(2, 2, [2]);
}

/** "x" is sent twice. The leader that has stored it restarts, and then answers with `errorCode`. */
function renumbered(errorCode: number, retriedInEpoch: number): string | null {
  const stream = idempotent().sent("p1", "x", 1, 0).write(1, "x", { sequence: 0 }).restart(1, 2);
  emit(stream.answer(1, -1, -1, errorCode), "ProducerIdAssigned", {
    producer: "p1",
    producerId: 7,
    producerEpoch: 1,
  });
  return waiverOf(stream.sent("p1", "x", 2, retriedInEpoch), "duplicate", X);
}

/** These waivers take their cause from a trial's history. */
function waiverOfOrder(fields: string, config: string = "{}"): string | null {
  const topics = `[{ name: orders, partitions: 2, replicationFactor: 1, replicas: [[1], [2]], config: ${config} }]`;
  const text = `name: order\ndescription: A case.\ntimeouts: fast\nduration: 8s\ntopics: ${topics}${fields}`;
  const scenario = resolveScenario(parseScenarioFile(text, "order"), "1");
  return (
    runTrial({ scenario, seed: "1" }).outside.find(({ check }) => check === "OrderPerKey")
      ?.waiver ?? null
  );
}

/** The response to a batch of two records is lost. Real Kafka 3.9.2 reorders them in both cases below. */
const RETRIED_BATCH = `
producers:
  - config: { acks: 1, max.in.flight.requests.per.connection: 1, linger.ms: 100 }
    sends: [{ at: 600ms, to: orders-0, key: a }, { at: 2s, to: orders-0, key: b }, { at: 2001ms, to: orders-0, key: b }]
faults: [{ drop-messages: p1, type: Produce.response, at: 1900ms, for: 500ms }]
cluster: { config: { log.segment.bytes: 200, log.cleaner.backoff.ms: 500 } }`;

/** A member that was assigned one partition of orders joins a generation that gets no assignment. */
function rebalanced(protocol: string, partition: number): string | null {
  const partitions = [{ topic: "orders", partition }];
  const assigned = { ...GROUP, consumer: "c1", change: "assigned", partitions };
  const stream = emit(cluster(), "AssignmentChanged", assigned);
  emit(stream, "GenerationBegan", { ...GROUP, protocol, members: [] });
  return waiverOf(stream, "Convergence", { excusedAs: "unformed-group" });
}

export const CLIENT_PREMISES: PremiseCases<typeof CLIENT_WAIVERS> = {
  misconfigured: {
    "the record is larger than the limit": (premise) => {
      const stream = cluster();
      const because = "orders has max.message.bytes=200";
      const limit = { topic: "orders", producers: ["p1"], rejects: { largerThan: 200 }, because };
      const registry = new WaiverRegistry(new KafkaShadow(stream.observers), {} as ClusterFacts);
      const watcher = new Misconfigurations(stream.observers, { writeLimits: [limit] }, registry);
      const value = "x".repeat(premise ? 200 : 20);
      emit(stream, "RecordFailed", { producer: "p1", key: null, value, code: "MESSAGE_TOO_LARGE" });
      const [finding] = watcher.blockedWrites();
      return finding === undefined ? null : (registry.find(finding)?.id ?? null);
    },
  },
  "acks-0": {
    "the leader had changed": (premise) => {
      const stream = producing({ acks: 0 }).isr(premise ? 2 : 1, 1, [1, 2]);
      return waiverOf(stream.acknowledged("p1", "x", -1, 0), "lost-write", X);
    },
    "a fault was on the way": (premise) => {
      const stream = producing({ acks: 0 }).acknowledged("p1", "x", -1, 0);
      return waiverOf(stream.fault("kill", premise ? "b1" : "zk1"), "lost-write", X);
    },
  },
  "acks-1": {
    "the new leader lacks the record": (premise) => {
      const stream = producing().write(1, "x").acknowledged("p1", "x", 1, 1);
      if (!premise) stream.fetch(2, 1);
      return waiverOf(stream.isr(2, 1, [2, 3]).lead(2, 1), "lost-write", X);
    },
    "a fault keeps a former leader from learning of the election": (premise) => {
      const stream = premise ? producing().fault("partition", "b1") : producing();
      stream.isr(2, 1, [2, 3]).lead(2, 1).wait(120).write(1, "x").acknowledged("p1", "x", 1, 1);
      return waiverOf(stream, "lost-write", X);
    },
    "the offset is that of a lost record": (premise) => {
      const stream = producing()
        .write(1, "x")
        .acknowledged("p1", "x", 1, 1)
        .isr(2, 1, [2, 3])
        .lead(2, 1);
      return waiverOf(stream, "inconsistent-offsets", { offset: premise ? 1 : 2 });
    },
  },
  "overtaken-retry": {
    "several requests may be in flight": (premise) =>
      waiverOf(producing({ maxInFlight: premise ? 5 : 1 }).sent("p1", "x", 2), "OrderPerKey", X),
  },
  "first-copy-removed": {
    "compaction removed the first copy": (premise) =>
      waiverOfOrder(RETRIED_BATCH, `{ cleanup.policy: ${premise ? "compact" : "delete"} }`),
    "the log starts inside the first copy": (premise) =>
      waiverOfOrder(
        `${RETRIED_BATCH}\nadmin: [{ at: 7s, delete-records: orders-0, before: ${premise ? 2 : 1} }]`,
      ),
  },
  "two-leaders": {
    "the record was in flight when the leader changed": (premise) => {
      const stream = producing().sent("p1", "x");
      if (!premise) stream.write(1, "x").acknowledged("p1", "x", 1, 1);
      return waiverOf(stream.isr(2, 1, [2, 3]), "OrderPerKey", X);
    },
  },
  "abandoned-send": {
    "the producer gave up on the record": (premise) =>
      waiverOfOrder(`
producers: [{ rate: 5, keys: 1, config: { enable.idempotence: ${!premise}, retries: ${premise ? 0 : 9} } }]
faults: [{ delay-messages: brokers, type: Produce.request, at: 2s, for: 300ms, by: 4500ms }]`),
    "the producer did not learn the result": (premise) => {
      const record = { producer: "p1", topic: "orders", partition: 0, key: null, value: "x" };
      const failed = { ...record, code: "TIMEOUT", definite: !premise };
      const stream = emit(producing({ maxInFlight: 1 }), "RecordFailed", failed);
      return waiverOf(stream, "nonmonotonic-send", X);
    },
  },
  "key-moved": {
    "the key went to two partitions": (premise) =>
      waiverOfOrder(`
producers: [{ sends: [{ at: 2s, to: orders-0, key: a }, { at: 3s, to: orders-1, key: ${premise ? "a" : "b"} }] }]
consumers: [{}]
faults: [{ clog: b1, peers: c1, at: 1s, for: 3s }]`),
  },
  "sent-again": {
    "the producer is not idempotent": (premise) =>
      waiverOf((premise ? producing() : idempotent()).sent("p1", "x", 2), "duplicate", X),
  },
  "producer-expired": {
    "the state has expired on a leader that lacks its predecessor's last batch": (premise) => {
      const stream = new Stream({ producerIdExpirationMs: premise ? 5_000 : 500_000 });
      stream
        .committed("a")
        .write(1, "w", { sequence: 0 })
        .fetch(2, 1)
        .write(1, "x", { sequence: 1 });
      stream.isr(2, 1, [2, 3]).lead(2, 1).wait(10).write(2, "y", { sequence: 2 });
      return waiverOf(stream, "SequenceContinuity");
    },
    "the producer was idle for that long": (premise) => {
      const stream = new Stream({ producerIdExpirationMs: premise ? 5_000 : 500_000 });
      stream.committed("a").write(1, "x", { sequence: 0 }).wait(10);
      stream.sent("p1", "x", 2, 0).write(1, "x", { sequence: 0 });
      return waiverOf(stream, "duplicate", X);
    },
  },
  "producer-renumbered": {
    "the leader rejected a sequence number": (premise) => renumbered(premise ? 45 : 6, 1),
    "the retry has a new epoch": (premise) => renumbered(45, premise ? 1 : 0),
    "the leader has no state for this producer": (premise) => {
      const stream = idempotent().write(1, "x", { sequence: 0 });
      if (premise) stream.truncate(1, 2, "reset");
      stream.sent("p1", "x", 2, 0).write(1, "x", { sequence: 0 });
      // Another producer's first write says nothing about this one.
      return waiverOf(stream.append(1, batchAt(3, "other"), true), "duplicate", X);
    },
  },
  "offsets-reopened": {
    "the leader lost power": (premise) => {
      const stream = retention(cluster().write(1, "x").commit(1, 2), 2);
      return waiverOf(lastRecordLost(stream, premise), "inconsistent-offsets", { offset: 1 });
    },
  },
  "truncated-inside-batch": {
    "the truncation split a batch": (premise) =>
      waiverOf(cutInsideBatch(premise), "inconsistent-offsets", { offset: 1 }),
    "the offset was in that batch": (premise) =>
      waiverOf(cutInsideBatch(true), "inconsistent-offsets", { offset: premise ? 1 : 2 }),
  },
  compacted: {
    "every skipped offset was removed": (premise) => skip(compacted(), 0, premise ? 2 : 3),
  },
  "not-handed-out": {
    "the skipped transaction was aborted": (premise) =>
      skip(ended(transactional(cluster()), !premise), 0, 3),
  },
  "compacted-unread": {
    "the record was removed": (premise) =>
      waiverOf(compacted(), "lost-write", { record: premise ? "x" : "a" }),
  },
  "deleted-unread": {
    "the record is below the log start": (premise) =>
      waiverOf(retention(cluster(), 1), "lost-write", { offset: premise ? 0 : 1 }),
  },
  "skipped-by-reset": {
    "the record has been removed since": (premise) => {
      const reset = { consumer: "c1", strategy: "latest", from: -1, to: 2 };
      const stream = retention(emit(cluster(), "ConsumerReset", reset), 1);
      return waiverOf(stream, "lost-write", { offset: premise ? 0 : 1 });
    },
  },
  "sticky-group": {
    "the claimed partition does not exist": (premise) => rebalanced("sticky", premise ? 1 : 0),
    "the assignor is sticky": (premise) => rebalanced(premise ? "cooperative-sticky" : "range", 1),
  },
  "log-replaced": {
    "the leader no longer has what the consumer read": (premise) => {
      const stream = polled(cluster().write(1, "x"), 1, "x")
        .powerOff(1)
        .restart(1, premise ? 1 : 2);
      emit(stream, "ConsumerReset", { consumer: "c1", strategy: "earliest", from: 2, to: 0 });
      return waiverOf(stream, "nonmonotonic-poll", { offset: 1 });
    },
  },
  "members-forgotten": {
    "the loss of the group's records was itself waived": (premise) =>
      regroups(groupLost(GROUP_KEY, premise), 1),
    "the lost records include membership": (premise) =>
      regroups(groupLost(premise ? GROUP_KEY : OFFSET_KEY, true), 1),
    "the group has not stored a generation since": (premise) =>
      regroups(groupLost(GROUP_KEY, true), premise ? 1 : 2),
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
  "transactions-torn": {
    "the lost record was transactional": (premise) =>
      waiverOf(
        lastRecordLost(cluster().append(1, batchAt(1, "x", premise), true), true),
        "AbortedNotRead",
      ),
    "the finding is in the same partition": (premise) =>
      waiverOf(lastRecordLost(transactional(cluster()), true), "AbortedNotRead", {
        partition: premise ? 0 : 1,
      }),
    "the producer has no later marker": (premise) =>
      waiverOf(tornAndMarked(premise ? 6 : 5), "AbortedNotRead", { offset: 3 }),
    "the record precedes that marker": (premise) =>
      waiverOf(tornAndMarked(5), "AbortedNotRead", { offset: premise ? 1 : 3 }),
    "the transfer has a side in a torn transaction": (premise) =>
      waiverOf(tornAndMarked(5).append(1, batchAt(3, "z", true), true), "SumKept", {
        partition: 1,
        offset: 0,
        others: [premise ? "y" : "z"],
      }),
    "the coordinator that lost its state has not committed again": (premise) => {
      const stream = changed(ended(transactional(cluster()), true).commit(1, 3), "Ongoing");
      internalRecordLost(stream, TRANSACTION_LOG, "t1", true);
      changed(stream, "Ongoing", 0, "Empty");
      changed(stream, premise ? "CompleteAbort" : "CompleteCommit")
        .write(1, "b")
        .commit(1, 4);
      return waiverOf(stream, "AbortedNotRead", { offset: 4 });
    },
  },
  "end-forgotten": {
    "the marker was not replicated yet": (premise) =>
      waiverOf(
        ended(transactional(cluster()), true).load(1, 3, [], premise ? 1 : 3),
        "OpenTransactionsHidden",
        { ...X, brokers: [1] },
      ),
    "its high watermark is still below the marker": (premise) => {
      const stream = ended(transactional(cluster()), true).load(1, 3, [], 1).lead(1, 1);
      stream.commit(1, premise ? 2 : 3);
      return waiverOf(stream, "OpenTransactionsHidden", { ...X, brokers: [1] });
    },
  },
  "epoch-bumped-twice": {
    "the release has the bug": (premise) => abortedInEpoch(1, premise),
    "the epoch rose by two": (premise) => abortedInEpoch(premise ? 1 : 2, true),
  },
  "skipped-marker": {
    "the transaction with the pending offsets was committed": (premise) =>
      offsetsUnmarked({ decision: premise ? "PrepareCommit" : "PrepareAbort" }),
    "the next marker aborts those offsets": (premise) => offsetsUnmarked({ nextCommits: !premise }),
    "the repeated input has a result in that transaction": (premise) =>
      offsetsUnmarked({ result: premise ? "x" : "y" }),
    "the release skips partitions without a leader": (premise) => {
      const stream = cluster({ skipsLeaderlessMarkers: premise });
      const skipped = { broker: 2, ...T1, isLeaderless: true };
      return waiverOf(emit(stream, "PartitionTakenForDeleted", skipped), "NoHangingTransactions");
    },
  },
  "taken-for-deleted": {
    "the producer's next marker is not committed yet": (premise) =>
      waiverOf(markedLater(premise ? 2 : 3), "DecisionsCarriedOut"),
    "the record is before that marker": (premise) =>
      waiverOf(markedLater(3), "AbortedNotRead", { offset: premise ? 1 : 3 }),
    "the partition exists": (premise) => {
      const stream = premise ? cluster() : cluster().unassign();
      return waiverOf(
        emit(stream, "PartitionTakenForDeleted", { broker: 2, ...T1 }),
        "NoHangingTransactions",
      );
    },
  },
  "open-until-time-out": {
    "the coordinator's clock was ahead": (premise) =>
      stall(changed(cluster(), "Ongoing", premise ? 60_000 : 0)),
  },
  "late-end-of-transaction": {
    "the producer had not asked for this outcome": (premise) => {
      const stream = called(cluster(), "begin").sent("t1", "x").acknowledged("t1", "x", 1);
      return waiverOf(
        changed(called(stream, premise ? "abort" : "commit"), "PrepareCommit"),
        "G1a",
        X,
      );
    },
    "transactions do not bump the epoch": (premise) => {
      const stream = called(cluster({ transactionsV2: !premise }), "begin").sent("t1", "x");
      return waiverOf(changed(stream, "PrepareCommit"), "G1a", X);
    },
  },
  "hanging-transaction": {
    "the producer's next marker is not committed yet": (premise) => {
      const stream = transactional(cluster({ transactionsVerified: false }));
      return waiverOf(ended(stream, false).commit(1, premise ? 2 : 3), "NoHangingTransactions");
    },
    "the transaction is still open": (premise) => {
      const stream = transactional(cluster({ transactionsVerified: false }));
      return stall(premise ? stream : ended(stream, false).commit(1, 3));
    },
    "the record is before that marker": (premise) => {
      const stream = ended(transactional(cluster({ transactionsVerified: false })), false);
      return waiverOf(stream.commit(1, 3), "AbortedNotRead", { offset: premise ? 1 : 3 });
    },
    "leaders do not verify transactions": (premise) =>
      waiverOf(
        transactional(cluster({ transactionsVerified: !premise })),
        "NoHangingTransactions",
        X,
      ),
  },
  "begin-forgotten": {
    "the next coordinator lacks the record": (premise) => {
      const stream = cluster();
      for (const broker of premise ? [2] : [2, 3]) {
        emit(stream, "LogAppended", {
          ...TRANSACTION_LOG,
          broker,
          leaderEpoch: 0,
          batch: batchAt(0, "begin"),
        });
      }
      const begun = { ...T1, state: "Ongoing", topics: ORDERS };
      emit(stream, "TransactionsLoaded", { broker: 2, leaderEpoch: 1, transactions: [begun] });
      emit(transactional(stream), "TransactionsLoaded", {
        broker: 3,
        leaderEpoch: 2,
        transactions: [],
      });
      return waiverOf(stream, "NoHangingTransactions", X);
    },
  },
  "late-record-of-transaction": {
    "the record was sent in an earlier transaction": (premise) => {
      const stream = called(cluster(), "begin").sent("t1", "x");
      if (premise) called(stream, "begin");
      return waiverOf(transactional(changed(stream, "Ongoing")), "G1a", X);
    },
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
  "late-offsets-of-transaction": {
    "transactions have version 1": (premise) => overwritten({ transactionsV2: !premise }),
    "the old offset is written last": (premise) =>
      overwritten({ offsets: premise ? [2, 1] : [1, 2] }),
    "it was written before in that epoch": (premise) => overwritten({ epoch: premise ? 0 : 1 }),
    "the transaction commits": (committed) => overwritten({ committed }),
    "the input is not below that offset": (premise) => overwritten({ repeated: premise ? 1 : 0 }),
  },
  "classic-members-not-told": {
    "the release has the bug": (rejoinAwaitsTarget) => leftAlone({ rejoinAwaitsTarget }),
    "a member has left": (hasLeft) => leftAlone({ hasLeft }),
    "the others are classic": (isClassic) => leftAlone({ isClassic }),
    "the stall is in that group": (premise) => leftAlone({}, premise ? "g" : "other"),
    "the group has no new target": (premise) => leftAlone({ hasTarget: !premise }),
  },
  "added-after-downgrade": {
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
  "sequence-reused-after-abort": {
    "the record failed during a commit": (premise) => resent(premise ? "commit" : "abort", 0),
    "the epoch is the same": (premise) => resent("commit", premise ? 0 : 1),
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
      return waiverOf(stream, "OneOwnerPerPartition", { excusedAs: "held by c1 in generation 2" });
    },
    "a newer heartbeat has arrived first": (premise) => {
      const stream = cluster();
      const body = { memberId: "c1-1", memberEpoch: 0, topicPartitions: [] };
      for (const correlationId of premise ? [2, 1] : [1, 2]) {
        const frame = { api: "ConsumerGroupHeartbeat", clientId: "c1", correlationId, body };
        const step = { kind: "RequestHandled", frame, isDone: false };
        stream.observers.emitStep(step, 0, stream.at);
      }
      return waiverOf(stream, "OneOwnerPerPartition", { excusedAs: "release by c1-1" });
    },
    "the request is from an earlier generation": (premise) => {
      const stream = cluster();
      const step = { ...GROUP, ...MEMBER, kind: "ClassicJoinAdmitted", epoch: premise ? 2 : 1 };
      stream.observers.emitStep(step, 0, stream.at);
      return waiverOf(stream, "OneOwnerPerPartition", { excusedAs: "release by c1-1" });
    },
  },
  "member-without-session": {
    "the member has no session": (lacksSession) => {
      const stream = cluster();
      const step = { ...GROUP, ...MEMBER, kind: "ClassicJoinEnded", lacksSession };
      stream.observers.emitStep(step, 0, stream.at);
      return waiverOf(stream, "Convergence", { group: GROUP.group });
    },
    "the stall is in its own group": (premise) => {
      const stream = cluster();
      const step = { ...GROUP, ...MEMBER, kind: "ClassicJoinEnded", lacksSession: true };
      stream.observers.emitStep(step, 0, stream.at);
      // A client or a topic may have the same name as the group.
      const observed = `${GROUP.group} is not running`;
      return waiverOf(stream, "Convergence", { observed, group: premise ? GROUP.group : "other" });
    },
  },
  "hint-of-deleted-topic": {
    "the topic was recreated": (premise) => {
      const stream = cluster().isr(2, 1, [2, 3]);
      if (premise) stream.recreated();
      const hint = { client: "p1", topic: "orders", partition: 0, leaderEpoch: 1, sentAt: 0 };
      stream.observers.emitStep({ kind: "LeaderHintTaken", ...hint }, 0, stream.at);
      return waiverOf(stream, "ProducersMoveOn");
    },
  },
  "position-of-deleted-topic": {
    "the result is for an offset up to the old position": (premise) => {
      const stream = polled(polled(cluster(), 0, "a").recreated(), 1, "y");
      const record = `s1/orders-0@${premise ? 1 : 12}`;
      return waiverOf(stream, "StreamedOnce", { topic: "invoices", record });
    },
    "the topic was recreated between the polls": (premise) => {
      const stream = polled(cluster(), 0, "a");
      return waiverOf(polled(premise ? stream.recreated() : stream, 1, "y"), "lost-write", {
        offset: 0,
      });
    },
  },
};
