/**
 * Finds the records that took effect and were later deleted on purpose: by retention, DeleteRecords or
 * compaction. The final reader cannot see them, so they come from the committed log.
 */
import type { Observers } from "../../../sim/index.ts";
import type { KafkaShadow } from "../shadow/kafka-shadow.ts";
import { commits, markerAfter } from "../transactions/transactions.ts";

export interface PlacedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

export class DeletedRecords {
  readonly #kafka: KafkaShadow;
  readonly #topic: () => string;
  /** The values that compaction has removed. */
  readonly #compacted = new Set<string | null | undefined>();

  /** The topic's records must have unique values. */
  constructor(observers: Observers, kafka: KafkaShadow, topic: () => string) {
    this.#kafka = kafka;
    this.#topic = topic;
    observers.on("LogCleaned", (fact) => {
      if (fact.topic !== topic()) return;
      for (const { batch, positions } of fact.removed) {
        for (const i of positions) this.#compacted.add(batch.records[i]?.value);
      }
    });
  }

  /** In offset order, without the records of open or aborted transactions. */
  *all(): Iterable<PlacedRecord> {
    for (const { partition, committed, deletedBelow } of this.#kafka.partitionsOf(this.#topic())) {
      for (const batch of committed.log.everything()) {
        if (batch.baseOffset >= deletedBelow && this.#compacted.size === 0) break;
        if (batch.isControl) continue;
        if (batch.isTransactional) {
          const marker = markerAfter(committed.log, batch);
          if (marker === null || !commits(marker)) continue;
        }
        for (const [i, { key, value }] of batch.records.entries()) {
          const offset = batch.baseOffset + i;
          if (offset < deletedBelow || this.#compacted.has(value))
            yield { partition, offset, key, value };
        }
      }
    }
  }
}
