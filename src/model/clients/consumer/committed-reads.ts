/** Filters the aborted transactions that the leader listed out of one read_committed fetch [TXN-42]. */
import type { AbortedRange } from "../../../protocol/messages/data.ts";
import { lastOffset, type RecordBatch } from "../../../protocol/records.ts";
import { readMarker } from "../../protocol/transaction-marker.ts";
import { CONSUMER, type ConsumerDecisions } from "./decisions.ts";

export class CommittedReads {
  /** By first offset. */
  readonly #aborted: readonly AbortedRange[];
  #next = 0;
  /** The producers that are inside an aborted transaction at the current offset. */
  readonly #producers = new Set<number>();
  readonly #decisions: ConsumerDecisions;

  constructor(aborted: readonly AbortedRange[], decisions: ConsumerDecisions = CONSUMER) {
    this.#aborted = aborted;
    this.#decisions = decisions;
  }

  /** Call this for each batch in order. Repeated calls are safe. */
  skips(batch: RecordBatch): boolean {
    const aborted = this.#aborted;
    const end = lastOffset(batch);
    while (this.#next < aborted.length) {
      const { producerId, firstOffset } = aborted[this.#next] as AbortedRange;
      if (firstOffset > end) break;
      this.#producers.add(producerId);
      this.#next++;
    }
    if (batch.isControl) {
      const ends = readMarker(batch)?.committed === false && this.#decisions.endsAtMarker();
      if (ends) this.#producers.delete(batch.producerId);
      return true;
    }
    return batch.isTransactional && this.#producers.has(batch.producerId);
  }
}
