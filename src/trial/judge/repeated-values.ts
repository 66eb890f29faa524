/**
 * Makes an application's values unique, as the checkers require. Repeated sends of one value get a
 * numeric suffix, and each polled record is attributed to the send acknowledged at its offset.
 *
 * A record at an unacknowledged offset is attributed to an indeterminate send. If there is none, it
 * is a duplicate. This is the fallback for the records that `RecordIdentities` cannot follow, as on real Kafka.
 */
import type { MicroOp, Op } from "../../observe/history/history.ts";
import { FunctionCode, HistoryTable, Type } from "../../observe/history/table.ts";

interface SendOfValue {
  readonly name: string;
  outcome: Op["type"];
  offset: number | null;
}

/** The distinct names given to the sends of one value. */
interface Copies {
  readonly first: string;
  /** The names of acknowledged sends, by offset. */
  readonly reported: ReadonlyMap<number, string>;
  /** The names of the sends without an offset that no record has been attributed to yet. */
  readonly open: string[];
}

export function withDistinctValues(history: HistoryTable): HistoryTable {
  if (!sendsRepeat(history)) return history;
  const ops = history.list();
  const sends = new Map<string, SendOfValue[]>();
  /** The open send of each logical process. */
  const open = new Map<number, SendOfValue>();
  const ofOp = new Map<number, SendOfValue>();
  for (const { index, process, type, f, value } of ops) {
    const [one] = value;
    if (f !== "send" || one?.f !== "send" || value.length !== 1) continue;
    let sent = open.get(process);
    if (type === "invoke" || sent === undefined) {
      const place = `${one.key} ${one.value}`;
      const same = sends.get(place) ?? [];
      const name = same.length === 0 ? one.value : `${one.value} (${same.length + 1})`;
      sent = { name, outcome: type, offset: null };
      same.push(sent);
      sends.set(place, same);
      open.set(process, sent);
    }
    ofOp.set(index, sent);
    if (type === "invoke") continue;
    sent.outcome = type;
    sent.offset = one.offset;
    open.delete(process);
  }
  const repeated = new Map<string, Copies>();
  for (const [place, same] of sends) if (same.length > 1) repeated.set(place, copiesOf(same));
  if (repeated.size === 0) return history;
  const named = new Map<string, string>();
  const nameOf = (key: string, value: string, offset: number): string => {
    const copies = repeated.get(`${key} ${value}`);
    if (copies === undefined) return value;
    const place = `${key}@${offset} ${value}`;
    const name =
      named.get(place) ?? copies.reported.get(offset) ?? copies.open.shift() ?? copies.first;
    named.set(place, name);
    return name;
  };
  const rename = (index: number, one: MicroOp): MicroOp => {
    if (one.f === "send") return { ...one, value: ofOp.get(index)?.name ?? one.value };
    const records = one.records.map((record) => ({
      ...record,
      value: nameOf(record.key, record.value, record.offset),
    }));
    return { ...one, records };
  };
  return HistoryTable.from(
    ops.map((op) => ({ ...op, value: op.value.map((one) => rename(op.index, one)) })),
  );
}

/** True if two sends have the same value. Otherwise, the history needs no changes. */
function sendsRepeat(history: HistoryTable): boolean {
  const sent = new Uint8Array(history.values.length);
  for (let position = 0; position < history.length; position++) {
    if (history.functionAt(position) !== FunctionCode.Send) continue;
    if (history.typeAt(position) !== Type.Invoke) continue;
    const from = history.rowStart(position);
    for (let row = from; row < (history.rowEnd[position] as number); row++) {
      const value = history.rowValue[row] as number;
      if (sent[value] === 1) return true;
      sent[value] = 1;
    }
  }
  return false;
}

function copiesOf(same: readonly SendOfValue[]): Copies {
  const reported = new Map<number, string>();
  const open: string[] = [];
  for (const { name, outcome, offset } of same) {
    if (offset === null) {
      open.push(name);
    } else if (outcome === "ok" && !reported.has(offset)) reported.set(offset, name);
  }
  return { first: (same[0] as SendOfValue).name, reported, open };
}
