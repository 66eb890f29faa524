/**
 * Follows what one consumer or group did with each record: processed it once, again, or never.
 *
 * A record is skipped if the reader never processed it, but moved past it after its send had ended. The
 * reader shows that by processing a later record, by its position, or by committing a record that it polled.
 */

import type { GroupProcessing, Repeat, Skip } from "../../../checks/group-accounts.ts";
import { FunctionCode, type HistoryTable, Type } from "../../../observe/history/table.ts";
import type { Micros } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import { TRIAL_ENDED } from "../../../workloads/processing.ts";
import type { Amount } from "../../volume.ts";
import type { Reader, Readers } from "./readers.ts";
import { type RecordOutcomes, State } from "./records.ts";
import {
  incarnationOfKey,
  partitionNameOf,
  partitionOfKey,
  topicOfKey,
} from "./topic-incarnations.ts";

/** `Pending` is a record that was being processed when the trial ended, or in an undecided transaction. */
const Mark = { Polled: 1, Processed: 2, Pending: 4 } as const;

/** The furthest offsets that a reader has reached in one partition since any point in time. */
class Progress {
  readonly #points: { at: Micros; offset: number }[] = [];

  add(at: Micros, offset: number): void {
    const last = this.#points.at(-1);
    if (last === undefined || at < last.at || offset < last.offset)
      this.#points.push({ at, offset });
    else {
      last.at = at;
      last.offset = offset;
    }
  }

  isPast(offset: number, since: Micros): boolean {
    return this.#points.some((point) => point.at >= since && point.offset > offset);
  }
}

export class Processed implements GroupProcessing {
  processed = 0;
  again = 0;
  /** The part of `again` in each topic. */
  readonly againIn = new Map<string, number>();
  skipped = 0;
  readonly repeats: Repeat[] = [];
  /** The records in each of `repeats` that have a size. */
  readonly largeRepeats = new Map<Repeat, number[]>();
  readonly skips: Skip[] = [];
  /** The records that it skipped. Those of a group have their range. */
  readonly skipOf = new Map<number, Skip | null>();
  readonly reader: Reader;
  readonly #ops: HistoryTable;
  readonly #records: RecordOutcomes;
  readonly #readers: Readers;
  /** This and the next array are indexed by value ID. */
  readonly #marks: Uint8Array;
  /** The position of the poll whose copy was processed first, or else of the last poll that returned it. */
  readonly #polledBy: Int32Array;
  /** The offset at which each duplicated record was processed first. */
  readonly #firstCopy = new Map<number, number>();
  /** This and the next list are indexed by partition. */
  readonly #reached: Progress[] = [];
  readonly #committed: Progress[] = [];
  /** The position of each process's last poll. */
  readonly #lastPoll = new Map<number, number>();
  /** The latest repeat in each partition, which the next one may extend. */
  readonly #lastRepeat = new Map<number, Repeat>();

  constructor(reader: Reader, ops: HistoryTable, records: RecordOutcomes, readers: Readers) {
    this.reader = reader;
    this.#ops = ops;
    this.#records = records;
    this.#readers = readers;
    this.#marks = new Uint8Array(ops.values.length);
    this.#polledBy = new Int32Array(reader.kind === "group" ? ops.values.length : 0);
  }

  get name(): string {
    return this.reader.name;
  }

  /** Call this with each of the reader's completed ops, in order. */
  take(position: number): void {
    const ops = this.#ops;
    const process = ops.process[position] as number;
    const type = ops.typeAt(position);
    const f = ops.functionAt(position);
    if (f === FunctionCode.Process) {
      const { count = Infinity, error } = ops.extrasAt(position) ?? {};
      this.#work(
        this.#lastPoll.get(process) as number,
        count,
        error === TRIAL_ENDED ? Mark.Pending : 0,
      );
    } else if (type === Type.Info && f === FunctionCode.Txn) this.#work(position, 0, Mark.Pending);
    else if (type !== Type.Ok) return;
    else if (f === FunctionCode.Poll || f === FunctionCode.Txn) {
      const isLater = this.#readers.client(process)?.recordsProcessing === true;
      if (isLater) this.#lastPoll.set(process, position);
      this.#work(position, isLater ? 0 : Infinity, Mark.Polled);
    } else if (f === FunctionCode.Position || f === FunctionCode.CommitOffsets) {
      // A position within a transaction is undone if that is aborted.
      if (this.#readers.client(process)?.pollsInTransactions === true) return;
      const progress = f === FunctionCode.Position ? this.#reached : this.#committed;
      for (const { key, offset } of ops.extrasAt(position)?.offsets ?? []) {
        (progress[ops.keyId(key)] ??= new Progress()).add(ops.time[position] as number, offset);
      }
    }
  }

