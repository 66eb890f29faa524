/**
 * Works out in hindsight which instance of an application each record was waiting for. The history does
 * not show how the instances share their partitions.
 */
import type { HistoryTable } from "../../../observe/history/table.ts";
import { isRead, polledRows, type Reader, type Readers } from "../records/readers.ts";
import type { RecordOutcomes } from "../records/records.ts";

interface Shares {
  /** The instance that first read each record, by value ID. */
  readonly first: Map<number, Reader>;
  /** The instance that last read each partition, and the offset. */
  readonly last: Map<number, { readonly reader: Reader; readonly offset: number }>;
}

export class ApplicationShares {
  readonly #ops: HistoryTable;
  readonly #records: RecordOutcomes;
  /** The instances of one application have the same object. */
  readonly #shares = new Map<Reader, Shares>();

  constructor(ops: HistoryTable, records: RecordOutcomes, readers: Readers) {
    this.#ops = ops;
    this.#records = records;
    if (!readers.all.some(({ kind }) => kind === "application")) return;
    const applications = new Map<string, Shares>();
    for (let position = 0; position < ops.length; position++) {
      const process = ops.process[position] as number;
      const reader = readers.of(process);
      if (reader?.kind !== "application" || !isRead(ops, position)) continue;
      const application = readers.client(process)?.application ?? reader.name;
      const shares = applications.get(application) ?? { first: new Map(), last: new Map() };
      applications.set(application, shares);
      this.#shares.set(reader, shares);
      for (const row of polledRows(ops, position)) {
        const value = ~(ops.rowValue[row] as number);
        if (!shares.first.has(value)) shares.first.set(value, reader);
        shares.last.set(ops.values.keys[value] as number, {
          reader,
          offset: ops.rowOffset[row] as number,
        });
      }
    }
  }

  /** True if the instance was the first to read the record, or stopped reading its partition before it. */
  isFor(instance: Reader, value: number): boolean {
    const shares = this.#shares.get(instance);
    const first = shares?.first.get(value);
    if (first !== undefined) return first === instance;
    const last = shares?.last.get(this.#ops.values.keys[value] as number);
    return last?.reader === instance && last.offset < (this.#records.offset[value] as number);
  }
}
