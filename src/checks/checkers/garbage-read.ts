/**
 * `garbage-read`: a polled value that no op in the history sent.
 *
 * Jepsen stops with an error on such a history. We report a finding, because this is what a
 * corrupted record looks like. Polls in `info` and `fail` ops count too; see version-order.ts.
 * Allow this anomaly if the cluster had records before the history started.
 */

import type { Evidence, FindingCollector } from "./findings.ts";

export function findGarbageReads({ history }: Evidence, collector: FindingCollector): void {
  const { ops, reads, writerOf } = history;
  const reported = new Set<number>();
  for (let row = 0; row < reads.op.length; row++) {
    const value = reads.value[row]!;
    if (writerOf[value]! >= 0 || reported.has(value)) continue;
    reported.add(value);
    collector.report("garbage-read", () => {
      const key = history.keys[reads.key[row]!]!;
      const op = ops.indexAt(reads.op[row]!);
      const offset = reads.offset[row]!;
      const text = history.values.textOf(value);
      const observed = `${key}: op ${op} polled "${text}" at offset ${offset}, which was never sent`;
      return { key, ops: [op], offsets: [offset], values: [text], observed };
    });
  }
}
