/**
 * One replica's log over the whole trial, as arrays sorted by time.
 *
 * Each appended entry points to its predecessor, so the last entry identifies the log at any time.
 * A truncation moves back along that chain, and the removed entries remain available for earlier
 * times.
 */

import { firstNot } from "../../../util/binary-search.ts";
import { LogChange } from "../recording/format.ts";

/** The recording's batches, decoded. */
export interface Batches {
  readonly partition: readonly number[];
  readonly baseOffset: Float64Array;
  readonly epoch: readonly number[];
  readonly count: readonly number[];
}

/** The start of a leader epoch, linked to the previous one. */
export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
  readonly before: EpochStart | null;
}

export interface LogEntry {
  readonly batch: number;
  readonly before: LogEntry | null;
  readonly epochs: EpochStart;
}

export class ReplicaLog {
  /** The node's ID. */
  readonly node: number;
  readonly partition: number;
  readonly at: number[] = [];
  readonly logStartOffset: number[] = [];
  readonly logEndOffset: number[] = [];
  readonly highWatermark: number[] = [];
  readonly last: (LogEntry | null)[] = [];
  /** Positions at which the log got shorter, through truncation or data loss. */
  readonly cuts: number[] = [];
  readonly #batches: Batches;

  constructor(node: number, partition: number, batches: Batches) {
    this.node = node;
    this.partition = partition;
    this.#batches = batches;
  }

  /** Appends the next change. */
  push(at: number, change: number, value: number): void {
    const n = this.at.length;
    let start = this.logStartOffset[n - 1] ?? 0;
    let end = n === 0 ? 0 : (this.logEndOffset[n - 1] as number);
    let high = n === 0 ? 0 : (this.highWatermark[n - 1] as number);
    let last = n === 0 ? null : (this.last[n - 1] as LogEntry | null);
    const { baseOffset, count, epoch } = this.#batches;
    if (change === LogChange.Append) {
      const base = baseOffset[value] as number;
      const own = epoch[value] as number;
      const epochs = last?.epochs ?? null;
      last = {
        batch: value,
        before: last,
        epochs:
          epochs !== null && epochs.epoch === own
            ? epochs
            : { epoch: own, startOffset: base, before: epochs },
      };
      end = base + (count[value] as number);
    } else if (change === LogChange.HighWatermark) {
      high = value;
    } else if (change === LogChange.Start) {
      start = value;
    } else if (change === LogChange.Delete) {
      [start, end, high, last] = [0, 0, 0, null];
    } else {
      if (value < end) this.cuts.push(n);
      while (last !== null && (baseOffset[last.batch] as number) >= value) last = last.before;
      end = value;
    }
    this.at.push(at);
    this.logStartOffset.push(start);
    this.logEndOffset.push(end);
    this.highWatermark.push(high);
    this.last.push(last);
  }

  /** Returns the position for a time, or -1 before the first change. */
  position(at: number): number {
    return lastAtOrBefore(this.at, at);
  }

  /** Returns the leader epoch cache at a position, oldest first. */
  epochsAt(position: number): { readonly epoch: number; readonly startOffset: number }[] {
    const epochs: { epoch: number; startOffset: number }[] = [];
    const last = this.last[position] ?? null;
    const start = this.logStartOffset[position] ?? 0;
    for (let at = last?.epochs ?? null; at !== null; at = at.before) {
      epochs.push({ epoch: at.epoch, startOffset: Math.max(start, at.startOffset) });
      if (at.startOffset <= start) break;
    }
    return epochs.reverse();
  }
}

/** Returns the index of the last element that is at most `value`, or -1. */
export function lastAtOrBefore(sorted: ArrayLike<number>, value: number): number {
  return firstNot(0, sorted.length, (i) => (sorted[i] as number) <= value) - 1;
}
