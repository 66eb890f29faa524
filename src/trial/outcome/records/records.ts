/** Works out what happened to each record of a history. Records are identified by value, not by offset. */

import type { HistoryTable } from "../../../observe/history/table.ts";
import type { Micros } from "../../../sim/index.ts";
import { type Volume, volumeOf } from "../../volume.ts";
import type { PartitionOutcome } from "../outcome.ts";
import type { Deletions } from "./deletions.ts";
import type { SurvivingCopies } from "./surviving-copies.ts";

/** What became of a record. A record that no client saw in a log is `Unseen`. */
export const State = {
  Unseen: 0,
  Stored: 1,
  Deleted: 2,
  Compacted: 3,
  Unreadable: 4,
  Lost: 5,
} as const;

const Mark = { Twice: 1, Late: 2, Skipped: 4 } as const;
const UNKNOWN = -1;

export interface FinalLogs {
  readonly deletions: Deletions;
  /** True if the final reader reached the end of the partition. */
  readWhole(key: string): boolean;
  /** Null unless nodes are lost. Without that, a broker may yet return with a record. */
  readonly survivors?: SurvivingCopies | null;
  /** The partitions of deleted topics. */
  readonly gone: ReadonlySet<number>;
}

type Counts = { -readonly [K in keyof PartitionOutcome]: PartitionOutcome[K] };

/** All arrays are indexed by the history's value ID, and hold -1 where nothing is known. */
export class RecordOutcomes {
  readonly #ops: HistoryTable;
  /** The row of the send in the history, which orders the sends. */
  readonly sendRow: Int32Array;
  readonly sentAt: Float64Array;
  /** When the send ended, in whichever way. */
  readonly endedAt: Float64Array;
  /** The position of the acknowledgment in the history. */
  readonly acknowledgment: Int32Array;
  /** Identifies the producer that sent it. A client has a new one after a crash. */
  readonly producer: Int32Array;
  /** Its first offset in the final log, or else the lowest one at which a client saw it. */
  readonly offset: Float64Array;
  readonly state: Uint8Array;
  /** Each record that is stored after a later one of its producer, with that record. */
  readonly overtaken = new Map<number, number>();
  /** The records that came after a later one with the same key. */
  readonly lateForKey = new Set<number>();
  /** Each record that clients saw at several offsets, with the highest one. */
  readonly lastCopies = new Map<number, number>();
  /** The size of each record that a producer with a `throughput` sent. */
  readonly sizes = new Map<number, number>();
  readonly #marks: Uint8Array;
  /** The lowest offset at which a client saw it. */
  readonly #lowest: Float64Array;
  /** The first offset of each final log. */
  readonly #logStarts = new Map<number, number>();
  #byPartition: readonly (readonly number[])[] | null = null;

  constructor(ops: HistoryTable) {
    const { length } = ops.values;
    this.#ops = ops;
    this.sendRow = new Int32Array(length).fill(UNKNOWN);
    this.acknowledgment = this.sendRow.slice();
    this.producer = this.sendRow.slice();
    this.sentAt = new Float64Array(length).fill(UNKNOWN);
    this.endedAt = this.sentAt.slice();
    this.offset = this.sentAt.slice();
    this.#lowest = this.sentAt.slice();
    this.state = new Uint8Array(length);
    this.#marks = new Uint8Array(length);
  }

  sent(value: number, row: number, producer: number, at: Micros): void {
    this.sendRow[value] = row;
    this.producer[value] = producer;
    this.sentAt[value] = at;
  }

  /** Records that an acknowledgment or a poll showed the value at an offset, which may be -1. */
  seen(value: number, offset: number): void {
    if (offset < 0) return;
    const lowest = this.#lowest[value] as number;
    if (lowest >= 0 && lowest !== offset) {
      this.#mark(value, Mark.Twice);
      this.lastCopies.set(value, Math.max(this.lastCopies.get(value) ?? lowest, offset));
    }
    if (lowest < 0 || offset < lowest) this.#lowest[value] = offset;
  }

