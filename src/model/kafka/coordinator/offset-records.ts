/**
 * Keys and values of `__consumer_offsets` [GRP-3], byte for byte as Kafka 3.9 writes them: committed
 * offsets (key version 1, value version 3) and groups (key version 2, value version 3).
 */

import type { Bytes, Record } from "../../../protocol/records.ts";
import { ByteReader, ByteWriter } from "../../protocol/byte-format.ts";

const OFFSET_KEY = 1;
const GROUP_KEY = 2;
const VALUE_VERSION = 3;

export interface CommittedOffset {
  readonly offset: number;
  /** The leader epoch of the last consumed record, or -1 if unknown. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  /** By the coordinator's wall clock. */
  readonly commitTimestamp: number;
}

export interface StoredMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /** For the chosen protocol only [GRP-64]. */
  readonly subscription: Bytes;
  readonly assignment: Bytes;
}

export interface StoredGroup {
  readonly protocolType: string;
  readonly generation: number;
  readonly protocol: string | null;
  readonly leader: string | null;
  readonly currentStateTimestamp: number;
  readonly members: readonly StoredMember[];
}

/** A decoded record. `value` is null for a tombstone. */
export type StoredRecord =
  | {
      readonly kind: "offset";
      readonly group: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: CommittedOffset | null;
    }
  | { readonly kind: "group"; readonly group: string; readonly value: StoredGroup | null };

export function offsetKey(group: string, topic: string, partition: number): Bytes {
  return new ByteWriter().int16(OFFSET_KEY).string(group).string(topic).int32(partition).bytes;
}

export function groupKey(group: string): Bytes {
  return new ByteWriter().int16(GROUP_KEY).string(group).bytes;
}

export function offsetValue(committed: CommittedOffset): Bytes {
  const writer = new ByteWriter().int16(VALUE_VERSION).int64(committed.offset);
  writer.int32(committed.leaderEpoch).string(committed.metadata);
  return writer.int64(committed.commitTimestamp).bytes;
}

export function groupValue(group: StoredGroup): Bytes {
  const writer = new ByteWriter().int16(VALUE_VERSION).string(group.protocolType);
  writer.int32(group.generation).string(group.protocol).string(group.leader);
  writer.int64(group.currentStateTimestamp);
  return writer.array(group.members, (member) => {
    writer.string(member.memberId).string(member.groupInstanceId);
    writer.string(member.clientId).string(member.clientHost);
    writer.int32(member.rebalanceTimeoutMs).int32(member.sessionTimeoutMs);
    writer.blob(member.subscription).blob(member.assignment);
  }).bytes;
}

/** For a field that Kafka's schema does not allow to be null. Throws RangeError. */
export function required(field: Bytes | null): Bytes {
  if (field === null) throw new RangeError("a required field is null");
  return field;
}

/** Throws RangeError on malformed bytes. Returns null for unknown key versions. */
export function readStored({ key, value }: Record): StoredRecord | null {
  const reader = new ByteReader(required(key));
  const version = reader.int16();
  const group = required(reader.string());
  if (version === GROUP_KEY) {
    return { kind: "group", group, value: value === null ? null : readGroup(value) };
  }
  if (version > OFFSET_KEY) return null;
  const topic = required(reader.string());
  const partition = reader.int32();
  const committed = value === null ? null : readOffset(value);
  return { kind: "offset", group, topic, partition, value: committed };
}

function readOffset(value: Bytes): CommittedOffset {
  const reader = new ByteReader(value);
  reader.int16();
  return {
    offset: reader.int64(),
    leaderEpoch: reader.int32(),
    metadata: required(reader.string()),
    commitTimestamp: reader.int64(),
  };
}

function readGroup(value: Bytes): StoredGroup {
  const reader = new ByteReader(value);
  reader.int16();
  return {
    protocolType: required(reader.string()),
    generation: reader.int32(),
    protocol: reader.string(),
    leader: reader.string(),
    currentStateTimestamp: reader.int64(),
    members: reader.array(() => ({
      memberId: required(reader.string()),
      groupInstanceId: reader.string(),
      clientId: required(reader.string()),
      clientHost: required(reader.string()),
      rebalanceTimeoutMs: reader.int32(),
      sessionTimeoutMs: reader.int32(),
      subscription: required(reader.blob()),
      assignment: required(reader.blob()),
    })),
  };
}
