/** Classifies each record in the history as stored, lost, duplicated, out of order or skipped. */
import type { HistoryTable } from "../../observe/history/table.ts";
import type { Micros } from "../../sim/index.ts";
import type { PartitionOutcome } from "./outcome.ts";

/** Identifies records that were deleted on purpose or could not be read. */
export interface Deletions {
  /** Offsets below this one were deleted by retention or by an operator. */
  deletedBelow(partition: string): number;
  /**
   * True if compaction removed the record. With offset -1, true if it removed any record of the
   * partition.
   */
  compacted(partition: string, offset: number): boolean;
  /** True if the final reader reached the end of the partition. */
  readWhole(partition: string): boolean;
}

const Mark = { Acknowledged: 1, Stored: 2, Twice: 4, Late: 8 } as const;
const UNKNOWN = -1;

/** A range of offsets that a consumer skipped. */
interface Gap {
  readonly from: number;
  readonly to: number;
}

type Count = "lost" | "unreadable" | "duplicated" | "outOfOrder" | "skipped";
type Counts = { -readonly [K in keyof PartitionOutcome]: PartitionOutcome[K] };

export class RecordOutcomes {
  readonly #ops: HistoryTable;
  /** Position of the send in the history. This and the following arrays are indexed by value. */
  readonly #sentAt: Int32Array;
  readonly #producers: Int32Array;
  readonly #marks: Uint8Array;
  readonly #offsets: Float64Array;
  readonly acknowledgedAt: Float64Array;
  /** The latest send that the final reader has seen, by partition and producer. */
  readonly #newest = new Map<number, Map<number, number>>();
  readonly #gaps = new Map<number, Gap[]>();
  readonly #partitions = new Map<number, Counts>();
  /** History position of the send of the first surviving record, by partition. */
  readonly #firstLeft = new Map<number, number>();
  /** Values by partition, built on first use. */
  #byPartition: readonly (readonly number[])[] | null = null;
  deleted = 0;

  constructor(ops: HistoryTable) {
    const { length } = ops.values;
    this.#ops = ops;
    this.#sentAt = new Int32Array(length).fill(UNKNOWN);
    this.#producers = new Int32Array(length).fill(UNKNOWN);
    this.#marks = new Uint8Array(length);
    this.#offsets = new Float64Array(length).fill(UNKNOWN);
    this.acknowledgedAt = new Float64Array(length).fill(UNKNOWN);
  }

  /** `producer` is the client's index, or -1 if unknown. */
  sent(value: number, position: number, producer: number): void {
    this.#sentAt[value] = position;
    this.#producers[value] = producer;
  }

  /** True if a send of this value has been recorded. */
  isKnown(value: number): boolean {
    return (this.#sentAt[value] as number) >= 0;
  }

  acknowledged(value: number, offset: number, at: Micros): void {
    this.#marks[value] = (this.#marks[value] as number) | Mark.Acknowledged;
    this.acknowledgedAt[value] = at;
    this.#stands(value, offset);
  }

  /** Records that one of the trial's consumers received the value. */
  polled(value: number, offset: number): void {
    this.#stands(value, offset);
  }

  #stands(value: number, offset: number): void {
    const known = this.#offsets[value] as number;
    if (offset < 0) return;
    if (known < 0) this.#offsets[value] = offset;
    else if (known !== offset) this.#marks[value] = (this.#marks[value] as number) | Mark.Twice;
  }

  /** Records that the final reader received the value. Call it in offset order. */
  left(value: number, offset: number): void {
    this.#stands(value, offset);
    const marks = this.#marks[value] as number;
    if ((marks & Mark.Stored) !== 0) return;
    this.#marks[value] = marks | Mark.Stored;
    const sentAt = this.#sentAt[value] as number;
    const producer = this.#producers[value] as number;
    if (sentAt < 0 || producer < 0) return;
    const key = this.#ops.values.keys[value] as number;
    if (!this.#firstLeft.has(key)) this.#firstLeft.set(key, sentAt);
    let newest = this.#newest.get(key);
    if (newest === undefined) this.#newest.set(key, (newest = new Map()));
    if (sentAt >= (newest.get(producer) ?? UNKNOWN)) newest.set(producer, sentAt);
    else this.#marks[value] = marks | Mark.Stored | Mark.Late;
  }

  /** Records that a consumer jumped from offset `from` to `to`. */
  passedOver(key: number, from: number, to: number): void {
    const gaps = this.#gaps.get(key);
    if (gaps === undefined) this.#gaps.set(key, [{ from, to }]);
    else gaps.push({ from, to });
  }

  /**
   * Returns the acknowledgment time of the first record that a consumer at `position` has not read,
   * or -1 if there is none. A consumer without a position is expected to read everything after
   * `since`.
   */
  firstUnread(partition: number, position: number, since: Micros): Micros {
    let first = Number.POSITIVE_INFINITY;
    for (const value of this.#valuesOf(partition)) {
      const at = this.acknowledgedAt[value] as number;
      const owed = position < 0 ? at >= since : (this.#offsets[value] as number) >= position;
      if (at >= 0 && owed && at < first) first = at;
    }
    return first === Number.POSITIVE_INFINITY ? UNKNOWN : first;
  }

  #valuesOf(partition: number): readonly number[] {
    if (this.#byPartition === null) {
      const lists: number[][] = this.#ops.keys.map(() => []);
      this.#ops.values.keys.forEach((key, value) => {
        if (value < this.#marks.length) (lists[key] as number[]).push(value);
      });
      this.#byPartition = lists;
    }
    return this.#byPartition[partition] ?? [];
  }

