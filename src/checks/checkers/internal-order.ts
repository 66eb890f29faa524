/**
 * `int-poll-skip`, `int-nonmonotonic-poll`, `int-send-skip` and `int-nonmonotonic-send`: the order
 * of one key's records within a single op.
 *
 * Jepsen assumes that two consecutive records are adjacent if either position is unknown. We skip a
 * send with an unknown position and compare the ones around it, which must still be in order. No
 * skip is reported across it, because it may be the record in between.
 */

import type { AnomalyName } from "./anomaly.ts";
import {
  type Evidence,
  type FindingCollector,
  plural,
  skippedValues,
  weakAcks,
} from "./findings.ts";
import type { RowTable } from "./indexed-history.ts";
import { distance, isHidden } from "./reader-view.ts";
import { rebalancedKeys } from "./rebalanced-keys.ts";

export function findInternalPollOrder(evidence: Evidence, collector: FindingCollector): void {
  findInternalOrder(evidence, collector, {
    table: evidence.history.reads,
    indexes: evidence.orders.readIndex,
    verb: "polled",
    skip: "int-poll-skip",
    nonmonotonic: "int-nonmonotonic-poll",
  });
}

export function findInternalSendOrder(evidence: Evidence, collector: FindingCollector): void {
  findInternalOrder(evidence, collector, {
    table: evidence.history.sends,
    indexes: evidence.orders.sendIndex,
    verb: "sent",
    skip: "int-send-skip",
    nonmonotonic: "int-nonmonotonic-send",
  });
}

interface Direction {
  readonly table: RowTable;
  /** Each row's index in the version order. */
  readonly indexes: Int32Array;
  readonly verb: "polled" | "sent";
  readonly skip: AnomalyName;
  readonly nonmonotonic: AnomalyName;
}

function findInternalOrder(
  evidence: Evidence,
  collector: FindingCollector,
  direction: Direction,
): void {
  const { history } = evidence;
  const { table, indexes } = direction;
  // For each key, the last row with a known position and the last row without one. Rows from
  // earlier ops are recognized by their op, so the arrays never need clearing.
  const lastRow = new Int32Array(history.keys.length).fill(-1);
  const unknownRow = new Int32Array(history.keys.length).fill(-1);
  let rebalanced: ReadonlySet<number> | null = null;
  let rebalancedOp = -1;
  for (let row = 0; row < table.op.length; row++) {
    const position = table.op[row]!;
    const key = table.key[row]!;
    if (indexes[row]! < 0) {
      unknownRow[key] = row;
      continue;
    }
    const before = lastRow[key]!;
    lastRow[key] = row;
    if (before < 0 || table.op[before] !== position) continue;
    let delta = indexes[row]! - indexes[before]!;
    if (delta === 1) continue;
    if (delta > 1 && unknownRow[key]! > before) continue;
    if (direction.verb === "polled") {
      delta = distance(evidence, { before, row });
      if (delta === 1) continue;
      if (rebalancedOp !== position) rebalanced = rebalancedKeys(history, position);
      rebalancedOp = position;
      if (rebalanced?.has(key) === true) continue;
    }
    report(evidence, collector, { direction, before, row, delta });
  }
}

function report(
  evidence: Evidence,
  collector: FindingCollector,
  jump: { direction: Direction; before: number; row: number; delta: number },
): void {
  const { direction, before, row, delta } = jump;
  const { history, orders } = evidence;
  const { table, indexes, verb } = direction;
  const position = table.op[row]!;
  const describe = () => {
    const keyId = table.key[row]!;
    const order = orders.byKey[keyId]!;
    const key = history.keys[keyId]!;
    const [first, second] = [
      history.values.textOf(table.value[before]!),
      history.values.textOf(table.value[row]!),
    ];
    const offsets = [order.offsets[indexes[before]!]!, order.offsets[indexes[row]!]!];
    const seen = verb === "polled" ? { isHidden: isHidden(evidence, row) } : {};
    const gap = { after: indexes[before]!, before: indexes[row]!, ...seen };
    const how = delta > 1 ? `skipping ${plural(delta - 1, "known record")}` : "not moving forward";
    return {
      key,
      ops: [history.ops.indexAt(position)],
      offsets,
      values: [first, second],
      delta,
      ...(delta > 1 ? { skipped: skippedValues(history, order, gap) } : {}),
      observed:
        `${key}: op ${history.ops.indexAt(position)} ${verb} "${first}" (offset ${offsets[0]}) and` +
        ` then "${second}" (offset ${offsets[1]}): ${how}`,
    };
  };
  // With weak acks, the first record may be lost and the next one stored at a lower offset.
  const outside = delta < 1 && verb === "sent" ? weakAcks(history, position) : null;
  collector.report(delta > 1 ? direction.skip : direction.nonmonotonic, describe, outside);
}
