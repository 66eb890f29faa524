/**
 * Removes the records of external clients from a history. Their sends are not recorded, so the
 * checkers cannot know whether a value was sent once, twice or never.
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
  // Without built-in producers, there is nothing left to check.
  if (sent.size === 0) return new HistoryTable();
  const own = (one: MicroOp): MicroOp =>
    one.f === "send"
      ? one
      : { ...one, records: one.records.filter((record) => sent.has(nameOf(record))) };
  return HistoryTable.from(ops.map((op) => ({ ...op, value: op.value.map(own) })));
}
