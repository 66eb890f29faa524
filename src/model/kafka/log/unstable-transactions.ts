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

  /**
   * Ends a transaction whose marker is in the log but not yet replicated. It keeps holding back
   * `firstOffset` until the high watermark has passed the marker:
   *
   * 1. A transaction's record is at offset 5, and the high watermark is 6. Broker 1 appends the
   *    marker at 6.
   * 2. If the transaction were stable now, the last stable offset would be 6, and read_committed
   *    consumers would move past offset 5.
   * 3. Broker 1 dies. Broker 2 is elected without the marker, so the transaction is open again, and
   *    the last stable offset is 5.
   *
   * Waiting prevents consumers from acting on a marker that an election can remove (variant
   * `markers-count-before-replication`). Producer snapshots omit these transactions, so a restart
   * can release one early (story `106-end-forgotten`).
   */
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
