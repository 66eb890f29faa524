/** What leaders have appended to `__consumer_offsets`, committed or not. This also works on real Kafka. */
import { OFFSETS_TOPIC } from "../../model/protocol/internal-topics.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import type { Micros, ObservationOf, Observers } from "../../sim/index.ts";
import { Signal } from "../../util/signal.ts";
import { decodeGroupRecord, type GroupRecord, offsetOf } from "./group-records.ts";

type Listener = (record: GroupRecord, at: Micros, append: ObservationOf<"LogAppended">) => void;

export class StoredGroups {
  /** A batch of a transaction, with the offsets that it commits. A marker has none. */
  readonly transactional = new Signal<[RecordBatch, { input: string; offset: number }[], Micros]>();
  /** The members of consumer groups (KIP-848), by the key of their record. */
  readonly #members = new Map<string, { readonly group: string; readonly isClassic: boolean }>();
  readonly #listeners: Listener[] = [];

  constructor(observers: Observers) {
    observers.on("LogAppended", (append, _node, at) => {
      if (!append.asLeader || append.topic !== OFFSETS_TOPIC) return;
      const { batch } = append;
      if (batch.isTransactional) {
        const offsets = batch.isControl ? [] : batch.records.flatMap((one) => offsetOf(one) ?? []);
        this.transactional.emit(batch, offsets, at);
      }
      for (const one of batch.records) {
        const record = decodeGroupRecord(one, batch);
        if (record === null) continue;
        if (record.type === "member") this.#members.set(record.key, record);
        if (record.type === "memberRemoved") this.#members.delete(record.key);
        for (const listener of this.#listeners) listener(record, at, append);
      }
    });
  }

  /** Reports each record after it has been applied, and before the rest of its batch. */
  onRecord(listener: Listener): void {
    this.#listeners.push(listener);
  }

  /** The consumer groups whose members all use the classic protocol. */
  get classicOnly(): ReadonlySet<string> {
    const groups = new Set([...this.#members.values()].map(({ group }) => group));
    for (const { group, isClassic } of this.#members.values()) if (!isClassic) groups.delete(group);
    return groups;
  }
}
