/**
 * Identifies the records that clients send over the wire, whose values may be equal or null.
 *
 * The model hands one object from the produce request to the logs and to every reader. A record that needs an
 * alias carries it along, so it is recognized even if its offset is unknown or has been reused.
 */
import type { Cluster } from "../../../src/cluster/cluster.ts";
import { textOf } from "../../../src/model/clients/serializers.ts";
import type { Bytes, Record } from "../../../src/protocol/records.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import {
  type HistoryRecorder,
  type PolledNames,
  partitionName,
} from "../../../src/workloads/history-recorder.ts";

interface Parts {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly recorder: HistoryRecorder;
}

export class RecordIdentities implements PolledNames {
  /** The records that were sent with acks=0, and that no leader has appended. */
  readonly unwritten = new Set<Record>();
  readonly #recorder: HistoryRecorder;
  /** How often each repeated value has been sent, by value ID. */
  readonly #repeats = new Map<number, number>();
  /** The counted record that was last delivered from each offset, by partition. */
  readonly #delivered = new Map<string, Map<number, Record>>();
  readonly #partlyCounted = new Set<string>();

  /** Returns the trial's instance, or null on real Kafka, which passes on only the bytes of a record. */
  static of(parts: Parts): RecordIdentities | null {
    const { cluster, recorder } = parts;
    if (cluster.real !== undefined) return null;
    if (recorder.names instanceof RecordIdentities) return recorder.names;
    return (recorder.names = new RecordIdentities(parts));
  }

  private constructor({ cluster, scenario, recorder }: Parts) {
    const { observers } = cluster.world;
    // A real client library reports only values and offsets, so the last append stands in for its polls.
    const hasLibrary = scenario.clients !== undefined;
    this.#recorder = recorder;
    observers.on("LogAppended", ({ topic, partition, batch, asLeader }) => {
      if (!asLeader) return;
      for (const [i, record] of batch.records.entries()) {
        this.unwritten.delete(record);
        if (hasLibrary)
          this.delivered(partitionName(topic, partition), batch.baseOffset + i, record);
      }
    });
    observers.on("RecordsPolled", ({ consumer, topic, partition, offsets, records }) => {
      if (hasLibrary && consumer !== "final") return;
      const key = partitionName(topic, partition);
      for (const [i, record] of records.entries())
        this.delivered(key, offsets[i] as number, record);
    });
  }

  /** Returns the alias of a new record, such as `paid [2]`, or undefined if its value identifies it. */
  aliasFor(key: string, value: Bytes | null): Bytes | undefined {
    const { ops } = this.#recorder;
    const known = ops.values.length;
    const idOf = (bytes: Bytes): number => ops.valueId(key, textOf(bytes), undefined);
    const first = idOf(value ?? "");
    if (first >= known) return value === null ? "" : undefined;
    for (;;) {
      const count = (this.#repeats.get(first) ?? 1) + 1;
      this.#repeats.set(first, count);
      const alias = `${value ?? ""} [${count}]`;
      if (idOf(alias) >= known) return alias;
    }
  }

  /** Call this before the poll that returned the record is added to the history. */
  delivered(key: string, offset: number, record: Record): void {
    let records = this.#delivered.get(key);
    if (records === undefined) this.#delivered.set(key, (records = new Map()));
    if (record.isUncounted) {
      this.#partlyCounted.add(key);
      records.delete(offset);
    } else records.set(offset, record);
  }

  nameOf(key: string, offset: number, text: string): string | null {
    const record = this.#delivered.get(key)?.get(offset);
    if (record === undefined) return this.#partlyCounted.has(key) ? null : text;
    const { alias, value } = record;
    return alias !== undefined && textOf(value ?? "") === text ? textOf(alias) : text;
  }
}
