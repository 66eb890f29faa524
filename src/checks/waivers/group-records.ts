/** Finds a group's records in a batch of `__consumer_offsets`. */
import type { Bytes, Record } from "../../protocol/records.ts";

/** The record types, with which their keys start. */
export const CLASSIC_GROUP = "\x00\x02";
export const GROUP_EPOCH = "\x00\x03";
export const TARGET = "\x00\x07";

export function groupOf(key: Bytes): string {
  return key.slice(4, 4 + key.charCodeAt(2) * 256 + key.charCodeAt(3));
}

export function valuesOf(
  records: readonly Record[],
  type: string,
  group: string,
): (Bytes | null)[] {
  const own = records.filter(({ key }) => key?.startsWith(type) && groupOf(key) === group);
  return own.map(({ value }) => value);
}
