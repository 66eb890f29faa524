/** Decodes the records of `__consumer_offsets`. */
import { textToBytes } from "../../protocol/bytes.ts";
import { Reader } from "../../protocol/reader.ts";
import type { Bytes, Record, RecordBatch } from "../../protocol/records.ts";
import { array, int32, struct, uuid } from "../../protocol/schema.ts";

/** The record types, with which their keys start. */
const OFFSET = "\x00\x01";
const CLASSIC_GROUP = "\x00\x02";
const GROUP_EPOCH = "\x00\x03";
const MEMBER = "\x00\x05";
const TARGET_EPOCH = "\x00\x06";
const TARGET = "\x00\x07";
const ASSIGNMENT = "\x00\x08";

const TARGET_VALUE = array(struct({ topicId: uuid, partitions: array(int32) }));

export type Target = readonly {
  readonly topicId: string;
  readonly partitions: readonly number[];
}[];

export type GroupRecord = { readonly group: string } & (
  | { type: "classicGroup"; value: ClassicGroup | null; isDowngrade: boolean }
  // `keptTarget` is null unless the batch converts a classic group without a rebalance.
  | { type: "epoch"; hasLostMember: boolean; keptTarget: Target | null }
  | { type: "member"; key: Bytes; isClassic: boolean }
  | { type: "memberRemoved"; key: Bytes }
  | { type: "epochRemoved" | "targetEpoch" }
);

/** Decodes a record about a group's membership, in the context of its batch. Returns null for others. */
export function decodeGroupRecord({ key, value }: Record, batch: RecordBatch): GroupRecord | null {
  if (key === null || batch.isControl || key.startsWith(OFFSET)) return null;
  const group = groupOf(key);
  const valuesOf = (type: string): (Bytes | null)[] =>
    batch.records
      .filter((one) => one.key?.startsWith(type) && groupOf(one.key) === group)
      .map((one) => one.value);
  const removes = (type: string): boolean => valuesOf(type).includes(null);
  if (key.startsWith(CLASSIC_GROUP)) {
    const stored = value === null ? null : classicGroupOf(value);
    return { type: "classicGroup", group, value: stored, isDowngrade: removes(GROUP_EPOCH) };
  }
  if (key.startsWith(MEMBER)) {
    if (value === null) return { type: "memberRemoved", group, key };
    return { type: "member", group, key, isClassic: isClassicMember(value) };
  }
  if (key.startsWith(TARGET_EPOCH)) return { type: "targetEpoch", group };
  if (!key.startsWith(GROUP_EPOCH)) return null;
  if (value === null) return { type: "epochRemoved", group };
  // A conversion writes one epoch, and a rebalance another. The replaced member's target is removed.
  const isKept = removes(CLASSIC_GROUP) && removes(TARGET) && valuesOf(GROUP_EPOCH).length === 1;
  const keptTarget = isKept ? valuesOf(TARGET).flatMap(targetOf) : null;
  return { type: "epoch", group, hasLostMember: removes(MEMBER), keptTarget };
}

/** A key starts with a 16-bit version. Offset commits and transaction markers have 0 or 1 [GRP-3]. */
export function isMembership({ key }: Record): boolean {
  return key === null || key.charCodeAt(0) !== 0 || key.charCodeAt(1) > 1;
}

export function groupOf(key: Bytes): string {
  return key.slice(4, 4 + key.charCodeAt(2) * 256 + key.charCodeAt(3));
}

function targetOf(value: Bytes | null): Target {
  if (value === null) return [];
  const reader = readerOf(value);
  return TARGET_VALUE.codec.read(reader, { number: reader.int16(), flexible: true });
}

const readerOf = (bytes: Bytes): Reader => new Reader(textToBytes(bytes));
const string = (reader: Reader): string => reader.text(Math.max(0, reader.int16()));

export interface StoredAssignment {
  readonly group: string;
  readonly memberId: string;
  /** The member epoch. */
  readonly epoch: number;
  readonly assigned: Target;
}

/** Decodes the partitions that a consumer group has assigned to a member. Returns null for other records. */
export function assignmentOf({ key, value }: Record): StoredAssignment | null {
  if (value === null || !key?.startsWith(ASSIGNMENT)) return null;
  const group = groupOf(key);
  const reader = readerOf(value);
  const number = reader.int16();
  const epoch = reader.int32();
  // Skip the member's previous epoch and its state.
  reader.skip(5);
  const assigned = TARGET_VALUE.codec.read(reader, { number, flexible: true });
  return { group, memberId: string(readerOf(key.slice(4 + group.length))), epoch, assigned };
}

/** Decodes a committed offset. `input` is the name of its partition. */
export function offsetOf({ key, value }: Record): { input: string; offset: number } | null {
  if (value === null || !key?.startsWith(OFFSET)) return null;
  const reader = readerOf(key.slice(4 + groupOf(key).length));
  return { input: `${string(reader)}-${reader.int32()}`, offset: readerOf(value.slice(2)).int64() };
}

interface Members {
  /** The topics that they subscribe to. */
  readonly topics: Set<string>;
  /** By partition name: the ID of the member that has it. */
  readonly assigned: Map<string, string>;
}

interface ClassicGroup {
  readonly generation: number;
  readonly assignor: string;
  readonly leader: string;
  readSize(): number;
  /** Only for the record of a downgrade, whose members are known to be consumers. */
  readMembers(): Members;
}

/** Decodes the start of a classic group: version, protocol type, generation, assignor and leader. */
function classicGroupOf(value: Bytes): ClassicGroup {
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
    readSize: () => readerOf(value.slice(reader.at + 8)).int32(),
    readMembers: () => membersOf(readerOf(value.slice(reader.at + 8))),
  };
}

function membersOf(reader: Reader): Members {
  const members: Members = { topics: new Set(), assigned: new Map() };
  /** A subscription and an assignment both start with a version and an array of topics. */
  const eachTopic = (read: (topic: string, rest: Reader) => void): void => {
    const inner = new Reader(reader.take(reader.int32()));
    if (inner.remaining === 0) return;
    inner.int16();
    for (let left = inner.int32(); left > 0; left--) read(string(inner), inner);
  };
  for (let left = reader.int32(); left > 0; left--) {
    const memberId = string(reader);
    // Skip the instance ID, client ID, host and two timeouts.
    for (let i = 0; i < 3; i++) string(reader);
    reader.skip(8);
    eachTopic((topic) => members.topics.add(topic));
    eachTopic((topic, rest) => {
      for (let i = rest.int32(); i > 0; i--)
        members.assigned.set(`${topic}-${rest.int32()}`, memberId);
    });
  }
  return members;
}

/** True if a consumer group's member has classic metadata, which is the only tagged field of its record. */
function isClassicMember(value: Bytes): boolean {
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
