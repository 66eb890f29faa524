/**
 * The untimed replication state of one partition: bounded logs, each replica's view, the quorum's
 * (ZooKeeper's) state, and every LeaderAndIsr request ever sent.
 *
 * The abstraction is that of Kafka's TLA+ modules (FiniteReplicatedLog and KafkaReplication in
 * hachikuji/kafka-specification). Requests are never consumed, which models their loss, duplication
 * and reordering. A state is a flat vector of small integers, packed into 32-bit words for storage.
 */

export interface Sizes {
  readonly replicas: number;
  /** Maximum records per log. */
  readonly logSize: number;
  /** Maximum records ever written. */
  readonly maxRecords: number;
  /** Leader epochs range from 0 to this value. */
  readonly maxLeaderEpoch: number;
}

export const NO_NODE = -1;
export const NO_EPOCH = -1;
/** The value of a log slot beyond the log end. */
const NO_RECORD = 0;

/** The position and bit width of each field in the cell vector. */
export class Layout {
  readonly sizes: Sizes;
  /** Cells per replica: its records, then log end, high watermark, epoch, leader and ISR. */
  readonly stride: number;
  /** First shared cell. These hold the quorum epoch, leader, ISR, next record and next epoch. */
  readonly shared: number;
  /** First request cell. These hold the leader and ISR for each epoch. */
  readonly requests: number;
  readonly cellCount: number;
  /** Bits per cell, or 0 for a cell that is derived from others. */
  readonly widths: Uint8Array;
  readonly wordCount: number;
  /** All permutations of the replicas, starting with the identity. Each maps old index to new. */
  readonly orders: readonly (readonly number[])[];
  /** For each permutation, the image of each replica set. */
  readonly setImages: readonly Uint8Array[];

  constructor(sizes: Sizes) {
    const { replicas, logSize, maxRecords, maxLeaderEpoch } = sizes;
    const epochs = maxLeaderEpoch + 1;
    this.sizes = sizes;
    this.stride = logSize + 5;
    this.shared = replicas * this.stride;
    this.requests = this.shared + 5;
    this.cellCount = this.requests + 2 * epochs;
    this.widths = new Uint8Array(this.cellCount);
    const record = bitsFor(maxRecords * epochs);
    const offset = bitsFor(logSize);
    const epoch = bitsFor(epochs);
    const replica = bitsFor(replicas);
    for (let r = 0; r < replicas; r++) {
      const first = r * this.stride;
      this.widths.fill(record, first, first + logSize);
      this.widths.set([0, offset, epoch, replica, replicas], first + logSize);
    }
    this.widths.set([epoch, replica, replicas, bitsFor(maxRecords), bitsFor(epochs)], this.shared);
    for (let e = 0; e < epochs; e++) {
      this.widths.set([replica, replicas], this.requests + 2 * e);
    }
    this.wordCount = Math.ceil(this.widths.reduce((sum, width) => sum + width, 0) / 32);
    this.orders = ordersOf(replicas);
    this.setImages = this.orders.map((order) => imagesOf(order));
  }
}

/** Bits needed for the values 0 to `largest`. */
function bitsFor(largest: number): number {
  let bits = 0;
  while (1 << bits <= largest) bits++;
  return bits;
}

function ordersOf(count: number): number[][] {
  if (count === 0) return [[]];
  const orders: number[][] = [];
  for (const shorter of ordersOf(count - 1)) {
    for (let place = shorter.length; place >= 0; place--) {
      orders.push([...shorter.slice(0, place), count - 1, ...shorter.slice(place)]);
    }
  }
  return orders;
}

function imagesOf(order: readonly number[]): Uint8Array {
  return Uint8Array.from({ length: 1 << order.length }, (_, set) =>
    order.reduce((image, to, from) => image | (((set >> from) & 1) << to), 0),
  );
}

/** A mutable state. Replicas are numbered 0 to n-1, and replica sets are bit masks. */
export class State {
  readonly layout: Layout;
  readonly replicas: number;
  readonly logSize: number;
  readonly epochs: number;
  readonly #cells: Int8Array;
  readonly #stride: number;
  readonly #shared: number;