  /** Processes the first `count` records of a poll, and marks the others. */
  #work(poll: number, count: number, others: number): void {
    const { rowValue, rowOffset, rowEnd, values, time } = this.#ops;
    const marks = this.#marks;
    const isGroup = this.reader.kind === "group";
    const start = this.#ops.rowStart(poll);
    for (let row = start; row < (rowEnd[poll] as number); row++) {
      const value = ~(rowValue[row] as number);
      if (value < 0) continue;
      const before = marks[value] as number;
      const isFirst = (before & Mark.Processed) === 0;
      if (isGroup && isFirst) this.#polledBy[value] = poll;
      marks[value] = before | (row - start < count ? Mark.Processed : others);
      if (row - start >= count) continue;
      const offset = rowOffset[row] as number;
      if (isFirst) this.processed++;
      if (isFirst && this.again > 0) this.#lastRepeat.delete(values.keys[value] as number);
      if (isFirst && this.#records.isDuplicated(value)) this.#firstCopy.set(value, offset);
      if (isGroup && !isFirst) {
        const repeat = this.#repeated(value, offset, poll);
        if (this.#records.sizes.has(value)) listOf(this.largeRepeats, repeat).push(value);
      }
      // The offset of a lost record says nothing about the records that replaced it.
      if (this.#records.state[value] === State.Lost) continue;
      (this.#reached[values.keys[value] as number] ??= new Progress()).add(
        time[poll] as number,
        offset,
      );
    }
  }

  #repeated(value: number, offset: number, poll: number): Repeat {
    this.again++;
    const { values, time, keys } = this.#ops;
    const partition = values.keys[value] as number;
    const topic = topicOfKey(keys[partition] as string);
    this.againIn.set(topic, (this.againIn.get(topic) ?? 0) + 1);
    // A member that was replaced while it worked finishes last, but it was the first to get the record.
    const other = this.#polledBy[value] as number;
    const [first, second] = other < poll ? [other, poll] : [poll, other];
    const isCopy = (this.#firstCopy.get(value) ?? offset) !== offset;
    const [before, member] = [this.#nameOf(first), this.#nameOf(second)];
    const facts = {
      before,
      member,
      isCopy,
      isConcurrent: other > poll,
      firstAt: time[first] as number,
    };
    const last = this.#lastRepeat.get(partition);
    const isAlike = last?.before === before && last.member === member && last.isCopy === isCopy;
    if (isAlike && last.to < offset) {
      last.to = offset;
      last.records++;
      return last;
    }
    const range = { ...placeOf(keys[partition] as string), from: offset, to: offset, records: 1 };
    const repeat = { ...range, ...facts, value, at: time[second] as number };
    this.repeats.push(repeat);
    this.#lastRepeat.set(partition, repeat);
    return repeat;
  }

  #nameOf(position: number): string {
    return this.#readers.client(this.#ops.process[position] as number)?.name ?? "";
  }

  /** Finds the skipped records, and marks them in the outcomes. Call it after the last op. */
  finish(): void {
    const { offset: offsets } = this.#records;
    for (const partition of this.reader.partitions) {
      const skipped = this.#records
        .valuesOf(partition)
        .filter((value) => this.#isSkipped(value, partition));
      for (const value of skipped) {
        this.#records.skipped(value);
        this.skipOf.set(value, null);
      }
      this.skipped += skipped.length;
      if (skipped.length === 0 || this.reader.kind !== "group") continue;
      const kept = this.#records
        .valuesOf(partition)
        .filter((value) => this.#records.wasKept(value));
      let skip: Skip | null = null;
      for (const value of kept.sort((a, b) => (offsets[a] as number) - (offsets[b] as number))) {
        if (this.skipOf.has(value)) {
          skip = this.#extend(skip, value, partition);
          this.skipOf.set(value, skip);
        } else if (((this.#marks[value] as number) & Mark.Processed) !== 0) skip = null;
      }
    }
  }

  /** Returns when the reader first went on without a record, or else the time of its last op. */
  passedAt(value: number): Micros {
    const ops = this.#ops;
    const partition = ops.values.keys[value] as number;
    const skipped = this.#records.offset[value] as number;
    let at = this.#records.endedAt[value] as Micros;
    for (let position = 0; position < ops.length; position++) {
      const isOwn = this.#readers.of(ops.process[position] as number) === this.reader;
      if (!isOwn || ops.typeAt(position) !== Type.Ok || (ops.time[position] as Micros) < at)
        continue;
      at = ops.time[position] as Micros;
      const offsets = this.#offsetsIn(position, partition);
      if (!offsets.includes(skipped) && offsets.some((offset) => offset > skipped)) break;
    }
    return at;
  }

  /** Returns the offsets that a poll returned from a partition, or the reader's position in it. */
  #offsetsIn(position: number, partition: number): number[] {
    const ops = this.#ops;
    const positions =
      ops.functionAt(position) === FunctionCode.Position ? ops.extrasAt(position)?.offsets : [];
    const offsets = (positions ?? [])
      .filter(({ key }) => ops.keyId(key) === partition)
      .map(({ offset }) => offset);
    for (let row = ops.rowStart(position); row < (ops.rowEnd[position] as number); row++) {
      const value = ~(ops.rowValue[row] as number);
      if (value >= 0 && ops.values.keys[value] === partition)
        offsets.push(ops.rowOffset[row] as number);
    }
    return offsets;
  }

  /** Counts a partition's acknowledged records that the reader has neither processed nor skipped. */
  unread(name: string): Amount {
    const records = this.#records;
    const partition = this.#ops.keys.findLastIndex((key) => partitionNameOf(key) === name);
    const isUnread = (value: number): boolean =>
      records.isAcknowledged(value) &&
      records.wasKept(value) &&
      records.state[value] !== State.Compacted &&
      ((this.#marks[value] as number) & Mark.Processed) === 0 &&
      !this.#isSkipped(value, partition);
    const values = records.valuesOf(partition).filter(isUnread);
    return { records: values.length, volume: records.volumeOf(values) };
  }

  #isSkipped(value: number, partition: number): boolean {
    const marks = this.#marks[value] as number;
    const records = this.#records;
    if ((marks & ~Mark.Polled) !== 0 || !records.wasKept(value)) return false;
    if (records.state[value] === State.Compacted && marks === 0) return false;
    const [offset, since] = [records.offset[value] as number, records.endedAt[value] as number];
    if (this.#reached[partition]?.isPast(offset, since) === true) return true;
    return marks === Mark.Polled && this.#committed[partition]?.isPast(offset, since) === true;
  }

  #extend(skip: Skip | null, value: number, partition: number): Skip {
    const offset = this.#records.offset[value] as number;
    const poll = this.#marks[value] === Mark.Polled ? (this.#polledBy[value] as number) : -1;
    const polledBy = poll < 0 ? null : this.#nameOf(poll);
    if (skip?.polledBy === polledBy) {
      skip.to = offset;
      skip.records++;
      return skip;
    }
    const at = (poll < 0 ? this.#records.sentAt[value] : this.#ops.time[poll]) as number;
    const place = placeOf(this.#ops.keys[partition] as string);
    const next = { ...place, from: offset, to: offset, records: 1, polledBy, at };
    this.skips.push(next);
    return next;
  }
}

function placeOf(key: string): Pick<Skip, "topic" | "incarnation" | "partition"> {
  const incarnation = incarnationOfKey(key);
  return {
    topic: topicOfKey(key),
    ...(incarnation > 1 ? { incarnation } : {}),
    partition: partitionOfKey(key),
  };
}
