/**
 * Tracks each idempotent producer's last batch in a log. It is a stack of changes, so that a
 * truncation undoes exactly what it removed.
 */

import type { RecordBatch } from "../../../protocol/records.ts";
import { listOf } from "../../../util/maps.ts";
import { endOf } from "./replica-log.ts";

/** The producer had no earlier state. */
const UNKNOWN = -1;

/** Stored in columns, because every append adds a row. */
export class SequenceStack {
  /** The row with each producer's current state. */
  readonly #newest = new Map<number, number>();
  /** One batch per row. */
  readonly #batches: RecordBatch[] = [];
  /** The row of the same producer's previous state, or UNKNOWN. */
  readonly #before: number[] = [];
  /** By producer, from a rebuild until its next batch. */
  readonly #fallbacks = new Map<number, (RecordBatch | null)[]>();

  /** The last batch of the producer in the log. */
  last(producerId: number): RecordBatch | undefined {
    const row = this.#newest.get(producerId);
    return row === undefined ? undefined : this.#batches[row];
  }

  /** The earlier batches that the broker may take for the producer's last one. Null means no state. */
  fallbacks(producerId: number): readonly (RecordBatch | null)[] {
    return this.#fallbacks.get(producerId) ?? [];
  }

  /**
   * Follows a broker that rebuilds its producer state. It remembers a batch that is no longer on disk only
   * if a snapshot has it, and otherwise falls back to the one before [PID-11].
   */
  rebuild(isOnDisk: (batch: RecordBatch) => boolean): void {
    this.#fallbacks.clear();
    for (const [producerId, newest] of this.#newest) {
      let row = newest;
      while (row !== UNKNOWN && !isOnDisk(this.#batches[row] as RecordBatch)) {
        row = this.#before[row] as number;
        listOf(this.#fallbacks, producerId).push(this.#batches[row] ?? null);
      }
    }
  }

  push(batch: RecordBatch): void {
    if (this.#fallbacks.size > 0) this.#fallbacks.delete(batch.producerId);
    this.#addRow(batch);
  }

  #addRow(batch: RecordBatch): void {
    const { producerId } = batch;
    this.#before.push(this.#newest.get(producerId) ?? UNKNOWN);
    this.#newest.set(producerId, this.#batches.length);
    this.#batches.push(batch);
  }

  /** Forgets the producers whose last batch ends in (from, start]. */
  forgetBelow(start: number, from = 0): void {
    if (start === 0) return;
    for (const [producerId, row] of this.#newest) {
      const end = endOf(this.#batches[row] as RecordBatch);
      if (from < end && end <= start) this.#newest.delete(producerId);
    }
  }

  /** Drops the rows below `to`, except each producer's last one. */
  fold(to: number): void {
    const batches = this.#batches.slice();
    const lastBelow = new Map<number, number>();
    for (const [row, batch] of batches.entries()) {
      if (endOf(batch) <= to) lastBelow.set(batch.producerId, row);
    }
    const known = new Map(this.#newest);
    this.#batches.length = 0;
    this.#before.length = 0;
    this.#newest.clear();
    for (const [row, batch] of batches.entries()) {
      const kept = endOf(batch) > to || lastBelow.get(batch.producerId) === row;
      if (kept) this.#addRow(batch);
    }
    // Producers that were forgotten stay forgotten.
    for (const producerId of this.#newest.keys()) {
      if (!known.has(producerId)) this.#newest.delete(producerId);
    }
  }

  truncate(to: number): void {
    const batches = this.#batches;
    while (batches.length > 0 && endOf(batches[batches.length - 1] as RecordBatch) > to) {
      const { producerId } = batches.pop() as RecordBatch;
      const before = this.#before.pop() as number;
      if (before === UNKNOWN) this.#newest.delete(producerId);
      else this.#newest.set(producerId, before);
    }
  }
}
