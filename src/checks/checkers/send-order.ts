/**
 * `nonmonotonic-send`: a process's sends to a key are stored out of order across ops.
 *
 * Each op is compared with the last `ok` or `info` op whose position is known. Unlike Jepsen, we
 * keep the position when a key is unassigned, because assignments do not affect producers. A crash
 * clears it, because a new producer's sends are not ordered with the old one's.
 *
 * Skips between ops are not checked, since other producers write in between.
 */

import { FunctionCode } from "../../observe/history/table.ts";
import { type Evidence, type FindingCollector, processName, weakAcks } from "./findings.ts";
import { INFO, OK } from "./indexed-history.ts";

export function findSendOrder(evidence: Evidence, collector: FindingCollector): void {
  const { history, orders } = evidence;
  const { ops, outcome, sends } = history;
  /** For each process and key, the last row in `sends` with a known position. */
  const lastRowOf = new Map<number, Map<number, number>>();
  for (let position = 0; position < ops.length; position++) {
    const process = ops.process[position]!;
    if (ops.functionAt(position) === FunctionCode.Crash) lastRowOf.delete(process);
    if (outcome[position] !== OK && outcome[position] !== INFO) continue;
    const from = sends.start[position]!;
    const to = sends.start[position + 1]!;
    for (let row = from; row < to; row++) {
      if (orders.sendIndex[row]! < 0) continue;
      let lastRow = lastRowOf.get(process);
      if (lastRow === undefined) lastRowOf.set(process, (lastRow = new Map()));
      const before = lastRow.get(sends.key[row]!);
      lastRow.set(sends.key[row]!, row);
      // Order within one op is checked in internal-order.ts.
      if (before === undefined || before >= from) continue;
      const delta = orders.sendIndex[row]! - orders.sendIndex[before]!;
      if (delta < 1) report(evidence, collector, { before, row, delta });
    }
  }
}

function report(
  { history, orders }: Evidence,
  collector: FindingCollector,
  step: { before: number; row: number; delta: number },
): void {
  const { before, row, delta } = step;
  const { ops, sends } = history;
  const describe = () => {
    const key = history.keys[sends.key[row]!]!;
    const order = orders.byKey[sends.key[row]!]!;
    const [earlier, later] = [ops.at(sends.op[before]!), ops.at(sends.op[row]!)];
    const values = [before, row].map((at) => history.values.textOf(sends.value[at]!));
    const offsets = [before, row].map((at) => order.offsets[orders.sendIndex[at]!]!);
    return {
      key,
      ops: [earlier.index, later.index],
      offsets,
      values,
      delta,
      observed:
        `${key}: ${processName(later.process)} sent "${values[0]}" in op ${earlier.index} and` +
        ` "${values[1]}" in op ${later.index}, but they are stored at offsets ${offsets[0]}` +
        ` and ${offsets[1]}`,
    };
  };
  // With weak acks, the earlier record may be lost and its offset reused.
  collector.report("nonmonotonic-send", describe, weakAcks(history, sends.op[before]!));
}
