/**
 * `G1b`: an op polled part of a transaction that was still being written.
 *
 * A poll that ends in the middle of a transaction proves nothing, because consumers read
 * incrementally. The proof comes from the logs. If the poll completed before op C started, and C's
 * value precedes one of the transaction's values, then that value was not stored yet at the time of
 * the poll.
 *
 * There is one finding per transaction, citing its first reader.
 */

import { rowAt } from "./dependencies.ts";
import { type Evidence, type FindingCollector, READS_UNCOMMITTED } from "./findings.ts";
import type { IndexedHistory } from "./indexed-history.ts";
import { beginnings, completedBefore } from "./spans.ts";

const NO_ROW = -1;

export function findIntermediateReads(evidence: Evidence, collector: FindingCollector): void {
  const { history, committed } = evidence;
  const { ops, sends, reads, writerOf } = history;
  if (!sendsSeveral(evidence)) return;
  const began = beginnings(ops);
  const youngest = youngestBefore(evidence, began);
  const beganOf = (row: number) => (row === NO_ROW ? -1 : began[sends.op[row]!]!);
  const reported = new Set<number>();
  eachCommittedFirst(history, (readRow) => {
    const sentRow = writerOf[reads.value[readRow]!]!;
    if (sentRow < 0 || committed[sentRow] !== 1) return;
    const [writer, reader] = [sends.op[sentRow]!, reads.op[readRow]!];
    if (writer === reader || reported.has(writer)) return;
    let last = sentRow;
    for (let row = sends.start[writer]!; row < sends.start[writer + 1]!; row++) {
      if (beganOf(youngest[row]!) > beganOf(youngest[last]!)) last = row;
    }
    const between = youngest[last]!;
    // The polled record itself must predate the poll. Otherwise the log was rewritten, which is a
    // different anomaly.
    if (last === sentRow || between === NO_ROW || sends.op[between] === writer) return;
    const isLater = (row: number) =>
      row !== NO_ROW && completedBefore(ops, began, { first: reader, next: sends.op[row]! });
    if (!isLater(between) || isLater(youngest[sentRow]!)) return;
    reported.add(writer);
    const outside = history.readsUncommitted(reader) ? READS_UNCOMMITTED : null;
    collector.report("G1b", () => describe(evidence, { readRow, last, between }), outside);
  });
}

/** Visits read_committed rows first, so that they are preferred as evidence. */
function eachCommittedFirst(history: IndexedHistory, visit: (row: number) => void): void {
  const { ops, reads, readsUncommitted } = history;
  const all = ops.uncommitted.size === 0;
  for (const uncommitted of all ? [false] : [false, true]) {
    for (let row = 0; row < reads.op.length; row++) {
      if (all || readsUncommitted(reads.op[row]!) === uncommitted) visit(row);
    }
  }
}

function sendsSeveral({ history }: Evidence): boolean {
  const { start } = history.sends;
  for (let position = 0; position + 1 < start.length; position++) {
    if (start[position + 1]! - start[position]! > 1) return true;
  }
  return false;
}

/** For each send, finds the earlier row in its log whose op started last. */
function youngestBefore(evidence: Evidence, began: Int32Array): Int32Array {
  const { history, orders } = evidence;
  const { sends } = history;
  const youngest = new Int32Array(sends.op.length).fill(NO_ROW);
  orders.byKey.forEach((order, key) => {
    let found = NO_ROW;
    for (let index = 0; index < order.offsets.length; index++) {
      const row = rowAt(evidence, key, index);
      if (row < 0) continue;
      youngest[row] = found;
      if (found === NO_ROW || began[sends.op[row]!]! > began[sends.op[found]!]!) found = row;
    }
  });
  return youngest;
}

function describe(
  { history, orders }: Evidence,
  rows: { readonly readRow: number; readonly last: number; readonly between: number },
) {
  const { ops, reads, sends, keys, values } = history;
  const { readRow, last, between } = rows;
  const [reader, writer, other] = [reads.op[readRow]!, sends.op[last]!, sends.op[between]!].map(
    (position) => ops.indexAt(position),
  );
  const key = keys[sends.key[last]!]!;
  const order = orders.byKey[sends.key[last]!]!;
  const offsets = [last, between].map((row) => order.offsets[orders.sendIndex[row]!]!);
  const polled = values.textOf(reads.value[readRow]!);
  const [missing, earlier] = [last, between].map((row) => values.textOf(sends.value[row]!));
  return {
    key,
    ops: [reader!, writer!, other!],
    offsets,
    values: [missing!, earlier!, polled],
    observed:
      `op ${reader} polled "${polled}" of op ${writer} from ${keys[reads.key[readRow]!]}, and completed` +
      ` before op ${other} started; but ${key} has "${earlier}" of op ${other} before "${missing}" of` +
      ` op ${writer}, which was therefore still incomplete`,
  };
}
