/**
 * Clients from outside leave no history, so a history cannot judge what they wrote: whether a value was ever
 * sent, or sent twice. Their records are left out of what was read.
 */
import type { MicroOp } from "../observe/history/history.ts";
import { HistoryTable } from "../observe/history/table.ts";

export function withoutStrangers(history: HistoryTable): HistoryTable {
  const ops = history.list();
  const sent = new Set<string>();
  const nameOf = ({ key, value }: { readonly key: string; readonly value: string }) =>
    `${key} ${value}`;
  for (const { value } of ops) {
    for (const one of value) if (one.f === "send") sent.add(nameOf(one));
  }
  // Without a load of its own the trial's history says nothing.
  if (sent.size === 0) return new HistoryTable();
  const own = (one: MicroOp): MicroOp =>
    one.f === "send"
      ? one
      : { ...one, records: one.records.filter((record) => sent.has(nameOf(record))) };
  return HistoryTable.from(ops.map((op) => ({ ...op, value: op.value.map(own) })));
}
