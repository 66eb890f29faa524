/**
 * The log as seen at each isolation level.
 *
 * A record that only read_uncommitted consumers polled may have been aborted, so a read_committed
 * consumer that passes over it has not skipped anything. Distances are therefore measured in the
 * records visible to each reader.
 */

import type { IndexedHistory } from "./indexed-history.ts";
import type { VersionOrders } from "./version-order.ts";

/**
 * For each key and index, the number of earlier records that are invisible to read_committed
 * readers.
 */
export type HiddenBelow = readonly Int32Array[];

/** Returns null if all readers see the same records. */
export function hiddenRecords(
  history: IndexedHistory,
  committed: Uint8Array,
  orders: VersionOrders,
): HiddenBelow | null {
  const { ops, reads, sends, readsUncommitted } = history;
  if (ops.uncommitted.size === 0) return null;
  const { byKey, readIndex, sendIndex } = orders;
  const isThere = byKey.map(({ valueAt }) => new Uint8Array(valueAt.length));
  for (let row = 0; row < reads.op.length; row++) {
    const index = readIndex[row]!;
    if (index >= 0 && !readsUncommitted(reads.op[row]!)) isThere[reads.key[row]!]![index] = 1;
  }
  for (let row = 0; row < sends.op.length; row++) {
    const index = sendIndex[row]!;
    if (index >= 0 && committed[row] === 1) isThere[sends.key[row]!]![index] = 1;
  }
  return isThere.map((flags) => {
    const below = new Int32Array(flags.length + 1);
    for (const [index, flag] of flags.entries()) below[index + 1] = below[index]! + 1 - flag;
    return below;
  });
}

interface Logs {
  readonly history: IndexedHistory;
  readonly orders: VersionOrders;
  readonly hiddenBelow: HiddenBelow | null;
}

/** Two polled records of one key, by their rows in `reads`. */
export interface Jump {
  readonly before: number;
  readonly row: number;
}

/**
 * Returns the distance between two polled records, counted in records visible to the reader. It
 * should be 1.
 */
export function distance(logs: Logs, jump: Jump): number {
  const { readIndex } = logs.orders;
  const [from, to] = [readIndex[jump.before]!, readIndex[jump.row]!];
  const hidden = hiddenFrom(logs, jump.row);
  return hidden === null ? to - from : to - from - (hidden[to]! - hidden[from]!);
}

/** Returns a predicate for the log indexes that are invisible to the reader of `row`. */
export function isHidden(logs: Logs, row: number): (index: number) => boolean {
  const hidden = hiddenFrom(logs, row);
  return (index) => hidden !== null && hidden[index + 1]! > hidden[index]!;
}

function hiddenFrom({ history, hiddenBelow }: Logs, row: number): Int32Array | null {
  const { reads, readsUncommitted } = history;
  if (hiddenBelow === null || readsUncommitted(reads.op[row]!)) return null;
  return hiddenBelow[reads.key[row]!]!;
}
