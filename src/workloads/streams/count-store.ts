/**
 * A counting task's state: the number of records per key and time window.
 *
 * Windows are tumbling and use event time. A window closes once the task sees a record past its end
 * plus the grace period. The store is in memory and is restored from the changelog when a task
 * moves. The stream time is not restored.
 */
import type { TimeWindow } from "../../model/clients/observations.ts";

/** Both values are in milliseconds. */
export interface Windows {
  readonly size: number;
  readonly grace: number;
}

export interface Counted {
  /** The record key in the changelog and the output, such as `k3@10000`. */
  readonly name: string;
  readonly window: TimeWindow;
  readonly number: number;
  readonly value: string;
  readonly before: string | null;
}

export class CountStore {
  readonly #windows: Windows;
  /** The last result sent for each key and window. */
  readonly #results = new Map<string, string>();
  /** The highest record timestamp seen, or -1 before the first. */
  streamTime = -1;

  constructor(windows: Windows) {
    this.#windows = windows;
  }

  /** The number of stored windows. */
  get size(): number {
    return this.#results.size;
  }

  windowOf(timestamp: number): TimeWindow {
    const { size } = this.#windows;
    const from = timestamp - (timestamp % size);
    return { from, to: from + size };
  }

  /** Counts a record, or returns null if it is too late. `origin` makes the result unique. */
  count(key: string, timestamp: number, origin: string): Counted | null {
    this.streamTime = Math.max(this.streamTime, timestamp);
    const window = this.windowOf(timestamp);
    if (window.to + this.#windows.grace <= this.streamTime) return null;
    const name = `${key}@${window.from}`;
    const before = this.#results.get(name) ?? null;
    const number = (before === null ? 0 : Number.parseInt(before, 10)) + 1;
    const value = `${number} (${origin})`;
    this.#results.set(name, value);
    return { name, window, number, value, before };
  }

  /** Applies a changelog record. Later records replace earlier ones. */
  restore(name: string, value: string): void {
    this.#results.set(name, value);
  }
}
