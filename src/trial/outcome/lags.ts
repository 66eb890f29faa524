/**
 * Tracks the largest consumer lag: acknowledged records that a consumer or group has not read. A
 * consumer counts from its first record, since it has no position before that.
 */
import type { Micros } from "../../sim/index.ts";

interface Partition {
  /** The offset after the last acknowledged record. */
  end: number;
  /** Next offset, by reader. */
  readonly positions: Map<number, number>;
}

export interface LargestLag {
  readonly records: number;
  readonly partition: number;
  readonly reader: number;
  readonly at: Micros;
}

export class Lags {
  readonly #partitions = new Map<number, Partition>();
  largest: LargestLag | null = null;

  acknowledged(partition: number, offset: number, at: Micros): void {
    if (offset < 0) return;
    const of = this.#of(partition);
    if (offset < of.end) return;
    of.end = offset + 1;
    for (const [reader, position] of of.positions) {
      this.#seen(of.end - position, { partition, reader, at });
    }
  }

  /** A new owner restarts at the committed offset, which increases the group's lag. */
  polled(reader: number, partition: number, offset: number, at: Micros): void {
    const of = this.#of(partition);
    if (of.positions.get(reader) !== offset) this.#seen(of.end - offset, { partition, reader, at });
    of.positions.set(reader, offset + 1);
  }

  #of(partition: number): Partition {
    let of = this.#partitions.get(partition);
    if (of === undefined) this.#partitions.set(partition, (of = { end: 0, positions: new Map() }));
    return of;
  }

  #seen(records: number, where: Omit<LargestLag, "records">): void {
    if (records > (this.largest?.records ?? 0)) this.largest = { records, ...where };
  }
}