  /** Creates the initial state: no leader, all replicas in the ISR, and no requests sent. */
  constructor(layout: Layout) {
    this.layout = layout;
    const { replicas, logSize, maxLeaderEpoch } = layout.sizes;
    this.replicas = replicas;
    this.logSize = logSize;
    this.epochs = maxLeaderEpoch + 1;
    this.#cells = new Int8Array(layout.cellCount);
    this.#stride = layout.stride;
    this.#shared = layout.shared;
    this.setQuorum(NO_EPOCH, NO_NODE, (1 << replicas) - 1);
  }

  copyFrom(other: State): void {
    this.#cells.set(other.#cells);
  }

  // --- logs -----------------------------------------------------------------------------------------

  logEnd(replica: number): number {
    return this.#cells[replica * this.#stride + this.logSize] as number;
  }

  /** A record's identity. It is equal on two replicas only if they hold the same record. */
  record(replica: number, offset: number): number {
    return this.#cells[replica * this.#stride + offset] as number;
  }

  recordEpoch(replica: number, offset: number): number {
    return (this.record(replica, offset) - 1) % this.epochs;
  }

  append(replica: number, record: number): void {
    const end = replica * this.#stride + this.logSize;
    const offset = this.#cells[end] as number;
    this.#cells[replica * this.#stride + offset] = record;
    this.#cells[end] = offset + 1;
  }

  truncate(replica: number, offset: number): void {
    const first = replica * this.#stride;
    this.#cells.fill(NO_RECORD, first + offset, first + this.logSize);
    this.#cells[first + this.logSize] = offset;
  }

  /** Returns the next record for a leader in `epoch` to write, or 0 if none are left. */
  takeNextRecord(epoch: number): number {
    const id = this.#cells[this.#shared + 3] as number;
    this.#cells[this.#shared + 3] = id + 1;
    return 1 + id * this.epochs + epoch;
  }

  get allWritten(): boolean {
    return this.#cells[this.#shared + 3] === this.layout.sizes.maxRecords;
  }

  // --- replica state ----------------------------------------------------------------------------------

  highWatermark(replica: number): number {
    return this.#cells[replica * this.#stride + this.logSize + 1] as number;
  }

  setHighWatermark(replica: number, offset: number): void {
    this.#cells[replica * this.#stride + this.logSize + 1] = offset;
  }

