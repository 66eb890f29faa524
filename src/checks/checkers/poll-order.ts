/**
 * `poll-skip` and `nonmonotonic-poll`: the continuity of one process's polls across ops.
 *
 * An op's first record for a key should directly follow the last one that an earlier `ok` op
 * polled. `info` and `fail` ops are checked too, but do not advance the position, because a
 * consumer rewinds when its transaction does not commit.
 *
 * A key's position is cleared when it is unassigned, when the consumer seeks or crashes, and when
 * the key is rebalanced during the op.
 */

import { FunctionCode, Type } from "../../observe/history/table.ts";
import {
  type Evidence,
  type FindingCollector,
  plural,
  processName,
  skippedValues,
} from "./findings.ts";
import { type IndexedHistory, OK } from "./indexed-history.ts";
import { distance, isHidden } from "./reader-view.ts";
import { rebalancedKeys } from "./rebalanced-keys.ts";

/** Maps each key to the last row in `reads` that one process polled. */
type Positions = Map<number, number>;

const NO_ROW = -1;

export function findPollOrder(evidence: Evidence, collector: FindingCollector): void {
  const { history, orders } = evidence;
  const { ops, outcome, reads } = history;
  const positionsOf = new Map<number, Positions>();
  // The current op's last row for each key, and the keys that it touched.
  const lastRow = new Int32Array(history.keys.length).fill(NO_ROW);
  const touched: number[] = [];
  for (let position = 0; position < ops.length; position++) {
    if (moveConsumer(history, positionsOf, position)) continue;
    const from = reads.start[position]!;
    const to = reads.start[position + 1]!;
    if (from === to) continue;
    const process = ops.process[position]!;
    let positions = positionsOf.get(process);
    if (positions === undefined) positionsOf.set(process, (positions = new Map()));

    const rebalanced = rebalancedKeys(history, position);
    for (let row = from; row < to; row++) {
      if (orders.readIndex[row]! < 0) continue;
      const key = reads.key[row]!;
      const before = positions.get(key);
      const isFirst = lastRow[key] === NO_ROW;
      lastRow[key] = row;
      if (isFirst) touched.push(key);
      if (!isFirst || before === undefined || rebalanced?.has(key) === true) continue;
      if (orders.readIndex[row]! - orders.readIndex[before]! === 1) continue;
      const delta = distance(evidence, { before, row });
      if (delta !== 1) report(evidence, collector, { before, row, delta });
    }
    const moves = outcome[position] === OK;
    for (const key of touched) {
      if (moves) positions.set(key, lastRow[key]!);
      lastRow[key] = NO_ROW;
    }
    while (touched.length > 0) touched.pop();
  }
}

/** Applies an op that changes the process's assignment. Returns false for any other op. */
function moveConsumer(
  history: IndexedHistory,
  positionsOf: Map<number, Positions>,
  position: number,
): boolean {
  const { ops } = history;
  const code = ops.functionAt(position);
  if (code <= FunctionCode.Txn) return false;
  const process = ops.process[position]!;
  if (code === FunctionCode.Crash) {
    positionsOf.delete(process);
    return true;
  }
  if (code !== FunctionCode.Assign && code !== FunctionCode.Subscribe) return false;
  // An indeterminate assign may have taken effect, so only the retained keys keep their positions.
  const type = ops.typeAt(position);
  if (type === Type.Invoke || type === Type.Fail) return true;
  const positions = positionsOf.get(process);
  if (positions === undefined) return true;
  const kept: Positions = new Map();
  // Unlike Jepsen, which seeks only in new processes, clear the positions on a seek.
  const { keys = [], seekToBeginning = false } = ops.extrasAt(position) ?? {};
  if (!seekToBeginning) {
    for (const key of keys) {
      const id = history.keyIds.get(key);
      const row = id === undefined ? undefined : positions.get(id);
      if (row !== undefined) kept.set(id!, row);
    }
  }
  positionsOf.set(process, kept);
  return true;
}

function report(
  evidence: Evidence,
  collector: FindingCollector,
  jump: { before: number; row: number; delta: number },
): void {
  const { before, row, delta } = jump;
  const { history, orders } = evidence;
  const { reads, ops } = history;
  const describe = () => {
    const keyId = reads.key[row]!;
    const offsets = [reads.offset[before]!, reads.offset[row]!];
    const [earlier, later] = [ops.at(reads.op[before]!), ops.at(reads.op[row]!)];
    const key = history.keys[keyId]!;
    const gap = {
      after: orders.readIndex[before]!,
      before: orders.readIndex[row]!,
      isHidden: isHidden(evidence, row),
    };
    const after =
      `${key}: ${processName(later.process)} polled up to offset ${offsets[0]} in op` +
      ` ${earlier.index} and continued at offset ${offsets[1]} in op ${later.index}`;
    const how =
      delta > 1 ? `skipping ${plural(delta - 1, "known record")}` : delta === 0 ? "again" : "back";
    return {
      key,
      ops: [earlier.index, later.index],
      offsets,
      values: [
        history.values.textOf(reads.value[before]!),
        history.values.textOf(reads.value[row]!),
      ],
      delta,
      ...(delta > 1 ? { skipped: skippedValues(history, orders.byKey[keyId]!, gap) } : {}),
      observed: `${after}: ${how}`,
    };
  };
  collector.report(delta > 1 ? "poll-skip" : "nonmonotonic-poll", describe);
}
