/**
 * Archives ("folds") the batches that every replica has deleted, to save memory in long trials.
 *
 * This happens only where all logs agree with the committed log, so that they can share one
 * archive, and only in large chunks, so short trials never do it. A log that is truncated into the
 * archived range is restored first, so no check's result changes.
 */
import { BatchArchive } from "./batch-archive.ts";
import type { PartitionShadow } from "./partition-shadow.ts";

/** The minimum number of batches to archive at once. */
export const FOLDED_AT_ONCE = 1024;

/** Archives the batches below all replicas' log starts, if there are enough. */
export function foldDeleted(partition: PartitionShadow): void {
  const { committed, replicas, deletedBelow } = partition;
  const { log } = committed;
  if (log.batches.length <= FOLDED_AT_ONCE) return;
  // The archive cannot look into a range of existing data.
  if (log.batches[0]?.existing !== undefined) return;
  let below = Math.min(deletedBelow, committed.highWatermark);
  for (const replica of replicas) {
    if (replica === undefined || replica.log.end === 0) continue;
    below = Math.min(below, replica.logStartOffset);
  }
  // Stop at a batch boundary and keep at least one batch.
  const count = Math.min(log.indexOf(below), log.batches.length - 1);
  if (count < FOLDED_AT_ONCE) return;
  const to = (log.batches[count] as { readonly baseOffset: number }).baseOffset;
  for (const replica of replicas) {
    if (replica === undefined || replica.log.end === 0) continue;
    if (!replica.log.prefixKnown || replica.log.hashAt(to) !== log.hashAt(to)) return;
    if (replica.log.start > to || replica.log.end <= to) return;
  }
  committed.archive ??= new BatchArchive();
  const { archive } = committed;
  committed.fold(count);
  for (const replica of replicas) {
    if (replica === undefined || replica.log.end === 0) continue;
    replica.log.fold(to, archive);
    replica.sequences.fold(to);
  }
  partition.batchHashes.fold(to);
  partition.foldedBelow = to;
}