  /** Returns the totals per partition. `gone` has the partitions of deleted topics. */
  judge(deletions: Deletions, gone: ReadonlySet<number>): PartitionOutcome[] {
    const { keys } = this.#ops.values;
    for (let value = 0; value < this.#marks.length; value++) {
      const marks = this.#marks[value] as number;
      const key = keys[value] as number;
      if ((marks & Mark.Twice) !== 0) this.#count(key, "duplicated");
      if ((marks & Mark.Late) !== 0) this.#count(key, "outOfOrder");
      if ((marks & Mark.Acknowledged) !== 0 && (marks & Mark.Stored) === 0) {
        this.#missing(value, key, deletions, gone);
      }
    }
    if (this.#gaps.size > 0) this.#countSkipped(deletions);
    return [...this.#partitions.values()];
  }

  #missing(value: number, key: number, deletions: Deletions, gone: ReadonlySet<number>): void {
    const partition = this.#ops.keys[key] as string;
    const offset = this.#offsets[value] as number;
    if (gone.has(key) || this.#wasDeleted(value, key, partition, deletions)) {
      this.deleted++;
      return;
    }
    if (!deletions.readWhole(partition)) {
      this.#count(key, "unreadable");
      return;
    }
    const counts = this.#count(key, "lost");
    const at = this.acknowledgedAt[value] as number;
    const [from, to] = counts.lostSpan ?? [at, at];
    counts.lostSpan = [Math.min(from, at), Math.max(to, at)];
    if (offset < 0) return;
    const [first, last] = counts.lostOffsets ?? [offset, offset];
    counts.lostOffsets = [Math.min(first, offset), Math.max(last, offset)];
  }

  /**
   * A record with an unknown offset counts as deleted if it was sent before the first surviving
   * record.
   */
  #wasDeleted(value: number, key: number, partition: string, deletions: Deletions): boolean {
    const offset = this.#offsets[value] as number;
    if (deletions.compacted(partition, offset)) return true;
    const below = deletions.deletedBelow(partition);
    if (offset >= 0 || below === 0) return offset >= 0 && offset < below;
    return (this.#sentAt[value] as number) < (this.#firstLeft.get(key) ?? Number.POSITIVE_INFINITY);
  }

  /** Lost records are not counted again as skipped. */
  #countSkipped(deletions: Deletions): void {
    const { keys } = this.#ops.values;
    const gapsOf = new Map([...this.#gaps].map(([key, gaps]) => [key, united(gaps)]));
    for (let value = 0; value < this.#marks.length; value++) {
      const key = keys[value] as number;
      const gaps = gapsOf.get(key);
      const offset = this.#offsets[value] as number;
      if (gaps === undefined || offset < 0 || !isWithin(gaps, offset)) continue;
      const partition = this.#ops.keys[key] as string;
      const there =
        ((this.#marks[value] as number) & Mark.Stored) !== 0 ||
        offset < deletions.deletedBelow(partition);
      if (there && !deletions.compacted(partition, offset)) this.#count(key, "skipped");
    }
  }

  #count(key: number, what: Count): Counts {
    let counts = this.#partitions.get(key);
    if (counts === undefined) {
      const partition = this.#ops.keys[key] as string;
      counts = { ...NOTHING, partition };
      this.#partitions.set(key, counts);
    }
    counts[what]++;
    return counts;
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

/** Sorts the gaps and merges those that overlap. */
function united(gaps: readonly Gap[]): Gap[] {
  const whole: { from: number; to: number }[] = [];
  for (const { from, to } of [...gaps].sort((a, b) => a.from - b.from)) {
    const last = whole.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else whole.push({ from, to });
  }
  return whole;
}

function isWithin(gaps: readonly Gap[], offset: number): boolean {
  let low = 0;
  let high = gaps.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((gaps[middle] as Gap).to > offset) high = middle;
    else low = middle + 1;
  }
  const gap = gaps[low];
  return gap !== undefined && offset >= gap.from;
}
