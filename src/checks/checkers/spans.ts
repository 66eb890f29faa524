/**
 * When ops ran, in places of the history: the order of its lines is the order of real time.
 *
 * An op whose begin is not recorded may have begun at any time before its end, and one whose end is
 * not recorded may end at any time: neither proves that something came later or earlier.
 */

import { type HistoryTable, Type } from "../../observe/history/table.ts";

/** The op began at an unknown time. */
export const UNKNOWN_BEGIN = -1;

/** For each op the position of its invocation, or -1. */
export function beginnings(ops: HistoryTable): Int32Array {
  const began = new Int32Array(ops.length);
  const openOfProcess = new Int32Array(ops.processes.length).fill(UNKNOWN_BEGIN);
  for (let position = 0; position < ops.length; position++) {
    const process = ops.process[position]!;
    const isBegin = ops.typeAt(position) === Type.Invoke;
    began[position] = isBegin ? position : openOfProcess[process]!;
    openOfProcess[process] = isBegin ? position : UNKNOWN_BEGIN;
  }
  return began;
}

/** Whether an op was over before another one began. */
export function isOverBefore(
  ops: HistoryTable,
  began: Int32Array,
  { first, next }: { readonly first: number; readonly next: number },
): boolean {
  return ops.typeAt(first) !== Type.Invoke && first < began[next]!;
}
