/**
 * The transactions that hold back a log's last stable offset: open ones, and ended ones whose
 * marker is not below the high watermark [TXN-40].
 */

interface EndedTransaction {
  readonly firstOffset: number;
  /** The offset of the marker. */
  readonly lastOffset: number;
}

const NONE: readonly never[] = Object.freeze([]);

export class UnstableTransactions {
  /** First offsets by producer. */
  readonly #open = new Map<number, number>();
  #ended: readonly EndedTransaction[] = [];
  /** The first offset of the earliest unstable transaction; infinite if there is none. */
  firstOffset: number = Number.POSITIVE_INFINITY;

  /** Producers with the first offsets of their transactions. */
  get open(): readonly (readonly [number, number])[] {
    return this.#open.size === 0 ? NONE : [...this.#open];
  }

  /** The first offset of the earliest open transaction; infinite if there is none. */
  get firstOpen(): number {
    return Math.min(Number.POSITIVE_INFINITY, ...this.#open.values());
  }

  /** First offset of the producer's open transaction; -1 without one. */
  startOf(producerId: number): number {
    return this.#open.size === 0 ? -1 : (this.#open.get(producerId) ?? -1);
  }

  begin(producerId: number, firstOffset: number): void {
    this.#open.set(producerId, firstOffset);
    if (firstOffset < this.firstOffset) this.firstOffset = firstOffset;
  }

  /** The marker is in the log but not yet replicated. */
  end(producerId: number, ended: EndedTransaction): void {
    this.#open.delete(producerId);
    this.#ended = [...this.#ended, ended];
  }

  /** The last stable offset that remains once the marker at `offset` is replicated. */
  stableAfter(offset: number): number {
    let first = offset + 1;
    for (const start of this.#open.values()) if (start < first) first = start;
    return first;
  }

  highWatermarkMoved(highWatermark: number): void {
    if (this.#ended.length === 0) return;
    const unstable = this.#ended.filter(({ lastOffset }) => lastOffset >= highWatermark);
    if (unstable.length === this.#ended.length) return;
    this.#ended = unstable;
    this.#findFirst();
  }

  #findFirst(): void {
    let first = Number.POSITIVE_INFINITY;
    for (const start of this.#open.values()) if (start < first) first = start;
    for (const { firstOffset } of this.#ended) if (firstOffset < first) first = firstOffset;
    this.firstOffset = first;
  }

  /** Replaces all state with these open transactions. */
  reset(open: Iterable<readonly [number, number]>): void {
    this.#open.clear();
    for (const [producerId, firstOffset] of open) this.#open.set(producerId, firstOffset);
    this.#ended = NONE;
    this.#findFirst();
  }
}