  leaderEpoch(replica: number): number {
    return (this.#cells[replica * this.#stride + this.logSize + 2] as number) - 1;
  }

  leader(replica: number): number {
    return (this.#cells[replica * this.#stride + this.logSize + 3] as number) - 1;
  }

  isr(replica: number): number {
    return this.#cells[replica * this.#stride + this.logSize + 4] as number;
  }

  setBelief(replica: number, leaderEpoch: number, leader: number, isr: number): void {
    const first = replica * this.#stride + this.logSize;
    this.#cells[first + 2] = leaderEpoch + 1;
    this.#cells[first + 3] = leader + 1;
    this.#cells[first + 4] = isr;
  }

  setIsr(replica: number, isr: number): void {
    this.#cells[replica * this.#stride + this.logSize + 4] = isr;
  }

  presumesLeadership(replica: number): boolean {
    return this.leader(replica) === replica;
  }

  // --- quorum and requests ------------------------------------------------------------------------------

  get quorumEpoch(): number {
    return (this.#cells[this.#shared] as number) - 1;
  }

  get quorumLeader(): number {
    return (this.#cells[this.#shared + 1] as number) - 1;
  }

  get quorumIsr(): number {
    return this.#cells[this.#shared + 2] as number;
  }

  setQuorumIsr(isr: number): void {
    this.#cells[this.#shared + 2] = isr;
  }

  setQuorum(epoch: number, leader: number, isr: number): void {
    this.#cells[this.#shared] = epoch + 1;
    this.#cells[this.#shared + 1] = leader + 1;
    this.#cells[this.#shared + 2] = isr;
  }

  /** Requests have been sent for all lower epochs. */
  get nextEpoch(): number {
    return this.#cells[this.#shared + 4] as number;
  }

  requestLeader(epoch: number): number {
    return (this.#cells[this.layout.requests + 2 * epoch] as number) - 1;
  }

  requestIsr(epoch: number): number {
    return this.#cells[this.layout.requests + 2 * epoch + 1] as number;
  }

  /**
   * The controller's write: starts a new quorum epoch and sends its request. An epoch must be
   * available.
   */
  publish(leader: number, isr: number): void {
    const epoch = this.nextEpoch;
    this.setQuorum(epoch, leader, isr);
    this.#cells[this.layout.requests + 2 * epoch] = leader + 1;
    this.#cells[this.layout.requests + 2 * epoch + 1] = isr;
    this.#cells[this.#shared + 4] = epoch + 1;
  }

  // --- packing --------------------------------------------------------------------------------------

  /** Packs the state into `words`. */
  encode(words: Uint32Array): void {
    pack(this.#cells, this.layout.widths, words);
  }

  /**
   * Packs the smallest state that differs from this one only in replica names. `scratch` and
   * `candidate` are work buffers with the same layout.
   */
  encodeCanonical(words: Uint32Array, scratch: State, candidate: Uint32Array): void {
    this.encode(words);
    const { orders } = this.layout;
    for (let i = 1; i < orders.length; i++) {
      scratch.#rename(this, i);
      scratch.encode(candidate);
      if (isSmaller(candidate, words)) words.set(candidate);
    }
  }

  decode(words: Uint32Array, from: number): void {
    const { widths } = this.layout;
    const cells = this.#cells;
    let word = from;
    let used = 0;
    for (let i = 0; i < widths.length; i++) {
      const width = widths[i] as number;
      let value = (words[word] as number) >>> used;
      if (used + width > 32) value |= (words[word + 1] as number) << (32 - used);
      cells[i] = value & ((1 << width) - 1);
      used += width;
      if (used >= 32) {
        used -= 32;
        word++;
      }
    }
    for (let r = 0; r < this.replicas; r++) {
      let end = 0;
      while (end < this.logSize && this.record(r, end) !== NO_RECORD) end++;
      cells[r * this.#stride + this.logSize] = end;
    }
  }

  #rename(other: State, orderIndex: number): void {
    const order = this.layout.orders[orderIndex] as readonly number[];
    const images = this.layout.setImages[orderIndex] as Uint8Array;
    const from = other.#cells;
    const to = this.#cells;
    to.set(from);
    const nameOf = (cell: number) => (cell === 0 ? 0 : (order[cell - 1] as number) + 1);
    const copied = this.logSize + 3;
    for (let r = 0; r < this.replicas; r++) {
      const source = r * this.#stride;
      const target = (order[r] as number) * this.#stride;
      for (let i = 0; i < copied; i++) to[target + i] = from[source + i] as number;
      to[target + copied] = nameOf(from[source + copied] as number);
      to[target + copied + 1] = images[from[source + copied + 1] as number] as number;
    }
    const { requests, cellCount } = this.layout;
    to[this.#shared + 1] = nameOf(from[this.#shared + 1] as number);
    to[this.#shared + 2] = images[from[this.#shared + 2] as number] as number;
    for (let i = requests; i < cellCount; i += 2) {
      to[i] = nameOf(from[i] as number);
      to[i + 1] = images[from[i + 1] as number] as number;
    }
  }
}

function pack(cells: Int8Array, widths: Uint8Array, words: Uint32Array): void {
  let word = 0;
  let used = 0;
  let filling = 0;
  for (let i = 0; i < widths.length; i++) {
    const width = widths[i] as number;
    if (width === 0) continue;
    const value = cells[i] as number;
    filling |= value << used;
    used += width;
    if (used >= 32) {
      words[word++] = filling;
      used -= 32;
      // Carry over the bits that did not fit. A shift by 32 would be a no-op.
      filling = used === 0 ? 0 : value >>> (width - used);
    }
  }
  if (word < words.length) words[word] = filling;
}

function isSmaller(a: Uint32Array, b: Uint32Array): boolean {
  for (let i = 0; i < a.length; i++) {
    if (a[i] !== b[i]) return (a[i] as number) < (b[i] as number);
  }
  return false;
}
