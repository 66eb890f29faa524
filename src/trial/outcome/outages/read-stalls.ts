/**
 * Follows the records that wait for each reader, which gives its lag and its outages.
 *
 * A record waits from its acknowledgment until the reader polls it or moves past it. A record that is lost
 * in the end waits for as long as it exists, but is no lag. An outage is a span in which records waited and
 * the reader polled none from that partition, not counting the time in which the partition's owner was
 * processing records. If the records were late because writes were out, the outage includes that part of
 * the reader's gap.
 */

import { FunctionCode, type HistoryTable, Type } from "../../../observe/history/table.ts";
import type { Span } from "../../../observe/spans.ts";
import { OUTAGE_FROM } from "../../../observe/spans.ts";
import { existingEnd } from "../../../protocol/existing-data.ts";
import type { Micros } from "../../../sim/index.ts";
import { distinctBy } from "../../../util/group-by.ts";
import { listOf } from "../../../util/maps.ts";
import { NO_VOLUME } from "../../volume.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import { type LagChange, Lags, type PartitionLag } from "../health/lags.ts";
import type { SilentReader } from "../outcome.ts";
import { existedUntil } from "../records/lost-lifetimes.ts";
import { isRead, type Reader, type Readers } from "../records/readers.ts";
import { type RecordOutcomes, State } from "../records/records.ts";
import { partitionNameOf, partitionOfKey, topicOfKey } from "../records/topic-incarnations.ts";
import { ApplicationShares } from "./application-shares.ts";
import { BusySpans } from "./busy-spans.ts";
import { outagesWithin, type Stall } from "./stall.ts";
import { WaitingRecords } from "./waiting-records.ts";

export interface ReadParts {
  readonly ops: HistoryTable;
  readonly records: RecordOutcomes;
  readonly readers: Readers;
  readonly watch: ClusterWatch;
  /** Records that are acknowledged after the load say nothing about any reader. */
  readonly load: Span;
  /** When groups and consumers were no longer expected to read. */
  readonly readersEnd: Micros;
  /** How long a new group may take for its first rebalance. */
  readonly joining: Micros;
  readonly noWrites: readonly Stall[];
  /** Unlike the outcome, it also gets the records that wait for a group's first rebalance. */
  readonly onLag?: ((change: LagChange) => void) | undefined;
}

/** One reader in one partition. */
interface Cursor extends PartitionLag {
  readonly reader: Reader;
  readonly partition: number;
  readonly waiting: WaitingRecords;
  /** False while the reader is not expected to read the partition. */
  isResponsible: boolean;
  /** When the current stall started, or -1. */
  since: Micros;
  lastGood: Micros;
  /** When the last stall ended. */
  stalledUntil: Micros;
  /** The process that last polled the partition. */
  process: number;
  /** For a reader whose polls show only as positions, the last one. It was reached at `lastGood`. */
  polledTo: number;
  /** Its last recorded position, or Infinity. */
  position: number;
  /** When the newest record that it has polled was sent. */
  newestPolled: Micros;
  /**
   * The newest of the waiting records that are lost in the end, and when the last of them ceases to exist.
   */
  doomed: { readonly value: number; readonly until: Micros } | null;
}

interface CursorStall {
  readonly cursor: Cursor;
  readonly stall: Stall;
}

export class ReadStalls {
  readonly lags: Lags;
  readonly #parts: ReadParts;
  readonly #busy: BusySpans;
  readonly #shares: ApplicationShares;
  /** By reader, then by partition. */
  readonly #cursors = new Map<Reader, (Cursor | undefined)[]>();
  /** By partition. A deleted partition has none. */
  readonly #ofPartition: Cursor[][];
  readonly #stalls: CursorStall[] = [];
  readonly #gaps: CursorStall[] = [];
  readonly #starved: CursorStall[] = [];
  /** By partition name. */
  readonly #noWrites = new Map<string, Span[]>();
  readonly #firstWait = new Map<Reader, Micros>();

