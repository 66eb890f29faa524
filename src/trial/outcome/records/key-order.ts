/**
 * Follows each record key across partitions. Offsets order a key's records only while the key stays in one
 * partition, so this looks at the order in which each reader first polled them.
 */
import type { HistoryTable } from "../../../observe/history/table.ts";
import type { Micros } from "../../../sim/index.ts";
import { isRead, polledRows, type Readers } from "./readers.ts";
import type { RecordOutcomes } from "./records.ts";

/** A reader first polled `value` after `later`, a later record of the same key. Both are value IDs. */
export interface Inversion {
  readonly reader: string;
  readonly value: number;
  readonly later: number;
  readonly at: Micros;
}

export interface KeyOrder {
  /** What could not be checked and why, or null. */
  readonly unchecked: string | null;
  readonly inversions: readonly Inversion[];
}

export function keyOrderOf(ops: HistoryTable, records: RecordOutcomes, readers: Readers): KeyOrder {
  if (ops.recordKeys.length === 0)
    return { unchecked: "the order of each key, because no record had one", inversions: [] };
  const moved = movedKeys(ops);
  // In one partition, the order of offsets is the order of reading.
  if (moved.size === 0) return { unchecked: null, inversions: [] };
  const inversions: Inversion[] = [];
  const seen = new Set<string>();
  /** By reader and key: the latest record that was read, for each partition and producer. */
  const latest = new Map<string, Map<string, number>>();
  for (let position = 0; position < ops.length; position++) {
    const process = ops.process[position] as number;
    const name = readers.of(process)?.name;
    if (name === undefined || !isRead(ops, position)) continue;
    const reader = readers.client(process)?.application ?? name;
    for (const row of polledRows(ops, position)) {
      const value = ~(ops.rowValue[row] as number);
      const key = moved.get(value);
      if (key === undefined || seen.has(`${value} ${reader}`)) continue;
      seen.add(`${value} ${reader}`);
      const read = latest.get(`${reader}\n${key}`) ?? new Map<string, number>();
      latest.set(`${reader}\n${key}`, read);
      const later = [...read.values()].find((other) => follows(other, value, ops, records));
      if (later !== undefined)
        inversions.push({ reader: name, value, later, at: ops.time[position] as number });
      const stream = `${ops.values.keys[value]} ${records.producer[value]}`;
      const known = read.get(stream) ?? value;
      if ((records.sendRow[value] as number) >= (records.sendRow[known] as number))
        read.set(stream, value);
    }
  }
  const isUnread = (value: number): boolean =>
    records.isAcknowledged(value) &&
    readers.all.every(({ partitions }) => !partitions.has(ops.values.keys[value] as number));
  const unchecked =
    seen.size === 0 || [...moved.keys()].some(isUnread)
      ? "the order of a key in several partitions, because no consumer read them all"
      : null;
  return { unchecked, inversions };
}

/** True if `other` is in another partition, and its producer or an acknowledgment put it after `value`. */
function follows(
  other: number,
  value: number,
  ops: HistoryTable,
  records: RecordOutcomes,
): boolean {
  const { producer, sendRow, sentAt, endedAt } = records;
  if (ops.values.keys[other] === ops.values.keys[value]) return false;
  if (producer[other] === producer[value])
    return (sendRow[other] as number) > (sendRow[value] as number);
  return records.isAcknowledged(value) && (sentAt[other] as number) > (endedAt[value] as number);
}

/** Returns the topic and key of each record whose key went to more than one partition, by value ID. */
function movedKeys({ keys, recordKeys, values }: HistoryTable): Map<number, string> {
  const topics = keys.map((key) => key.slice(0, key.lastIndexOf("-")));
  const byName = new Map(topics.map((topic) => [topic, new Map<string, number>()]));
  /** By partition, its topic's keys with their partition, or -1 if they have several. */
  const homes = topics.map((topic) => byName.get(topic) as Map<string, number>);
  let hasMoved = false;
  recordKeys.forEach((key, value) => {
    if (key === undefined) return;
    const partition = values.keys[value] as number;
    const home = homes[partition]?.get(key);
    if (home !== partition) homes[partition]?.set(key, home === undefined ? partition : -1);
    hasMoved ||= home !== undefined && home !== partition;
  });
  const moved = new Map<number, string>();
  for (const [value, key] of hasMoved ? recordKeys.entries() : []) {
    const partition = values.keys[value] as number;
    if (key !== undefined && homes[partition]?.get(key) === -1)
      moved.set(value, `${topics[partition]} ${key}`);
  }
  return moved;
}
