/** Finds the time in which a group's members were processing records, and so did not try to poll. */
import { FunctionCode, type HistoryTable, Type } from "../../../observe/history/table.ts";
import { type Span, without } from "../../../observe/spans.ts";
import type { ClusterWatch } from "../health/cluster-watch.ts";
import type { Reader, Readers } from "../records/readers.ts";

interface Work extends Span {
  readonly reader: Reader | undefined;
  /** The keys of the partitions that the member owned. */
  readonly keys: readonly string[];
}

export class BusySpans {
  readonly #ops: HistoryTable;
  readonly #readers: Readers;
  readonly #watch: ClusterWatch;
  /** Built on first use, because most trials have no outage of a group. */
  #work: readonly Work[] | null = null;

  constructor(ops: HistoryTable, readers: Readers, watch: ClusterWatch) {
    this.#ops = ops;
    this.#readers = readers;
    this.#watch = watch;
  }

  /** Returns the spans in which a member that owned the partition was at work. */
  of(group: Reader, partition: number): Span[] {
    const key = this.#ops.keys[partition] as string;
    this.#work ??= this.#collect();
    return this.#work.filter(({ reader, keys }) => reader === group && keys.includes(key));
  }

  #collect(): Work[] {
    const ops = this.#ops;
    const work: Work[] = [];
    const owned = new Map<number, readonly string[]>();
    const invokedAt = new Float64Array(ops.processes.length);
    for (let position = 0; position < ops.length; position++) {
      const process = ops.process[position] as number;
      const client = this.#readers.client(process);
      if (client?.group === undefined) continue;
      const at = ops.time[position] as number;
      const f = ops.functionAt(position);
      const from = invokedAt[process] as number;
      if (ops.typeAt(position) === Type.Invoke) invokedAt[process] = at;
      else if (f === FunctionCode.Subscribe) owned.set(process, ops.extrasAt(position)?.keys ?? []);
      else if (at > from && f === FunctionCode.Process) {
        const keys = owned.get(process) ?? [];
        const reader = this.#readers.of(process);
        for (const span of without({ from, to: at }, this.#watch.stoppedSpans(client.name))) {
          work.push({ ...span, reader, keys });
        }
      }
    }
    return work;
  }
}
