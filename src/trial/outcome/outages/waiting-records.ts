/** The acknowledged records of one partition that one reader has neither read nor moved past. */

/** The state of a record for one reader. */
const WAITING = 1;
const DONE = 2;

export class WaitingRecords {
  count = 0;
  /** Indexed by value ID. The partitions of one reader share it. */
  readonly #states: Uint8Array;
  readonly #offsets: Float64Array;
  /** Value IDs in offset order, from `#head` on. It may still list records that are done. */
  readonly #queue: number[] = [];
  #head = 0;

  /** Both arrays are indexed by value ID. */
  constructor(states: Uint8Array, offsets: Float64Array) {
    this.#states = states;
    this.#offsets = offsets;
  }

  /** A record that was read before its acknowledgment arrived never waits. */
  add(value: number): void {
    if (this.#states[value] !== 0) return;
    this.#states[value] = WAITING;
    this.count++;
    const queue = this.#queue;
    const offset = this.#offsets[value] as number;
    let place = queue.length;
    while (place > this.#head && (this.#offsets[queue[place - 1] as number] as number) > offset) {
      queue[place] = queue[--place] as number;
    }
    queue[place] = value;
  }

  remove(value: number): void {
    if (this.#states[value] === WAITING) this.count--;
    this.#states[value] = DONE;
  }

  removeBelow(offset: number): void {
    const queue = this.#queue;
    for (; this.#head < queue.length; this.#head++) {
      const value = queue[this.#head] as number;
      if ((this.#offsets[value] as number) >= offset) return;
      this.remove(value);
    }
  }
}
