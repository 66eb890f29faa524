/**
 * `lost-write`: a committed value that was never read, although a later one was.
 *
 * For each key, find the highest position that `ok` ops reached. Every value at or below it should
 * have been read too. If a value appears at several offsets, it counts as passed only when all of
 * them were, and it extends the reach only to the lowest one (Jepsen kafka.clj). `unseen` covers
 * values that no consumer passed.
 *
 * Deleted partitions are excluded, because consumers may have started anywhere in them and the
 * final reads come too late. `poll-skip` still catches skips there.
 */

import { type Evidence, type FindingCollector, weakAcks } from "./findings.ts";
import { type IndexedHistory, OK } from "./indexed-history.ts";
import { valuesAt } from "./version-order.ts";

export function findLostWrites(evidence: Evidence, collector: FindingCollector): void {
  const { history, orders, committed } = evidence;
  const { writerOf, firstOkRead, sends, values } = history;
  const furthest = furthestReads(history, orders.firstIndex);

  history.keys.forEach((key, keyId) => {
    const furthestValue = furthest[keyId]!;
    if (furthestValue < 0 || history.deleted.has(keyId)) return;
    const order = orders.byKey[keyId]!;
    const reach = orders.firstIndex[furthestValue]!;
    const reader = history.ops.indexAt(history.reads.op[firstOkRead[furthestValue]!]!);
    const reachOffset = order.offsets[reach]!;
    for (let index = 0; index <= reach; index++) {
      for (const value of valuesAt(order, index)) {
        const writerRow = writerOf[value]!;
        // A value without a writer is a garbage read, not a loss.
        if (orders.lastIndex[value] !== index || firstOkRead[value]! >= 0) continue;
        if (writerRow < 0 || committed[writerRow] !== 1) continue;
        const position = sends.op[writerRow]!;
        const describe = () => {
          const writer = history.ops.indexAt(position);
          const offset = order.offsets[index]!;
          const reached =
            reachOffset === offset ? "another record there" : `the later offset ${reachOffset}`;
          return {
            key,
            ops: [writer, reader],
            offsets: [offset, reachOffset],
            values: [values.textOf(value), values.textOf(furthestValue)],
            observed:
              `${key}: "${values.textOf(value)}" at offset ${offset}, sent by op ${writer}` +
              ` (${history.outcome[position] === OK ? "acknowledged" : "proven committed"}), was never` +
              ` polled, but op ${reader} polled ${reached}`,
          };
        };
        collector.report("lost-write", describe, weakAcks(history, position));
      }
    }
  });
}

/** For each key, returns the value with the highest first position that an `ok` op read, or -1. */
function furthestReads(history: IndexedHistory, firstIndex: Int32Array): Int32Array {
  const furthest = new Int32Array(history.keys.length).fill(-1);
  for (let value = 0; value < history.values.length; value++) {
    if (history.firstOkRead[value]! < 0 || firstIndex[value]! < 0) continue;
    const key = history.valueKey[value]!;
    const best = furthest[key]!;
    if (best < 0 || firstIndex[value]! > firstIndex[best]!) furthest[key] = value;
  }
  return furthest;
}