  constructor(parts: ReadParts) {
    const { ops, records, readers, watch } = parts;
    this.#parts = parts;
    this.lags = new Lags(parts.onLag);
    for (const stall of parts.noWrites) listOf(this.#noWrites, stall.partition).push(stall);
    this.#busy = new BusySpans(ops, readers, watch);
    this.#shares = new ApplicationShares(ops, records, readers);
    this.#ofPartition = ops.keys.map(() => []);
    for (const reader of readers.all) this.#addReader(reader);
    for (let position = 0; position < ops.length; position++) this.#take(position);
    for (const cursor of this.#all()) {
      this.#expire(cursor, this.#endOf(cursor.reader));
      this.#endStall(cursor, this.#endOf(cursor.reader));
      this.#endGap(cursor, this.#endOf(cursor.reader));
    }
  }

  #addReader(reader: Reader): void {
    const { ops, records, load, joining } = this.#parts;
    const total = this.lags.addReader(reader.name);
    const states = new Uint8Array(ops.values.length);
    const cursors: Cursor[] = [];
    for (const partition of reader.partitions) {
      if (records.valuesOf(partition).length === 0) continue;
      // A group is not expected to read during its first rebalance, unless that takes too long.
      const isLate = (reader.firstAssigned.get(partition) ?? Infinity) - load.from > joining;
      const cursor: Cursor = {
        reader,
        partition,
        total,
        key: ops.keys[partition] as string,
        lag: 0,
        volume: NO_VOLUME,
        waiting: new WaitingRecords(states, records.offset, records.sizes),
        isResponsible: reader.kind === "group" && isLate,
        since: -1,
        lastGood: load.from,
        process: -1,
        stalledUntil: 0,
        polledTo: 0,
        position: Infinity,
        newestPolled: -1,
        doomed: null,
      };
      cursors[partition] = cursor;
      this.#ofPartition[partition]?.push(cursor);
    }
    this.#cursors.set(reader, cursors);
  }

  #take(position: number): void {
    const { ops, readers } = this.#parts;
    const f = ops.functionAt(position);
    const type = ops.typeAt(position);
    const at = ops.time[position] as number;
    if (f === FunctionCode.DeleteTopic) this.#deleted(ops.extrasAt(position)?.keys ?? [], at);
    if (type === Type.Invoke) return;
    const process = ops.process[position] as number;
    const reader = readers.of(process);
    const cursors = reader && this.#cursors.get(reader);
    const isDeferred = readers.client(process)?.pollsInTransactions === true;
    if (f <= FunctionCode.Txn)
      this.#rows(position, isRead(ops, position) && !isDeferred ? cursors : undefined);
    else if (cursors === undefined) return;
    else if (f === FunctionCode.Position) {
      for (const { key, offset } of ops.extrasAt(position)?.offsets ?? []) {
        const cursor = cursors[ops.keyId(key)];
        if (cursor === undefined) continue;
        if (isDeferred || this.#passesExisting(cursor, offset)) this.#progress(cursor, process, at);
        cursor.position = offset;
        if (isDeferred) cursor.polledTo = offset;
        cursor.waiting.removeBelow(offset);
        this.#passDoomed(
          cursor,
          at,
          (value) => (this.#parts.records.offset[value] as number) < offset,
        );
        this.#update(cursor, at);
      }
    } else if (f === FunctionCode.Assign || f === FunctionCode.Subscribe) {
      const keys = new Set(ops.extrasAt(position)?.keys);
      cursors.forEach(
        (cursor) => void (cursor && this.#assigned(cursor, keys.has(cursor.key), process, at)),
      );
    }
  }

  /** A reader that moves through existing data is behind, but has no outage. */
  #passesExisting({ key, position }: Cursor, offset: number): boolean {
    const { existing } = this.#parts.watch;
    if (existing.partitions.length === 0) return false;
    const known = existing.of({ topic: topicOfKey(key), partition: partitionOfKey(key) });
    return known !== undefined && position < Math.min(offset, existingEnd(known.data));
  }

