/**
 * `G1a`: an `ok` op polled a value whose send definitely failed.
 *
 * There is one finding per value, citing its first reader. A read_committed reader is preferred
 * over a read_uncommitted one.
 */

import { type Evidence, type FindingCollector, READS_UNCOMMITTED } from "./findings.ts";
import { FAIL } from "./indexed-history.ts";

export function findAbortedReads({ history }: Evidence, collector: FindingCollector): void {
  const { ops, outcome, sends, reads, writerOf, firstOkRead, firstCommittedRead } = history;
  for (let value = 0; value < history.values.length; value++) {
    const writerRow = writerOf[value]!;
    const committedRow = firstCommittedRead[value]!;
    const readRow = committedRow < 0 ? firstOkRead[value]! : committedRow;
    if (writerRow < 0 || readRow < 0 || outcome[sends.op[writerRow]!] !== FAIL) continue;
    const outside = committedRow < 0 ? READS_UNCOMMITTED : null;
    const describe = () => {
      const key = history.keys[history.valueKey[value]!]!;
      const writer = ops.indexAt(sends.op[writerRow]!);
      const reader = ops.indexAt(reads.op[readRow]!);
      const offset = reads.offset[readRow]!;
      return {
        key,
        ops: [writer, reader],
        offsets: [offset],
        values: [history.values.textOf(value)],
        observed:
          `${key}: op ${writer} failed to send "${history.values.textOf(value)}", but op ${reader}` +
          ` polled it at offset ${offset}`,
      };
    };
    collector.report("G1a", describe, outside);
  }
}
