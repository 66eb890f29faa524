/** Says who reads which partitions in a history. A reader is a group, or a consumer without a group. */
import { FunctionCode, type HistoryTable, Type } from "../../../observe/history/table.ts";
import type { Micros } from "../../../sim/index.ts";
import type { ClientProcesses } from "../../../workloads/history-recorder.ts";
import { topicOfKey } from "./topic-incarnations.ts";

export interface Reader {
  readonly name: string;
  /**
   * An `application` is an instance of the user's code, or a workload of the user's. The history does not
   * show which records it should read, so nothing counts as skipped or reprocessed.
   */
  readonly kind: "group" | "consumer" | "application";
  /** Indexes into the history's keys. */
  readonly partitions: Set<number>;
  /** When it first had each partition. */
  readonly firstAssigned: Map<number, Micros>;
}

export class Readers {
  readonly all: readonly Reader[];
  readonly #clients: readonly ClientProcesses[];
  /** Indexed by the history's process ID. -1 for a process of no known client. */
  readonly #clientOf: Int32Array;
  /** By client. */
  readonly #readers: (Reader | undefined)[] = [];

  constructor(ops: HistoryTable, clients: readonly ClientProcesses[]) {
    this.#clients = clients;
    this.#clientOf = Int32Array.from(ops.processes, (process) =>
      clients.findIndex(({ first, count }) => process >= first && process < first + count),
    );
    const groups = new Map<string, Reader>();
    clients.forEach(({ group, reads = [] }, client) => {
      if (group === undefined) return;
      const reader = groups.get(group) ?? newReader(group, "group");
      groups.set(group, reader);
      this.#readers[client] = reader;
      for (const [partition, key] of ops.keys.entries()) {
        if (reads.includes(topicOfKey(key))) reader.partitions.add(partition);
      }
    });
    for (let position = 0; position < ops.length; position++) {
      if (ops.typeAt(position) !== Type.Invoke) this.#discover(ops, position);
    }
    this.all = [...new Set(this.#readers.filter((reader) => reader !== undefined))];
  }

  #discover(ops: HistoryTable, position: number): void {
    const f = ops.functionAt(position);
    const isAssignment = f === FunctionCode.Assign || f === FunctionCode.Subscribe;
    if (!isAssignment && f !== FunctionCode.Position && !isRead(ops, position)) return;
    const index = this.clientIndex(ops.process[position] as number);
    const client = this.#clients[index];
    let reader = this.#readers[index];
    const isKnown =
      reader?.kind === "group"
        ? reader.firstAssigned.size >= reader.partitions.size
        : reader?.kind === "consumer" && !isAssignment;
    if (client === undefined || isKnown || (isAssignment && client.application !== undefined))
      return;
    const { keys = [], offsets = [] } = ops.extrasAt(position) ?? {};
    const partitions = [
      ...[...keys, ...offsets.map(({ key }) => key)].map((key) => ops.keyId(key)),
      ...polledRows(ops, position).map(
        (row) => ops.values.keys[~(ops.rowValue[row] as number)] as number,
      ),
    ];
    for (const partition of partitions) {
      reader ??= this.#readers[index] = newReader(
        client.name,
        isAssignment ? "consumer" : "application",
      );
      reader.partitions.add(partition);
      if (!reader.firstAssigned.has(partition))
        reader.firstAssigned.set(partition, ops.time[position] as number);
    }
  }

  /** This and the next methods take the history's process ID. */
  clientIndex(process: number): number {
    return this.#clientOf[process] as number;
  }

  client(process: number): ClientProcesses | undefined {
    return this.#clients[this.clientIndex(process)];
  }

  of(process: number): Reader | undefined {
    return this.#readers[this.clientIndex(process)];
  }
}

function newReader(name: string, kind: Reader["kind"]): Reader {
  return { name, kind, partitions: new Set(), firstAssigned: new Map() };
}

/** Returns the history's rows for the records that an op polled. */
export function polledRows(ops: HistoryTable, position: number): number[] {
  const rows: number[] = [];
  for (let row = ops.rowStart(position); row < (ops.rowEnd[position] as number); row++) {
    if ((ops.rowValue[row] as number) < 0) rows.push(row);
  }
  return rows;
}

/**
 * True if the op's polled records reached the application. Those of a transaction with an unknown result
 * count, because it may have committed.
 */
export function isRead(ops: HistoryTable, position: number): boolean {
  const f = ops.functionAt(position);
  const type = ops.typeAt(position);
  if (f === FunctionCode.Poll) return type === Type.Ok;
  return f === FunctionCode.Txn && (type === Type.Ok || type === Type.Info);
}
