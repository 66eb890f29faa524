/** Replays one partition's trail to the tracer of `trial explain --record`. */
import {
  type Ending,
  type RecordTrace,
  RecordTracer,
} from "../../../analysis/explain/record-tracer.ts";
import type { RecordEffect } from "../../../checks/stream-account.ts";
import type { TransferEffect } from "../../../checks/transfer-account.ts";
import { lastOffset, type RecordBatch } from "../../../protocol/records.ts";
import { type Micros, type Observation, Observers } from "../../../sim/index.ts";
import { partitionOfKey, topicOfKey } from "../../../trial/outcome/records/topic-incarnations.ts";
import type { Recording } from "./format.ts";
import { rowsOf, type TableRow } from "./table.ts";
import { LOG_FIELDS, type RecordedTrail } from "./trail-format.ts";

interface Seen {
  readonly fact: Observation & { readonly batch?: RecordBatch };
  readonly node: number;
  readonly at: Micros;
}

export class TrailPlayer {
  readonly #recording: Recording;
  readonly #trail: RecordedTrail;
  readonly #of: { readonly topic: string; readonly partition: number };
  readonly #batches: RecordBatch[];
  readonly #byValue = new Map<unknown, TableRow>();
  readonly #byOffset = new Map<number, TableRow>();
  #ofLogs: Seen[] | undefined;
  #all: Seen[] | undefined;

  constructor(recording: Recording, partition: number) {
    const name = recording.partitions[partition] as string;
    this.#recording = recording;
    this.#trail = recording.trails[partition] as RecordedTrail;
    this.#of = { topic: topicOfKey(name), partition: partitionOfKey(name) };
    const batches = rowsOf(this.#trail.batches, recording.strings);
    batches.forEach((batch, crc) => {
      Object.assign(batch, {
        crc,
        records: [],
        cleaned: null,
        existing: batch["existing"] ?? undefined,
      });
    });
    for (const record of rowsOf(this.#trail.records, recording.strings)) {
      const { baseOffset, records } = batches[record["batch"] as number] as TableRow;
      const offset = (baseOffset as number) + (records as TableRow[]).push(record) - 1;
      record["offset"] = offset;
      this.#byOffset.set(offset, record);
      if (!this.#byValue.has(record["value"])) this.#byValue.set(record["value"], record);
    }
    this.#batches = batches as unknown as RecordBatch[];
  }

  /** The offsets at which a record was ever appended, in the order of the first appends. */
  get offsets(): number[] {
    return [...this.#byOffset.keys()];
  }

  /** Returns the offset at which the value was first appended. */
  offsetOf(value: string): number | undefined {
    return this.#byValue.get(value)?.["offset"] as number | undefined;
  }

  trace(offset: number): RecordTrace {
    this.#all ??= this.#decoded(Object.keys(this.#trail.kinds));
    return this.#played(this.#all, [offset])[0] as RecordTrace;
  }

  /** A quicker form for consecutive offsets. Its events are only the changes to the logs. */
  traceInLogs(offsets: readonly number[]): RecordTrace[] {
    this.#ofLogs ??= this.#decoded(Object.keys(LOG_FIELDS));
    const [first, last] = [Math.min(...offsets), Math.max(...offsets)];
    const near = this.#ofLogs.filter(
      ({ fact: { batch } }) =>
        batch === undefined ||
        (lastOffset(batch) >= first && (batch.isControl || batch.baseOffset <= last)),
    );
    return this.#played(near, offsets);
  }

  #played(seen: readonly Seen[], offsets: readonly number[]): RecordTrace[] {
    const { nodes, trial } = this.#recording;
    const observers = new Observers();
    const tracers = offsets.map(
      (offset) =>
        new RecordTracer(observers, { ...this.#of, offset }, (id) => nodes[id]?.name ?? ""),
    );
    const wipe = { kind: "DiskDamaged", path: null };
    for (const { fact, node, at } of seen) {
      if (fact.kind === "EmptyRestart") {
        observers.emitStep(wipe, node, at);
        observers.emit({ kind: "NodeStarted" }, node, at);
      } else observers.emit(fact, node, at);
    }
    const ending: Ending = {
      endedAt: trial.virtualMicros,
      leader: this.#trail.leader,
      stateOf: (value) => (this.#byValue.get(value)?.["state"] ?? undefined) as number | undefined,
      effectOf: (offset) => (this.#byOffset.get(offset)?.["effect"] ?? null) as RecordEffect | null,
      transferOf: (value) =>
        (this.#byValue.get(value)?.["transfer"] ?? null) as TransferEffect | null,
    };
    return tracers.map((tracer) => tracer.finish(ending));
  }

  #decoded(kinds: readonly string[]): Seen[] {
    const { strings } = this.#recording;
    const rows = new Map(
      kinds.map((kind) => [kind, rowsOf(this.#trail.kinds[kind] ?? {}, strings).values()]),
    );
    const seen: Seen[] = [];
    for (const { kind, node, at } of rowsOf(this.#trail.order, strings)) {
      const row = rows.get(kind as string)?.next().value;
      if (row === undefined) continue;
      const fact = Object.assign(row, this.#unpacked(kind as string, row), this.#of, { kind });
      seen.push({ fact, node, at } as Seen);
    }
    return seen;
  }

  /** Returns the fields that the trail has in another form than the observation. */
  #unpacked(kind: string, row: TableRow): object | undefined {
    const batchOf = (number: unknown) => this.#batches[number as number];
    const { batch, kept, unseen, offset, value } = row;
    if (kind === "LogAppended")
      return { batch: kept === null ? batchOf(batch) : { ...batchOf(batch), cleaned: { kept } } };
    if (kind === "LogLoaded") return { unseen: (unseen as number[] | null)?.map(batchOf) };
    return kind === "RecordsPolled" ? { offsets: [offset], records: [{ value }] } : undefined;
  }
}