  #rows(position: number, cursors: readonly (Cursor | undefined)[] | undefined): void {
    const { ops, records } = this.#parts;
    const at = ops.time[position] as number;
    for (let row = ops.rowStart(position); row < (ops.rowEnd[position] as number); row++) {
      const coded = ops.rowValue[row] as number;
      if (coded >= 0) {
        if (records.acknowledgment[coded] === position)
          this.#acknowledged(coded, ops.process[position] as number, at);
        continue;
      }
      const cursor = cursors?.[ops.values.keys[~coded] as number];
      if (cursor === undefined) continue;
      this.#polled(cursor, ~coded, ops.rowOffset[row] as number, position);
    }
  }

  #acknowledged(value: number, process: number, at: Micros): void {
    const { ops, records, load } = this.#parts;
    const isLost = records.state[value] === State.Lost;
    if (at > load.to || (!isLost && !records.wasKept(value))) return;
    for (const cursor of this.#ofPartition[ops.values.keys[value] as number] as Cursor[]) {
      const { reader } = cursor;
      if (reader.kind === "application" && !this.#shares.isFor(reader, value)) continue;
      // A poll can overtake the acknowledgment.
      const isPast = cursor.polledTo > (records.offset[value] as number);
      if (isPast && cursor.lastGood >= (records.sentAt[value] as number)) continue;
      if (isLost) this.#addDoomed(cursor, value, process, at);
      else {
        cursor.waiting.add(value);
        if (!this.#firstWait.has(reader)) this.#firstWait.set(reader, at);
      }
      this.#update(cursor, at);
    }
  }

  #addDoomed(cursor: Cursor, value: number, process: number, at: Micros): void {
    const { records, readers, watch } = this.#parts;
    if ((records.sentAt[value] as Micros) <= cursor.newestPolled) return;
    const record = {
      partition: partitionNameOf(cursor.key),
      producer: readers.client(process)?.name ?? "",
      acknowledgedAt: at,
      offset: records.offset[value] as number,
    };
    const until = existedUntil(record, watch);
    this.#expire(cursor, at);
    if (until > at) cursor.doomed = { value, until: Math.max(until, cursor.doomed?.until ?? 0) };
  }

  #passDoomed(cursor: Cursor, at: Micros, isPassed: (value: number) => boolean): void {
    this.#expire(cursor, at);
    if (cursor.doomed !== null && isPassed(cursor.doomed.value)) cursor.doomed = null;
  }

  /** No op of the history marks the time at which a record ceases to exist. */
  #expire(cursor: Cursor, at: Micros): void {
    if (cursor.doomed === null || cursor.doomed.until > at) return;
    if (cursor.lag === 0) this.#endStall(cursor, cursor.doomed.until);
    cursor.doomed = null;
  }

  #polled(cursor: Cursor, value: number, offset: number, position: number): void {
    const { ops, records } = this.#parts;
    const at = ops.time[position] as number;
    const process = ops.process[position] as number;
    // The offset of a lost record says nothing about the records that replaced it.
    if (records.state[value] !== State.Lost) cursor.waiting.removeBelow(offset);
    this.#progress(cursor, process, at);
    cursor.waiting.remove(value);
    cursor.newestPolled = Math.max(cursor.newestPolled, records.sentAt[value] as Micros);
    if (cursor.doomed !== null)
      this.#passDoomed(
        cursor,
        at,
        (doomed) => (records.sentAt[doomed] as Micros) <= cursor.newestPolled,
      );
    this.#update(cursor, at);
  }

  #progress(cursor: Cursor, process: number, at: Micros): void {
    // An application has a process for each connection, and what it did before this one is unknown.
    if (cursor.reader.kind === "application" && cursor.process !== process) cursor.since = -1;
    this.#expire(cursor, at);
    this.#endStall(cursor, at);
    this.#endGap(cursor, at);
    cursor.process = process;
    cursor.lastGood = at;
    if (cursor.isResponsible || cursor.reader.kind === "consumer") return;
    cursor.isResponsible = true;
    this.#update(cursor, at);
  }

  #assigned(cursor: Cursor, isAssigned: boolean, process: number, at: Micros): void {
    const { kind } = cursor.reader;
    if (kind === "application") {
      // The application has sought or rebalanced, so it may not have been trying to read.
      if (!isAssigned && cursor.process === process && cursor.since >= 0) cursor.since = at;
      return;
    }
    if (isAssigned && !cursor.isResponsible) cursor.lastGood = at;
    cursor.isResponsible = isAssigned || (kind === "group" && cursor.isResponsible);
    this.#update(cursor, at);
  }

  #deleted(keys: readonly string[], at: Micros): void {
    for (const key of keys) {
      for (const cursor of this.#ofPartition[this.#parts.ops.keyId(key)]?.splice(0) ?? []) {
        cursor.waiting.removeBelow(Infinity);
        this.#passDoomed(cursor, at, () => true);
        this.#update(cursor, at);
      }
    }
  }

  #update(cursor: Cursor, at: Micros): void {
    const lag = cursor.isResponsible ? cursor.waiting.count : 0;
    this.#expire(cursor, at);
    const isReported = this.#parts.onLag !== undefined && cursor.reader.kind === "group";
    const waiting = isReported ? cursor.waiting.count : lag;
    this.lags.set(cursor, waiting, at, waiting === 0 ? NO_VOLUME : cursor.waiting.volume);
    if (lag === 0 && (cursor.doomed === null || !cursor.isResponsible)) this.#endStall(cursor, at);
    else if (cursor.since < 0) cursor.since = at;
  }

  #endStall(cursor: Cursor, to: Micros): void {
    const { since, lastGood, stalledUntil } = cursor;
    cursor.since = -1;
    if (since < 0) return;
    cursor.stalledUntil = to;
    if (to - since < OUTAGE_FROM) return;
    const held = this.#noWritesIn(cursor).filter((span) => span.from < since && since <= span.to);
    const start = Math.max(lastGood, stalledUntil, Math.min(...held.map(({ from }) => from)));
    this.#stalls.push(stallOf(cursor, Math.min(since, start), to));
  }

  /** Notes the time since the last poll, and the parts of it in which writes were out. */
  #endGap(cursor: Cursor, end: Micros): void {
    if (!cursor.isResponsible || end - cursor.lastGood < OUTAGE_FROM) return;
    // An application may have stopped reading on purpose.
    if (
      cursor.reader.kind !== "application" &&
      this.#ofPartition[cursor.partition]?.includes(cursor)
    )
      this.#gaps.push(stallOf(cursor, cursor.lastGood, end));
    for (const span of this.#noWritesIn(cursor)) {
      const [from, to] = [Math.max(span.from, cursor.lastGood), Math.min(span.to, end)];
      if (from < to) this.#starved.push(stallOf(cursor, from, to));
    }
  }

  /** Returns none for a deleted partition, whose name may be in use again. */
  #noWritesIn(cursor: Cursor): readonly Span[] {
    if (!this.#ofPartition[cursor.partition]?.includes(cursor)) return [];
    return this.#noWrites.get(partitionNameOf(cursor.key)) ?? [];
  }

  #all(): Cursor[] {
    return [...this.#cursors.values()].flat().filter((cursor) => cursor !== undefined);
  }

  #endOf({ kind }: Reader): Micros {
    return kind === "application" ? this.#parts.load.to : this.#parts.readersEnd;
  }

  /** The combinations of reader and partition. */
  get pairs(): Pick<Stall, "client" | "partition">[] {
    const all = this.#all().map(({ reader, key }) => ({
      client: reader.name,
      partition: partitionNameOf(key),
    }));
    return distinctBy(all, ({ client, partition }) => `${partition} ${client}`);
  }

  /** The names of the partitions that have a reader. */
  get partitions(): string[] {
    return [...new Set(this.#all().map(({ key }) => partitionNameOf(key)))];
  }

  get outages(): Stall[] {
    return this.#whileTrying(this.#stalls);
  }

  /** The spans in which a reader received nothing while writes to its partition were out. */
  get starved(): Span[] {
    return this.#whileTrying(this.#starved);
  }

  /** The spans in which a reader received nothing, for any reason. */
  get gaps(): Stall[] {
    return this.#whileTrying(this.#gaps);
  }

  #whileTrying(stalls: readonly CursorStall[]): Stall[] {
    const { watch } = this.#parts;
    return stalls.flatMap(({ cursor: { reader, partition }, stall }) => {
      const isGroup = reader.kind === "group";
      return outagesWithin(
        stall,
        isGroup ? this.#busy.of(reader, partition) : watch.stoppedSpans(reader.name),
      );
    });
  }

  /** The readers that never polled a record, although records waited for a second or longer. */
  get silent(): SilentReader[] {
    return [...this.#cursors].flatMap(([reader, sparse]) => {
      const cursors = sparse.filter((cursor) => cursor !== undefined);
      const waited = this.#endOf(reader) - (this.#firstWait.get(reader) ?? Infinity);
      if (waited < OUTAGE_FROM || cursors.some(({ process }) => process >= 0)) return [];
      if (cursors.every(({ waiting }) => waiting.count === 0)) return [];
      const { records } = this.#parts;
      const values = cursors.flatMap(({ partition }) => records.valuesOf(partition));
      const acknowledged = values.filter((value) => records.isAcknowledged(value));
      const volume = records.volumeOf(acknowledged);
      return [{ client: reader.name, records: acknowledged.length, ...(volume && { volume }) }];
    });
  }
}

function stallOf(cursor: Cursor, from: Micros, to: Micros): CursorStall {
  const { key, reader, lastGood } = cursor;
  const names = { partition: partitionNameOf(key), client: reader.name };
  return { cursor, stall: { of: "reads", ...names, from, to, lastGood } };
}
