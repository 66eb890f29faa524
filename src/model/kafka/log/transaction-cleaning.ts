/**
 * Decides which transactional batches a cleaning may discard: aborted records immediately, and
 * markers once their transaction has no records left [LOG-53]. One instance visits the whole log in
 * order, because a transaction may span segment groups.
 */
import { lastOffset, type RecordBatch } from "../../../protocol/records.ts";
import { readMarker } from "../../protocol/transaction-marker.ts";
import type { AbortedTransaction } from "./aborted-transactions.ts";
import type { LogDecisions } from "./decisions.ts";

export class TransactionCleaning {
  /** Sorted by first offset. */
  readonly #aborted: readonly AbortedTransaction[];
  #next = 0;
  /** Ongoing aborted transactions by producer, and whether any of their batches was seen. */
  readonly #ongoingAborted = new Map<number, boolean>();
  /** Producers with a batch in an ongoing committed transaction. */
  readonly #ongoingCommitted = new Set<number>();
  /** Offsets of abort markers with no remaining records. Their index entries can be dropped. */
  readonly emptied = new Set<number>();
  readonly #decisions: LogDecisions;

  constructor(aborted: readonly AbortedTransaction[], decisions: LogDecisions) {
    this.#decisions = decisions;
    this.#aborted = [...aborted].sort((a, b) => a.firstOffset - b.firstOffset);
  }

  discards(batch: RecordBatch): boolean {
    if (!batch.isTransactional) return false;
    const { producerId } = batch;
    const end = lastOffset(batch);
    let next = this.#aborted[this.#next];
    while (next !== undefined && next.firstOffset <= end) {
      this.#ongoingAborted.set(next.producerId, false);
      next = this.#aborted[++this.#next];
    }
    if (batch.isControl) return this.#discardsMarker(batch);
    if (!this.#ongoingAborted.has(producerId)) {
      this.#ongoingCommitted.add(producerId);
      return false;
    }
    this.#ongoingAborted.set(producerId, true);
    return true;
  }

  #discardsMarker(batch: RecordBatch): boolean {
    const { producerId, baseOffset } = batch;
    const marker = readMarker(batch);
    // Emptied by an earlier cleaning.
    if (marker === null) return true;
    if (marker.committed) {
      return this.#decisions.discardsMarker(this.#ongoingCommitted.delete(producerId));
    }
    const hasRecords = this.#ongoingAborted.get(producerId) === true;
    this.#ongoingAborted.delete(producerId);
    if (!hasRecords) this.emptied.add(baseOffset);
    return this.#decisions.discardsMarker(hasRecords);
  }
}