  /** Records that the final reader received the value. Call it in offset order. */
  stored(value: number, offset: number): void {
    this.seen(value, offset);
    const partition = this.#ops.values.keys[value] as number;
    if (!this.#logStarts.has(partition)) this.#logStarts.set(partition, offset);
    if (this.state[value] === State.Stored) return;
    this.state[value] = State.Stored;
    this.offset[value] = offset;
  }

  /** Decides the state of the records that are not in the final logs. Call it after the whole history. */
  classify({ deletions, readWhole, survivors, gone }: FinalLogs): void {
    const { keys, values } = this.#ops;
    for (let value = 0; value < this.state.length; value++) {
      const offset = this.#lowest[value] as number;
      if (this.state[value] === State.Stored) continue;
      if (offset < 0 && !this.isAcknowledged(value)) continue;
      this.offset[value] = offset;
      const partition = values.keys[value] as number;
      const key = keys[partition] as string;
      const removal = deletions.affects(key)
        ? deletions.removalOf({
            key,
            value: values.textOf(value),
            offset,
            sentAt: this.sentAt[value] as number,
          })
        : null;
      if (removal === "compacted") this.state[value] = State.Compacted;
      else if (removal === "deleted") this.state[value] = State.Deleted;
      else if (gone.has(partition)) {
        const wasWritten = offset >= 0 && this.isAcknowledged(value);
        const isLost =
          wasWritten &&
          deletions.wasLostBeforeTopic(key, values.textOf(value), this.endedAt[value] as number);
        this.state[value] = isLost ? State.Lost : State.Deleted;
      } else {
        const isLost =
          readWhole(key) || survivors?.holdersOf(key, values.textOf(value)).length === 0;
        this.state[value] = isLost ? State.Lost : State.Unreadable;
      }
    }
    for (const [partition] of keys.entries()) this.#findReordered(partition, deletions);
  }

  volumeOf(values: readonly number[]): Volume | undefined {
    if (this.sizes.size === 0) return undefined;
    return volumeOf(values.map((value) => this.sizes.get(value) ?? 0));
  }

  isAcknowledged(value: number): boolean {
    return (this.acknowledgment[value] as number) >= 0;
  }

  /** True if the record was committed to the log that survived, even if it was deleted from it later. */
  wasKept(value: number): boolean {
    const state = this.state[value];
    if (state === State.Stored) return true;
    return (
      state !== State.Lost && this.isAcknowledged(value) && (this.offset[value] as number) >= 0
    );
  }

  isDuplicated(value: number): boolean {
    return ((this.#marks[value] as number) & Mark.Twice) !== 0;
  }

  isOutOfOrder(value: number): boolean {
    return ((this.#marks[value] as number) & Mark.Late) !== 0;
  }

  isSkipped(value: number): boolean {
    return ((this.#marks[value] as number) & Mark.Skipped) !== 0;
  }

  outOfOrder(value: number): void {
    this.#mark(value, Mark.Late);
  }

  skipped(value: number): void {
    this.#mark(value, Mark.Skipped);
  }

  #mark(value: number, mark: number): void {
    this.#marks[value] = (this.#marks[value] as number) | mark;
  }

  /** Returns a partition's records in the order in which the history first mentions them. */
  valuesOf(partition: number): readonly number[] {
    if (this.#byPartition === null) {
      const lists: number[][] = this.#ops.keys.map(() => []);
      const { keys } = this.#ops.values;
      for (let value = 0; value < this.state.length; value++)
        lists[keys[value] as number]?.push(value);
      this.#byPartition = lists;
    }
    return this.#byPartition[partition] ?? [];
  }

  /** Marks the records whose first copy is behind a record that the same producer sent later. */
  #findReordered(partition: number, deletions: Deletions): void {
    const start = this.#logStarts.get(partition) ?? 0;
    const firstCopy = (value: number): number => {
      const lowest = this.#lowest[value] as number;
      return lowest < start ? lowest : (this.offset[value] as number);
    };
    const { keys, values } = this.#ops;
    const seen = this.#overtakenIn(partition, firstCopy);
    // A deletion can remove a first copy that no client saw, and its offsets can be reused.
    const order = seen.length === 0 ? null : deletions.logOrder(keys[partition] as string);
    // If only a later copy is left, a new reader really gets the record late.
    const ifStored = (value: number): number | undefined =>
      this.state[value] === State.Stored ? firstCopy(value) : undefined;
    const asWritten = (value: number): number | undefined => order?.get(values.textOf(value));
    const ranks = order === null ? [firstCopy] : [asWritten, ifStored];
    const found =
      order === null ? seen : ranks.flatMap((rankOf) => this.#overtakenIn(partition, rankOf));
    for (const [value, by] of found) {
      this.outOfOrder(value);
      this.overtaken.set(value, by);
    }
    for (const rankOf of found.length === 0 ? [] : ranks)
      for (const [value] of this.#overtakenIn(partition, rankOf, true)) this.lateForKey.add(value);
  }

  /** Returns each overtaken record with the one that overtook it. Records without a rank are left out. */
  #overtakenIn(
    partition: number,
    rankOf: (value: number) => number | undefined,
    isPerKey = false,
  ): [number, number][] {
    const found: [number, number][] = [];
    /** For each producer, or each of its keys, the later send with the lowest offset. */
    const later = new Map<number | string, number>();
    const { sendRow } = this;
    const values = this.valuesOf(partition).toSorted(
      (a, b) => (sendRow[a] as number) - (sendRow[b] as number),
    );
    for (let i = values.length - 1; i >= 0; i--) {
      const value = values[i] as number;
      const producer = this.producer[value] as number;
      const state = this.state[value];
      // In a partition that was not read back, or was deleted, any record may have been replaced.
      const isCertain =
        state === State.Stored || (this.#logStarts.has(partition) && state !== State.Unreadable);
      const rank = rankOf(value);
      if (rank === undefined || producer < 0 || !isCertain || !this.wasKept(value)) continue;
      const key = this.#ops.recordKeys[value];
      if (isPerKey && key === undefined) continue;
      const stream = isPerKey ? `${producer} ${key}` : producer;
      const first = later.get(stream) ?? value;
      if (rank <= (rankOf(first) as number)) later.set(stream, value);
      else found.push([value, first]);
    }
    return found;
  }

  /** The number of lost records that were sent with acks=0. */
  get lostUnconfirmed(): number {
    return this.where((value) => this.state[value] === State.Lost && this.isUnconfirmed(value))
      .length;
  }

  /** True if its send succeeded with acks=0. */
  isUnconfirmed(value: number): boolean {
    return (
      this.isAcknowledged(value) && this.#ops.acksAt(this.acknowledgment[value] as number) === 0
    );
  }

  /** The number of acknowledged records that were removed on purpose. */
  get deleted(): number {
    const isRemoved = (value: number): boolean =>
      this.state[value] === State.Deleted || this.state[value] === State.Compacted;
    return this.where((value) => isRemoved(value) && this.isAcknowledged(value)).length;
  }

  where(test: (value: number) => boolean): number[] {
    const values: number[] = [];
    for (let value = 0; value < this.state.length; value++) if (test(value)) values.push(value);
    return values;
  }

  /** Returns the acknowledged records that no final read reached. */
  unreadable(): number[] {
    return this.where(
      (value) => this.state[value] === State.Unreadable && this.isAcknowledged(value),
    );
  }

  /** Returns the totals of the partitions in which anything was damaged. */
  partitions(): PartitionOutcome[] {
    const all = new Map<number, Counts>();
    for (let value = 0; value < this.state.length; value++) {
      const marks = this.#marks[value] as number;
      const state = this.isAcknowledged(value) ? this.state[value] : State.Unseen;
      if (marks === 0 && state !== State.Lost && state !== State.Unreadable) continue;
      const key = this.#ops.values.keys[value] as number;
      const counts = all.get(key) ?? { partition: this.#ops.keys[key] as string, ...NOTHING };
      all.set(key, counts);
      if ((marks & Mark.Twice) !== 0) counts.duplicated++;
      if ((marks & Mark.Late) !== 0) counts.outOfOrder++;
      if ((marks & Mark.Skipped) !== 0) counts.skipped++;
      if (state === State.Unreadable) counts.unreadable++;
      if (state !== State.Lost) continue;
      counts.lost++;
      counts.lostSpan = widened(counts.lostSpan, this.endedAt[value] as number);
      const offset = this.offset[value] as number;
      if (offset >= 0) counts.lostOffsets = widened(counts.lostOffsets, offset);
    }
    return [...all.values()];
  }
}

const NOTHING = {
  lost: 0,
  lostOffsets: null,
  lostSpan: null,
  unreadable: 0,
  duplicated: 0,
  outOfOrder: 0,
  skipped: 0,
} as const;

export function widened(range: readonly [number, number] | null, point: number): [number, number] {
  const [low, high] = range ?? [point, point];
  return [Math.min(low, point), Math.max(high, point)];
}
