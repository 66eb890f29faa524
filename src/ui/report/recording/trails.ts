/**
 * Records the trail of each partition: the observations from which `RecordTracer` follows an offset. The page
 * replays them, so that it tells the same about any record as `trial explain --record`.
 */
import { endingOf } from "../../../analysis/explain/record-trace.ts";
import type { Ending } from "../../../analysis/explain/record-tracer.ts";
import type { TopicPartition } from "../../../model/clients/api.ts";
import { onEmptyRestart } from "../../../observe/wipes.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Micros, Observation, ObservationOf } from "../../../sim/index.ts";
import { partitionOfKey, topicOfKey } from "../../../trial/outcome/records/topic-incarnations.ts";
import type { Trial } from "../../../trial/trial.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { StringTable } from "./columns.ts";
import { Table } from "./table.ts";
import { FIELDS, type RecordedTrail } from "./trail-format.ts";

const KINDS = new Set(Object.keys(FIELDS));

const BATCH_FIELDS = [
  "baseOffset",
  "lastOffsetDelta",
  "partitionLeaderEpoch",
  "producerId",
  "producerEpoch",
  "baseSequence",
  "isTransactional",
  "isControl",
  "existing",
];

export class TrailRecorder {
  readonly #trial: Trial;
  readonly #partitions: readonly string[];
  readonly #trails: Trail[];

  /** `indexOf` returns a partition's place among `partitions`, or -1. */
  constructor(
    trial: Trial,
    partitions: readonly string[],
    indexOf: (of: TopicPartition) => number,
  ) {
    this.#trial = trial;
    this.#partitions = partitions;
    this.#trails = partitions.map(() => new Trail());
    const { observers } = trial.world;
    onEmptyRestart(observers, (node, at) => {
      for (const trail of this.#trails) trail.take({ kind: "EmptyRestart" }, node, at);
    });
    observers.onAny((fact, node, at) => {
      if (KINDS.has(fact.kind))
        this.#trails[indexOf(fact as Observation & TopicPartition)]?.take(fact, node, at);
    });
  }

  trails(strings: StringTable): RecordedTrail[] {
    return this.#partitions.map((name, index) => {
      const ending = endingOf(this.#trial, topicOfKey(name), partitionOfKey(name));
      return (this.#trails[index] as Trail).packed(ending, strings);
    });
  }
}

class Trail {
  readonly #order = new Table(["kind", "node", "at"]);
  readonly #kinds = new Map<string, Table>();
  readonly #batches: RecordBatch[] = [];
  readonly #batchNumbers = new Map<string, number>();

  take(fact: Observation, node: number, at: Micros): void {
    const { kind } = fact;
    for (const row of this.#rowsOf(fact)) {
      this.#order.push({ kind, node, at });
      getOrCreate(this.#kinds, kind, () => new Table(FIELDS[kind] ?? [])).push(row);
    }
  }

  #rowsOf(observation: Observation): object[] {
    const fact = observation as ObservationOf<
      "LogAppended" | "LogLoaded" | "LogCleaned" | "HighWatermarkMoved" | "RecordsPolled"
    >;
    switch (fact.kind) {
      case "LogAppended": {
        const { batch, asLeader, leaderEpoch } = fact;
        return [{ batch: this.#numberOf(batch), kept: batch.cleaned?.kept, asLeader, leaderEpoch }];
      }
      case "LogLoaded": {
        const existing = fact.unseen?.filter((batch) => batch.existing !== undefined);
        return [{ ...fact, unseen: existing?.map((batch) => this.#numberOf(batch)) }];
      }
      case "LogCleaned": {
        const removed = fact.removed.map(
          ({ batch: { baseOffset }, positions, aborted = false }) => ({
            batch: { baseOffset },
            positions,
            aborted,
          }),
        );
        return [{ removed }];
      }
      case "HighWatermarkMoved":
        return fact.isLeader ? [fact] : [];
      case "RecordsPolled":
        return fact.offsets.map((offset, i) => ({ offset, value: fact.records[i]?.value }));
      default:
        return [observation];
    }
  }

  #numberOf(batch: RecordBatch): number {
    // Followers usually append the object that their leader has just appended.
    if (batch === this.#batches.at(-1)) return this.#batches.length - 1;
    const { partitionLeaderEpoch, baseOffset, lastOffsetDelta, crc } = batch;
    const id = `${partitionLeaderEpoch} ${baseOffset} ${lastOffsetDelta} ${crc}`;
    return getOrCreate(this.#batchNumbers, id, () => this.#batches.push(batch) - 1);
  }

  packed(ending: Ending, strings: StringTable): RecordedTrail {
    const batches = new Table(BATCH_FIELDS);
    const records = new Table(["batch", "key", "value", "state", "effect", "transfer"]);
    this.#batches.forEach((batch, number) => {
      batches.push(batch);
      batch.records.forEach(({ key, value }, place) => {
        records.push({
          batch: number,
          key,
          value,
          state: value === null ? null : ending.stateOf(value),
          effect: ending.effectOf(batch.baseOffset + place),
          transfer: value === null ? null : ending.transferOf(value),
        });
      });
    });
    return {
      order: this.#order.packed(strings),
      kinds: Object.fromEntries(
        [...this.#kinds].map(([kind, rows]) => [kind, rows.packed(strings)]),
      ),
      batches: batches.packed(strings),
      records: records.packed(strings),
      leader: ending.leader,
    };
  }
}
