/** Finds and decodes a group's records in a batch of `__consumer_offsets`. */
import { textToBytes } from "../../protocol/bytes.ts";
import { Reader } from "../../protocol/reader.ts";
import type { Bytes, Record } from "../../protocol/records.ts";

/** The record types, with which their keys start. */
const OFFSET = "\x00\x01";
export const CLASSIC_GROUP = "\x00\x02";
export const GROUP_EPOCH = "\x00\x03";
export const MEMBER = "\x00\x05";
export const TARGET_EPOCH = "\x00\x06";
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

const readerOf = (bytes: Bytes): Reader => new Reader(textToBytes(bytes));
const string = (reader: Reader): string => reader.text(Math.max(0, reader.int16()));

/** Decodes a committed offset. `input` is the name of its partition. */
export function offsetOf({ key, value }: Record): { input: string; offset: number } | null {
  if (value === null || !key?.startsWith(OFFSET)) return null;
  const reader = readerOf(key.slice(4 + groupOf(key).length));
  return { input: `${string(reader)}-${reader.int32()}`, offset: readerOf(value.slice(2)).int64() };
}

interface Members {
  /** The topics that they subscribe to, and the names of the partitions that they have. */
  readonly topics: Set<string>;
  readonly assigned: Set<string>;
}

interface ClassicGroup {
  readonly generation: number;
  readonly assignor: string;
  readonly leader: string;
  /** Only for the record of a downgrade, whose members are known to be consumers. */
  readMembers(): Members;
}

/** Decodes the start of a classic group: version, protocol type, generation, assignor and leader. */
export function classicGroupOf(value: Bytes): ClassicGroup {
  const reader = readerOf(value);
  reader.int16();
  string(reader);
  const generation = reader.int32();
  const assignor = string(reader);
  const leader = string(reader);
  // A timestamp precedes the members.
  return {
    generation,
    assignor,
    leader,
    readMembers: () => membersOf(readerOf(value.slice(reader.at + 8))),
  };
}

function membersOf(reader: Reader): Members {
  const members: Members = { topics: new Set(), assigned: new Set() };
  /** A subscription and an assignment both start with a version and an array of topics. */
  const eachTopic = (read: (topic: string, rest: Reader) => void): void => {
    const inner = new Reader(reader.take(reader.int32()));
    if (inner.remaining === 0) return;
    inner.int16();
    for (let left = inner.int32(); left > 0; left--) read(string(inner), inner);
  };
  for (let left = reader.int32(); left > 0; left--) {
    // Skip the member ID, instance ID, client ID, host and two timeouts.
    for (let i = 0; i < 4; i++) string(reader);
    reader.skip(8);
    eachTopic((topic) => members.topics.add(topic));
    eachTopic((topic, rest) => {
      for (let i = rest.int32(); i > 0; i--) members.assigned.add(`${topic}-${rest.int32()}`);
    });
  }
  return members;
}

/** True if a consumer group's member has classic metadata, which is the only tagged field of its record. */
export function isClassicMember(value: Bytes): boolean {
  const reader = readerOf(value.slice(2));
  const skipStrings = (count: number): void => {
    for (let i = 0; i < count; i++) reader.skip(Math.max(0, reader.varuint() - 1));
  };
  // Skip three IDs and the host, the topics, the pattern, the rebalance timeout and the assignor.
  skipStrings(4);
  skipStrings(reader.varuint() - 1);
  skipStrings(1);
  reader.skip(4);
  skipStrings(1);
  // The number of tagged fields, the tag and the size follow. A null takes one byte.
  return reader.varuint() > 0 && reader.varuint() === 0 && reader.varuint() > 1;
}
