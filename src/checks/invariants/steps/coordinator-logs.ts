/** Step rules for how coordinators write and load their logs. */

import type { ReplicaStep } from "../../../model/kafka/steps.ts";
import type { Bytes, RecordBatch } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import { TRANSACTIONS_TOPIC } from "../internal-topics.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { groupDifference, transactionDifference } from "../restarts/coordinators.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { commits } from "../transactions/transactions.ts";
import { replicaOf, replicaRule, stepRule } from "./step-rule.ts";

export const COORDINATOR_LOG_STEPS = {
  guarantees: {
    CoordinatorWritesReplicated: stepRule(
      "Offset commits, assignments, transaction states and markers count as written only when they are below the high watermark.",
      "[GRP-4], [TXN-4], [TXN-24]",
    ),
    CoordinatorLoadsWholeLog: stepRule(
      "A new coordinator reads its partition to the log end, and loads the latest committed and pending offsets of every key, the members of every group, the generation of every classic group and the state of every transaction in it.",
      "[GRP-60], [TXN-32]",
    ),
  },
  watch(context) {
    watchWrites(context);
    watchLoads(context);
  },
} satisfies Invariants;

function watchWrites({ observers, kafka, check }: CheckContext): void {
  const written = replicaRule(kafka, check("CoordinatorWritesReplicated"));
  /**
   * The offset below which each replica, as leader, saw its own writes replicated. A response waits for
   * all of its partitions, and by then the replica may be a follower with a lower high watermark.
   */
  const replicated = new Map<ReplicaShadow, number>();
  observers.on("HighWatermarkMoved", (o) => {
    if (o.isLeader) replicated.set(replicaOf(kafka, o), o.to);
  });
  observers.on("LogAppended", (o) => {
    if (!o.asLeader) return;
    const replica = replicaOf(kafka, o);
    if (o.batch.baseOffset < (replicated.get(replica) ?? 0)) replicated.delete(replica);
  });
  observers.onStep("CoordinatorWriteCompleted", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    const { highWatermark } = replica;
    const problem =
      step.offset < Math.max(highWatermark, replicated.get(replica) ?? 0)
        ? null
        : `treats its write at offset ${step.offset} as replicated, but the high watermark is ${highWatermark}`;
    written(step, at, problem);
  });
}

function watchLoads({ observers, kafka, check }: CheckContext): void {
  const wholeLog = check("CoordinatorLoadsWholeLog");
  const loaded = replicaRule(kafka, wholeLog);
  /** When each replica was last read without hitting a damaged batch. */
  const readAt = new Map<ReplicaShadow, number>();
  observers.onStep("CoordinatorLogRead", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    readAt.set(replica, at);
    const { end } = replica.log;
    loaded(
      step,
      at,
      step.endOffset >= end
        ? null
        : `loaded up to offset ${step.endOffset}, but its log ends at ${end}`,
    );
  });
  /** Returns null if the shadow log does not show what the coordinator has read. */
  function batchesRead(step: ReplicaStep, at: Micros): RecordBatch[] | null {
    const replica = replicaOf(kafka, step);
    if (readAt.get(replica) !== at) return null;
    if (replica.shortenings.some(({ kind }) => kind === "hole")) {
      wholeLog.suspend("for a log with a hole");
      return null;
    }
    return replica.log.batches.filter(({ baseOffset }) => baseOffset >= replica.logStartOffset);
  }
  function compare(step: ReplicaStep, at: Micros, difference: string | null): void {
    const { emptied, log, logStartOffset, shortenings } = replicaOf(kafka, step);
    const { losses } = kafka.partition(step.topic, step.partition);
    // The shadow log keeps a compacted record, which is the latest again if its successor is lost.
    const hasLost = losses.length > 0 || shortenings.some(({ kind }) => kind === "lost");
    if (log.start > logStartOffset || (emptied.wasCompacted && hasLost))
      wholeLog.suspend(
        "for classic groups and transactions in a log whose remaining records are unknown",
      );
    else loaded(step, at, difference && `loaded ${difference}`);
  }
  observers.on("TransactionsLoaded", ({ broker, partition, transactions }, _node, at) => {
    const step = { broker, topic: TRANSACTIONS_TOPIC, partition };
    const batches = batchesRead(step, at);
    if (batches !== null) compare(step, at, transactionDifference(transactions, batches));
  });
  observers.onStep("OffsetsLoaded", (step, _node, at) => {
    const batches = batchesRead(step, at);
    if (batches === null) return;
    compare(step, at, groupDifference(step.classicGroups, batches));
    const { latest, pending } = replayOffsets(batches, replicaOf(kafka, step));
    const dropped = pending.find((offset) => !step.pendingOffsets.includes(offset));
    if (dropped !== undefined)
      compare(step, at, `nothing for the pending commit at log offset ${dropped}`);
    const wrong = [...latest].find(([key, offset]) => (step.offsets.get(key) ?? -1) !== offset);
    const text = (offset = -1) => (offset < 0 ? "no commit" : `the commit at log offset ${offset}`);
    const problem =
      wrong === undefined
        ? membersProblem(batches, step.consumerMembers)
        : `loaded ${text(step.offsets.get(wrong[0]))} where its log has ${text(wrong[1])}`;
    loaded(step, at, problem);
  });
}

