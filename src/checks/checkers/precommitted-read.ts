/**
 * `precommitted-read`: an op polled a value that it had sent itself.
 *
 * Most databases allow this, but Kafka does not. The poll came before the commit, and uncommitted
 * records are invisible to every read_committed consumer, including the sender's. It is a violation
 * regardless of the op's outcome.
 */

import { type Evidence, type FindingCollector, READS_UNCOMMITTED } from "./findings.ts";

export function findPrecommittedReads({ history }: Evidence, collector: FindingCollector): void {
  const { ops, sends, reads, writerOf } = history;
  for (let row = 0; row < reads.op.length; row++) {
    const writerRow = writerOf[reads.value[row]!]!;
    if (writerRow < 0 || sends.op[writerRow] !== reads.op[row]) continue;
    const describe = () => {
      const key = history.keys[reads.key[row]!]!;
      const value = history.values.textOf(reads.value[row]!);
      const op = ops.indexAt(reads.op[row]!);
      const offset = reads.offset[row]!;
      const observed = `${key}: op ${op} sent "${value}" and polled it itself at offset ${offset}`;
      return { key, ops: [op], offsets: [offset], values: [value], observed };
    };
    const outside = history.readsUncommitted(reads.op[row]!) ? READS_UNCOMMITTED : null;
    collector.report("precommitted-read", describe, outside);
  }
}
