/**
 * The records in `__consumer_offsets` that hold a consumer group's state, with Kafka's record types
 * and fields [CGP-1, CGP-2].
 */

import { bytesToText, textToBytes } from "../../../../protocol/bytes.ts";
import { Reader, WireError } from "../../../../protocol/reader.ts";
import type { Bytes, Record } from "../../../../protocol/records.ts";
import {
  array,
  bytes,
  int8,
  int32,
  int64,
  optional,
  string,
  struct,
  Type,
  uuid,
  type ValueOf,
} from "../../../../protocol/schema.ts";
import { Writer } from "../../../../protocol/writer.ts";
import { ByteReader, ByteWriter } from "../../../protocol/byte-format.ts";
import { required } from "../offset-records.ts";

const heldPartitions = array(
  struct({ topicId: uuid, partitions: array(int32), assignmentEpochs: array(int32).tagged(0) }),
);

const classicMember = struct({
  sessionTimeoutMs: int32,
  supportedProtocols: array(struct({ name: string, metadata: bytes })),
});

/** In a tagged field, Kafka marks a null struct with 0 instead of -1. */
const maybeClassicMember = new Type<ValueOf<typeof classicMember> | null>({
  ...optional(classicMember).codec,
  read: (reader, at) => (reader.int8() > 0 ? classicMember.codec.read(reader, at) : null),
}).nullable();

/** `named` is true if the key has a member ID or a pattern after the group ID. */
const TYPES = {
  epoch: { type: 3, named: false, value: struct({ epoch: int32, metadataHash: int64.tagged(0) }) },
  member: {
    type: 5,
    named: true,
    value: struct({
      instanceId: string.nullable(),
      rackId: string.nullable(),
      clientId: string,
      clientHost: string,
      subscribedTopicNames: array(string),
      subscribedTopicRegex: string,
      rebalanceTimeoutMs: int32,
      serverAssignor: string.nullable(),
      /** Null unless the member uses the classic protocol [CGP-60]. */
      classic: maybeClassicMember.tagged(0),
    }),
  },
  targetEpoch: {
    type: 6,
    named: false,
    value: struct({ assignmentEpoch: int32, assignmentTimestamp: int64.tagged(0) }),
  },
  target: {
    type: 7,
    named: true,
    value: struct({ topicPartitions: array(struct({ topicId: uuid, partitions: array(int32) })) }),
  },
  assignment: {
    type: 8,
    named: true,
    value: struct({
      memberEpoch: int32,
      previousMemberEpoch: int32,
      state: int8,
      assignedPartitions: heldPartitions,
      partitionsPendingRevocation: heldPartitions,
    }),
  },
  pattern: {
    type: 16,
    named: true,
    value: struct({ topics: array(string), version: int64, timestamp: int64 }),
  },
} as const;

type Kind = keyof typeof TYPES;
export type RecordValue<K extends Kind> = ValueOf<(typeof TYPES)[K]["value"]>;

/** `name` is the member ID, the pattern, or empty. `value` is null for a tombstone. */
export type GroupRecord = {
  [K in Kind]: { readonly kind: K; readonly name: string; readonly value: RecordValue<K> | null };
}[Kind];

export interface Entry {
  readonly key: Bytes;
  readonly value: Bytes | null;
}

const VERSION = { number: 0, flexible: true };

export function encodeRecord(group: string, { kind, name, value }: GroupRecord): Entry {
  const { type, named, value: schema } = TYPES[kind];
  const key = new ByteWriter().int16(type).string(group);
  if (named) key.string(name);
  if (value === null) return { key: key.bytes, value };
  const writer = new Writer();
  writer.int16(VERSION.number);
  schema.codec.write(writer, value as never, VERSION);
  return { key: key.bytes, value: bytesToText(writer.written()) };
}

/** Returns null for a record of another type. Throws RangeError on malformed bytes. */
export function decodeRecord({ key, value }: Record): [group: string, GroupRecord] | null {
  const keyReader = new ByteReader(required(key));
  const type = keyReader.int16();
  const kind = (Object.keys(TYPES) as Kind[]).find((one) => TYPES[one].type === type);
  if (kind === undefined) return null;
  const group = required(keyReader.string());
  const name = TYPES[kind].named ? required(keyReader.string()) : "";
  if (value === null) return [group, { kind, name, value }];
  try {
    const reader = new Reader(textToBytes(value));
    reader.int16();
    const decoded = TYPES[kind].value.codec.read(reader, VERSION);
    return [group, { kind, name, value: decoded } as GroupRecord];
  } catch (error) {
    throw error instanceof WireError ? new RangeError(error.message) : error;
  }
}
