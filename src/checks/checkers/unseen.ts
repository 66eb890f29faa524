/**
 * `unseen`: committed values that no `ok` op has polled by the end of the history. An indeterminate
 * transaction counts as committed if any of its records was polled.
 *
 * This check cannot distinguish lost records from late ones, so it is meaningful only after final
 * reads, and not for deleted partitions. There is one finding per key.
 */

import {
  type Evidence,
  type FindingCollector,
  NAMED_AT_MOST,
  plural,
  weakAcks,
} from "./findings.ts";
import { OK } from "./indexed-history.ts";

export function findUnseen({ history, committed }: Evidence, collector: FindingCollector): void {
  const { ops, outcome, sends, firstOkRead, deleted } = history;
  /** Rows by key and by exemption, with `null` for no exemption. */
  const unseen = history.keys.map(() => new Map<string | null, number[]>());
  for (let row = 0; row < sends.op.length; row++) {
    const position = sends.op[row]!;
    if (deleted.has(sends.key[row]!)) continue;
    if (committed[row] !== 1 || firstOkRead[sends.value[row]!]! >= 0) continue;
    const rowsOf = unseen[sends.key[row]!]!;
    const outside = weakAcks(history, position);
    const rows = rowsOf.get(outside);
    if (rows === undefined) rowsOf.set(outside, [row]);
    else rows.push(row);
  }
  unseen.forEach((rowsOf, keyId) => {
    for (const [outside, rows] of rowsOf) {
      const describe = () => {
        const key = history.keys[keyId]!;
        const named = rows.slice(0, NAMED_AT_MOST);
        const first = named[0]!;
        const writer = ops.indexAt(sends.op[first]!);
        const areAcknowledged = rows.every((row) => outcome[sends.op[row]!] === OK);
        const what = areAcknowledged ? "acknowledged value" : "committed value";
        return {
          key,
          ops: [...new Set(named.map((row) => ops.indexAt(sends.op[row]!)))],
          offsets: named.map((row) => sends.offset[row]!).filter((offset) => offset >= 0),
          values: named.map((row) => history.values.textOf(sends.value[row]!)),
          count: rows.length,
          observed:
            `${key}: ${plural(rows.length, what)} never polled, the first` +
            ` "${history.values.textOf(sends.value[first]!)}" of op ${writer}: lost, or not yet delivered`,
        };
      };
      collector.report("unseen", describe, outside);
    }
  });
}
