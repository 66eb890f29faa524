/** The acknowledged records of one partition that one reader has neither read nor moved past. */
import { NO_VOLUME, type Volume } from "../../volume.ts";

/** The state of a record for one reader. */
const WAITING = 1;
const DONE = 2;

export class WaitingRecords {
  count = 0;
  /** The part of `count` that has a size. */
  volume: Volume = NO_VOLUME;
  readonly #sizes: ReadonlyMap<number, number>;
  /** Indexed by value ID. The partitions of one reader share it. */
  readonly #states: Uint8Array;
  readonly #offsets: Float64Array;
  /** Value IDs in offset order, from `#head` on. It may still list records that are done. */
  readonly #queue: number[] = [];
  #head = 0;

  /** All three are indexed by value ID. */
  constructor(states: Uint8Array, offsets: Float64Array, sizes: ReadonlyMap<number, number>) {
    this.#sizes = sizes;
    this.#states = states;
    this.#offsets = offsets;
  }

  /** A record that was read before its acknowledgment arrived never waits. */
  add(value: number): void {
    if (this.#states[value] !== 0) return;
    this.#states[value] = WAITING;
    this.#change(value, 1);
    const queue = this.#queue;
    const offset = this.#offsets[value] as number;
    let place = queue.length;
    while (place > this.#head && (this.#offsets[queue[place - 1] as number] as number) > offset) {
      queue[place] = queue[--place] as number;
    }
    queue[place] = value;
  }

  remove(value: number): void {
    if (this.#states[value] === WAITING) this.#change(value, -1);
    this.#states[value] = DONE;
  }

  #change(value: number, by: 1 | -1): void {
    this.count += by;
    const size = this.#sizes.size === 0 ? undefined : this.#sizes.get(value);
    if (size === undefined) return;
    this.volume = { records: this.volume.records + by, bytes: this.volume.bytes + by * size };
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
