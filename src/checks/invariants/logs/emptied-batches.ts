/**
 * Tracks the batches of a replica's log that compaction has emptied [LOG-51].
 *
 * The shadow log keeps them although they are gone from disk. This matters only if all later
 * batches are truncated [REP-87]. The log then ends at the truncation offset until the broker
 * restarts, and at its last remaining batch afterwards (known weakness) [LOG-30].
 */
import type { LogCleaned } from "../../../model/kafka/observations.ts";
import type { TracedBatch } from "../../../model/protocol/traced.ts";
import { isRemoved, type RecordBatch } from "../../../protocol/records.ts";

export class EmptiedBatches {
  /** Their base offsets. */
  readonly #offsets = new Set<number>();
  /** The base offsets of those of which not even the header is left. */
  readonly #removed = new Set<number>();
  /** By base offset: the positions of the records that are gone from a batch that still has others. */
  readonly #thinned = new Map<number, readonly number[]>();
  /** True once compaction has changed any batch, even if it has not emptied it. */
  wasCompacted = false;

  cleaned(removed: LogCleaned["removed"]): void {
    this.wasCompacted = true;
    for (const { batch, positions, whole } of removed) {
      if (whole) this.#removed.add(batch.baseOffset);
      const had = batch.cleaned?.kept.length ?? batch.records.length;
      if (positions.length === had) this.#offsets.add(batch.baseOffset);
      else this.#thinned.set(batch.baseOffset, [...removedFrom(batch), ...positions]);
    }
  }

  /** Batches copied from another replica carry the effects of that replica's compaction. */
  appended(batch: TracedBatch): void {
    const { baseOffset, cleaned } = batch;
    if (this.#thinned.size > 0) this.#thinned.delete(baseOffset);
    if (this.#offsets.size > 0) this.#offsets.delete(baseOffset);
    if (this.#removed.size > 0) this.#removed.delete(baseOffset);
    if (cleaned === null) return;
    this.wasCompacted = true;
    for (const removed of cleaned.removedBefore) {
      this.#offsets.add(removed.baseOffset);
      this.#removed.add(removed.baseOffset);
    }
    if (cleaned.kept.length === 0) this.#offsets.add(baseOffset);
    else this.#thinned.set(baseOffset, removedFrom(batch));
  }

  isRemoved({ baseOffset }: RecordBatch): boolean {
    return this.#removed.has(baseOffset);
  }

  has({ baseOffset }: RecordBatch): boolean {
    return this.#offsets.has(baseOffset);
  }

  /** True if compaction has removed the record at this position of the batch. */
  isRecordRemoved(batch: RecordBatch, position: number): boolean {
    return this.has(batch) || this.#thinned.get(batch.baseOffset)?.includes(position) === true;
  }
}

function removedFrom(batch: RecordBatch): number[] {
  return [...batch.records.keys()].filter((position) => isRemoved(batch, position));
}
