/** The records that were in a log when its start offset passed them. Their offsets may have held others. */
import { identityOf, type RecordBatch } from "../../../protocol/records.ts";
import { endOf, type ReplicaLog } from "../shadow/replica-log.ts";

export class DeletedValues {
  readonly #values = new Set<string | null>();
  /** By log: the batches whose records are all in `#values`. */
  readonly #noted = new WeakMap<ReplicaLog, WeakSet<RecordBatch>>();

  /** Adds the records that `log` has below `offset`. */
  note(log: ReplicaLog, offset: number): void {
    if (offset === 0) return;
    const noted = this.#noted.get(log) ?? new WeakSet();
    this.#noted.set(log, noted);
    for (let i = Math.min(log.indexOf(offset), log.batches.length - 1); i >= 0; i--) {
      const batch = log.batches[i] as RecordBatch;
      if (noted.has(batch)) return;
      if (endOf(batch) <= offset) noted.add(batch);
      if (batch.isControl) continue;
      for (const record of batch.records.slice(0, Math.max(0, offset - batch.baseOffset)))
        this.#values.add(identityOf(record));
    }
  }

  has(value: string): boolean {
    return this.#values.has(value);
  }
}