/**
 * Key type 5 is the metadata of a consumer group's member. A record of type 2 replaces or removes the whole
 * group, even if a log that mixes two histories has no tombstones for its members.
 */
function membersProblem(batches: readonly RecordBatch[], loaded: number): string | null {
  const members = new Set<Bytes>();
  for (const record of batches.flatMap(({ records }) => records)) {
    if (record?.key?.startsWith("\0\x02") === true) {
      const ofGroup = `\0\x05${record.key.slice(2)}`;
      for (const member of members) if (member.startsWith(ofGroup)) members.delete(member);
    }
    if (record?.key?.startsWith("\0\x05") !== true) continue;
    if (record.value === null) members.delete(record.key);
    else members.add(record.key);
  }
  return loaded >= members.size
    ? null
    : `loaded ${loaded} of the ${members.size} consumer group members in its log`;
}

/** Key versions 0 and 1 are offset commits; version 2 is group metadata. */
export function isOffsetKey(key: Bytes): boolean {
  return key.charCodeAt(0) === 0 && key.charCodeAt(1) < 2;
}

interface ReplayedOffsets {
  /** Maps each offset key to the log offset of its latest committed record, or -1 after a tombstone. */
  readonly latest: ReadonlyMap<Bytes, number>;
  /** The log offset of each open transaction's last commit for each key. */
  readonly pending: readonly number[];
}

/**
 * A transaction's commit takes effect at its marker, so it outlives a tombstone that precedes the marker. The
 * cleaner still removes it in favor of that tombstone, and the shadow log keeps it.
 */
function replayOffsets(
  batches: readonly RecordBatch[],
  { emptied }: ReplicaShadow,
): ReplayedOffsets {
  const latest = new Map<Bytes, number>();
  const open = new Map<number, [Bytes, number][]>();
  for (const batch of batches) {
    const { producerId } = batch;
    const pending = open.get(producerId) ?? [];
    if (batch.isControl) {
      open.delete(producerId);
      if (!commits(batch)) continue;
      for (const [key, offset] of pending) latest.set(key, Math.max(offset, latest.get(key) ?? -1));
      continue;
    }
    if (batch.isTransactional) open.set(producerId, pending);
    for (const [i, record] of batch.records.entries()) {
      const key = record?.key ?? null;
      if (key === null || !isOffsetKey(key)) continue;
      const offset = batch.baseOffset + i;
      if (!batch.isTransactional) latest.set(key, record.value === null ? -1 : offset);
      else if (!emptied.isRecordRemoved(batch, i)) pending.push([key, offset]);
    }
  }
  return {
    latest,
    pending: [...open.values()].flatMap((commits) => [...new Map(commits).values()]),
  };
}
