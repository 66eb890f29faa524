/** Step rules for how coordinators write and load their logs. */
import type { Bytes, RecordBatch } from "../../../protocol/records.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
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
      "A new coordinator reads its partition to the log end, and loads the latest committed offset of every key and the members of every consumer group in it.",
      "[GRP-60], [TXN-32]",
    ),
  },
  watch: watchCoordinatorLogs,
} satisfies Invariants;

function watchCoordinatorLogs({ observers, kafka, check }: CheckContext): void {
  const written = replicaRule(kafka, check("CoordinatorWritesReplicated"));
  const loaded = replicaRule(kafka, check("CoordinatorLoadsWholeLog"));
  observers.onStep("CoordinatorWriteCompleted", (step, _node, at) => {
    const { highWatermark } = replicaOf(kafka, step);
    const problem =
      step.offset < highWatermark
        ? null
        : `treats its write at offset ${step.offset} as replicated, but the high watermark is ${highWatermark}`;
    written(step, at, problem);
  });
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
  observers.onStep("OffsetsLoaded", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    if (readAt.get(replica) !== at) return;
    if (replica.shortenings.some(({ kind }) => kind === "hole")) {
      check("CoordinatorLoadsWholeLog").suspend("for a log with a hole");
      return;
    }
    const batches = replica.log.batches.filter(
      ({ baseOffset }) => baseOffset >= replica.logStartOffset,
    );
    const wrong = [...replayOffsets(batches)].find(
      ([key, offset]) => (step.offsets.get(key) ?? -1) !== offset,
    );
    const text = (offset = -1) => (offset < 0 ? "no commit" : `the commit at log offset ${offset}`);
    const problem =
      wrong === undefined
        ? membersProblem(batches, step.consumerMembers)
        : `loaded ${text(step.offsets.get(wrong[0]))} where its log has ${text(wrong[1])}`;
    loaded(step, at, problem);
  });
}

/** Key type 5 is the metadata of a consumer group's member. */
function membersProblem(batches: readonly RecordBatch[], loaded: number): string | null {
  const members = new Set<Bytes>();
  for (const record of batches.flatMap(({ records }) => records)) {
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

/** Maps each offset key to the log offset of its latest committed record, or -1 after a tombstone. */
function replayOffsets(batches: readonly RecordBatch[]): Map<Bytes, number> {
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
      if (batch.isTransactional) pending.push([key, batch.baseOffset + i]);
      else latest.set(key, record.value === null ? -1 : batch.baseOffset + i);
    }
  }
  return latest;
}
