/**
 * Extra data that lets checks compare logs after retention or compaction: running hashes and the
 * batches that compaction removed. It travels with protocol values inside the simulation. Kafka has
 * none of it, and no decision in the model depends on it.
 */

import { chainExisting } from "../../protocol/existing-data.ts";
import type { Cleaned, RecordBatch } from "../../protocol/records.ts";
import { finish, mix, mixLong } from "../../sim/index.ts";

/** A batch as stored in logs and reported in observations. */
export interface TracedBatch extends RecordBatch {
  readonly cleaned: TracedCleaning | null;
}
/** What the log cleaner did to a batch. */
export interface TracedCleaning extends Cleaned {
  /** The whole batches that compaction removed just before this one. */
  readonly removedBefore: readonly RecordBatch[];
}

/** A ListOffsets result for a follower, with the running hash of the leader's log below it. */
export interface TracedOffset {
  readonly prefixHash?: number;
}

/** Safe because every cleaned batch is created with its trace. */
export function traced(batch: RecordBatch): TracedBatch {
  return batch as TracedBatch;
}

/** Attaches the batches that compaction removed just before this one. It may list them already. */
export function behindRemoved(batch: TracedBatch, removed: readonly RecordBatch[]): TracedBatch {
  if (batch.existing !== undefined) return batch;
  // A batch that was decoded from a file has no trace yet.
  const cleaned: Partial<TracedCleaning> | null = batch.cleaned;
  const offsets = new Set(removed.map(({ baseOffset }) => baseOffset));
  const others = cleaned?.removedBefore?.filter(({ baseOffset }) => !offsets.has(baseOffset)) ?? [];
  const removedBefore = [...removed, ...others];
  const kept = cleaned?.kept ?? batch.records.map((_, position) => position);
  const deleteHorizonMs = cleaned?.deleteHorizonMs ?? -1;
  return { ...batch, cleaned: { kept, deleteHorizonMs, removedBefore } };
}

/**
 * Extends the running hash of a log that ended at `logEndOffset` with any removed batches since
 * then, and then with this batch.
 */
export function chainHash(prefix: number, batch: TracedBatch, logEndOffset: number): number {
  let hash = prefix;
  if (batch.cleaned !== null) {
    for (const removed of batch.cleaned.removedBefore) {
      if (removed.baseOffset >= logEndOffset) hash = chain(hash, removed);
    }
  }
  return chain(hash, batch);
}

/** Extends the running hash over batches that compaction removed. */
export function chainRemoved(prefix: number, removed: readonly RecordBatch[]): number {
  let hash = prefix;
  for (const batch of removed) hash = chain(hash, batch);
  return hash;
}

function chain(prefix: number, batch: RecordBatch): number {
  if (batch.existing !== undefined)
    return chainExisting(prefix, batch.baseOffset, batch.baseOffset + batch.lastOffsetDelta + 1);
  return finish(mix(mix(mixLong(prefix, batch.baseOffset), batch.partitionLeaderEpoch), batch.crc));
}
