/**
 * When each op ran, as positions in the history, whose order is real-time order.
 *
 * An op with no recorded invocation may have started at any earlier time, and one with no
 * completion may end at any later time. Neither can prove an ordering.
 */

import { type HistoryTable, Type } from "../../observe/history/table.ts";

/** The op's start time is unknown. */
export const UNKNOWN_START = -1;

/** For each op the position of its invocation, or -1. */
export function beginnings(ops: HistoryTable): Int32Array {
  const began = new Int32Array(ops.length);
  const openOfProcess = new Int32Array(ops.processes.length).fill(UNKNOWN_START);
  for (let position = 0; position < ops.length; position++) {
    const process = ops.process[position]!;
    const isBegin = ops.typeAt(position) === Type.Invoke;
    began[position] = isBegin ? position : openOfProcess[process]!;
    openOfProcess[process] = isBegin ? position : UNKNOWN_START;
  }
  return began;
}

/** True if `first` completed before `next` started. */
export function completedBefore(
  ops: HistoryTable,
  began: Int32Array,
  { first, next }: { readonly first: number; readonly next: number },
): boolean {
  return ops.typeAt(first) !== Type.Invoke && first < began[next]!;
}
