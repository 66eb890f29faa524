/** Names the records of an ordinary trial as the search does, and lists what their producers were told. */
import type { HistoryTable } from "../../../observe/history/table.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import { nameOfRecord } from "../pictures.ts";
import { sealed, type ToldRecord } from "./snapshot.ts";

/** The records from `a` to `y`. */
const LETTERS = 25;

/** The names sort like the numbers. */
function nameOf(number: number): string {
  return number < LETTERS ? nameOfRecord(number) : `z${String(number + 1).padStart(7, "0")}`;
}

export class RecordNames {
  readonly #ops: HistoryTable;
  /** By partition and value. */
  readonly #names = new Map<string, Map<string, string>>();
  readonly #acknowledged = new Map<string, ToldRecord[]>();
  #nextOp = 0;

  constructor(ops: HistoryTable) {
    this.#ops = ops;
  }

  /** Each partition's records are named in the order in which they were sent. */
  of(partition: string, value: string): string {
    this.#readHistory();
    return this.#of(partition, value);
  }

  /** Returns the name that the partition's next record will get. */
  nextIn(partition: string): string {
    this.#readHistory();
    return nameOf(this.#names.get(partition)?.size ?? 0);
  }

  /** Leaves out the records that were sent before the one named `first`. */
  acknowledgedIn(partition: string, first: string): ToldRecord[] {
    this.#readHistory();
    return listOf(this.#acknowledged, partition)
      .filter(({ record }) => record >= first)
      .sort((a, b) => a.offset - b.offset);
  }

  #of(partition: string, value: string): string {
    const names = getOrCreate(this.#names, partition, () => new Map<string, string>());
    return getOrCreate(names, value, () => nameOf(names.size));
  }

  #readHistory(): void {
    for (; this.#nextOp < this.#ops.length; this.#nextOp++) {
      const { type, value: microOps } = this.#ops.at(this.#nextOp);
      for (const op of microOps) {
        if (op.f !== "send") continue;
        const record = this.#of(op.key, op.value);
        if (type === "ok" && op.offset !== null)
          listOf(this.#acknowledged, op.key).push(sealed({ record, offset: op.offset }));
      }
    }
  }
}
