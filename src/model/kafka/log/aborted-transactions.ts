/**
 * The index of a log's aborted transactions, which read_committed consumers use to skip their
 * records [TXN-41].
 *
 * Kafka keeps one index file per segment and rebuilds it during recovery. The model keeps one small
 * file per log, created at the first abort, and rebuilds the entries of the recovered segments.
 */

import type { AbortedRange } from "../../../protocol/messages/data.ts";
import { lastOffset, type RecordBatch } from "../../../protocol/records.ts";
import type { Disk } from "../../../sim/index.ts";

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** The offset of the marker. */
  readonly lastOffset: number;
  /** The last stable offset after this abort. No transaction that started earlier was still open. */
  readonly lastStableOffset: number;
}

const NONE: readonly never[] = Object.freeze([]);

/** The aborted transactions that overlap `records`, which were read from `fetchOffset` [TXN-41]. */
export function abortedAmong(
  aborted: AbortedTransactions,
  fetchOffset: number,
  records: readonly RecordBatch[],
): readonly AbortedRange[] {
  if (aborted.all.length === 0) return NONE;
  const end = lastOffset(records[records.length - 1] as RecordBatch) + 1;
  return aborted
    .between(fetchOffset, end)
    .map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
}

export class AbortedTransactions {
  readonly #disk: Disk;
  readonly #path: string;
  /** Sorted by marker offset. */
  #entries: readonly AbortedTransaction[];

  /** `directory` is the log's directory, with a trailing slash. */
  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#path = `${directory}aborted.txnindex`;
    const known = disk.exists(this.#path);
    const kept = known ? disk.cell<readonly AbortedTransaction[]>(this.#path).read() : null;
    this.#entries = kept ?? NONE;
  }

  get all(): readonly AbortedTransaction[] {
    return this.#entries;
  }

  /** Ignores a marker that is already indexed. Throws DiskError. */
  add(aborted: AbortedTransaction): void {
    const last = this.#entries[this.#entries.length - 1];
    if (last !== undefined && last.lastOffset >= aborted.lastOffset) return;
    this.#write([...this.#entries, aborted]);
  }

  /** The transactions with records or a marker in [from, to), sorted by first offset. */
  between(from: number, to: number): readonly AbortedTransaction[] {
    if (this.#entries.length === 0) return NONE;
    const found: AbortedTransaction[] = [];
    for (const entry of this.#entries) {
      if (entry.lastOffset < from) continue;
      if (entry.firstOffset < to) found.push(entry);
      // All later entries started after `to`.
      if (entry.lastStableOffset >= to) break;
    }
    return found.sort((a, b) => a.firstOffset - b.firstOffset);
  }

  /** Keeps the entries that match `which`. Throws DiskError. */
  keep(which: (aborted: AbortedTransaction) => boolean): void {
    if (this.#entries.length === 0) return;
    const kept = this.#entries.filter(which);
    if (kept.length < this.#entries.length) this.#write(kept);
  }

  /** Replaces all entries whose marker is at or after `offset`. Throws DiskError. */
  replaceFrom(offset: number, entries: readonly AbortedTransaction[]): void {
    this.keep(({ lastOffset: marker }) => marker < offset);
    if (entries.length > 0) this.#write([...this.#entries, ...entries]);
  }

  #write(entries: readonly AbortedTransaction[]): void {
    this.#entries = entries;
    this.#disk.cell<readonly AbortedTransaction[]>(this.#path).write(entries);
  }
}
