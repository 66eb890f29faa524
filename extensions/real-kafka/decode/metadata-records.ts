/**
 * Decodes the records of Kafka's metadata log for the cluster view. Records that the view does not
 * use, such as credentials, become no-ops so that offsets stay correct.
 */
import type { MetadataRecord } from "../../../src/model/protocol/metadata-records.ts";
import { textToBytes } from "../../../src/protocol/bytes.ts";
import { TOPIC_RESOURCE } from "../../../src/protocol/constants.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import type { Bytes, Record } from "../../../src/protocol/records.ts";
import {
  array,
  bool,
  int8,
  int16,
  int32,
  int64,
  string,
  struct,
  type Type,
  uint16,
  uuid,
} from "../../../src/protocol/schema.ts";

type Kind = (reader: Reader, version: number) => MetadataRecord;

function kind<T>({ codec }: Type<T>, convert: (value: T) => MetadataRecord): Kind {
  return (reader, version) => convert(codec.read(reader, { number: version, flexible: true }));
}

const NOTHING: MetadataRecord = { type: "NoOp" };
const UNCHANGED = -2;
const ids = array(int32);
const maybeIds = ids.nullable().or(null as never);

const registerBroker = kind(
  struct({
    brokerId: int32,
    isMigratingZkBroker: bool.since(2),
    incarnationId: uuid,
    brokerEpoch: int64,
    endPoints: array(struct({ name: string, host: string, port: uint16, securityProtocol: int16 })),
    features: array(
      struct({ name: string, minSupportedVersion: int16, maxSupportedVersion: int16 }),
    ),
    rack: string.nullable(),
    fenced: bool.or(true),
    inControlledShutdown: bool.since(1),
  }),
  ({ isMigratingZkBroker: _, endPoints: __, features: ___, ...record }) => ({
    type: "RegisterBroker",
    ...record,
  }),
);

const ofBroker = struct({ brokerId: int32, brokerEpoch: int64 });

const partition = kind(
  struct({
    partitionId: int32.or(-1),
    topicId: uuid,
    replicas: ids,
    isr: ids,
    removingReplicas: ids,
    addingReplicas: ids,
    leader: int32.or(-1),
    leaderRecoveryState: int8.tagged(0),
    leaderEpoch: int32.or(-1),
    partitionEpoch: int32.or(-1),
    directories: array(uuid).since(1),
    eligibleLeaderReplicas: maybeIds.since(2).tagged(1),
    lastKnownElr: maybeIds.since(2).tagged(2),
  }),
  ({ directories: _, eligibleLeaderReplicas, lastKnownElr, ...record }) => ({
    type: "Partition",
    ...record,
    eligibleLeaderReplicas: eligibleLeaderReplicas ?? [],
    lastKnownElr: lastKnownElr ?? [],
  }),
);

const partitionChange = kind(
  struct({
    partitionId: int32.or(-1),
    topicId: uuid,
    isr: maybeIds.tagged(0),
    leader: int32.tagged(1).or(UNCHANGED),
    replicas: maybeIds.tagged(2),
    removingReplicas: maybeIds.tagged(3),
    addingReplicas: maybeIds.tagged(4),
    leaderRecoveryState: int8.tagged(5).or(-1),
    eligibleLeaderReplicas: maybeIds.since(1).tagged(6),
    lastKnownElr: maybeIds.since(1).tagged(7),
  }),
  ({ partitionId, topicId, leader, leaderRecoveryState, ...lists }) => ({
    type: "PartitionChange",
    partitionId,
    topicId,
    ...(leader === UNCHANGED ? {} : { leader }),
    ...(leaderRecoveryState < 0 ? {} : { leaderRecoveryState }),
    ...Object.fromEntries(Object.entries(lists).filter(([, list]) => list !== null)),
  }),
);

const clientQuota = kind(
  struct({
    entity: array(struct({ entityType: string, entityName: string.nullable() })),
    key: string,
    // The halves of a float64, which no other message has.
    high: int32,
    low: int32,
    remove: bool,
  }),
  ({ high, low, ...quota }) => {
    const bits = new DataView(new ArrayBuffer(8));
    bits.setInt32(0, high);
    bits.setInt32(4, low);
    return { type: "NoOp", quota: { ...quota, value: bits.getFloat64(0) } };
  },
);

const accessControlEntry = kind(
  struct({
    id: uuid,
    resourceType: int8,
    resourceName: string.nullable(),
    patternType: int8,
    principal: string,
    host: string,
    operation: int8,
    permissionType: int8,
  }),
  (acl) => ({ type: "NoOp", acl }),
);

/** The decoders, by Kafka's record type. */
const KINDS: { readonly [key: number]: Kind } = {
  0: registerBroker,
  1: kind(ofBroker, (record) => ({ type: "UnregisterBroker", ...record })),
  2: kind(struct({ name: string, topicId: uuid }), (record) => ({ type: "Topic", ...record })),
  3: partition,
  4: kind(
    struct({ resourceType: int8, resourceName: string, name: string, value: string.nullable() }),
    ({ resourceType, ...record }) => ({
      type: "Config",
      ...(resourceType === TOPIC_RESOURCE ? {} : { resourceType }),
      ...record,
    }),
  ),
  5: partitionChange,
  7: kind(ofBroker, (record) => ({ type: "BrokerRegistrationChange", ...record, fenced: true })),
  8: kind(ofBroker, (record) => ({ type: "BrokerRegistrationChange", ...record, fenced: false })),
  9: kind(struct({ topicId: uuid }), (record) => ({ type: "RemoveTopic", ...record })),
  12: kind(struct({ name: string, featureLevel: int16 }), (record) => ({
    type: "FeatureLevel",
    ...record,
  })),
  14: clientQuota,
  15: kind(struct({ brokerId: int32, brokerEpoch: int64, nextProducerId: int64 }), (record) => ({
    type: "ProducerIds",
    ...record,
  })),
  17: kind(
    struct({
      brokerId: int32,
      brokerEpoch: int64,
      fenced: int8.tagged(0),
      inControlledShutdown: int8.since(1).tagged(1),
    }),
    ({ fenced, inControlledShutdown, ...record }) => ({
      type: "BrokerRegistrationChange",
      ...record,
      ...(fenced === 0 ? {} : { fenced: fenced > 0 }),
      ...(inControlledShutdown === 0 ? {} : { inControlledShutdown: true }),
    }),
  ),
  18: accessControlEntry,
  19: kind(struct({ id: uuid }), ({ id }) => ({ type: "NoOp", removedAcl: id })),
  21: (reader) => ({ type: "NoOp", migration: reader.int8() }),
  23: () => ({ type: "NoOp", transaction: "begin" }),
  24: () => ({ type: "NoOp", transaction: "end" }),
  25: () => ({ type: "NoOp", transaction: "abort" }),
  27: (reader) => ({ type: "NoOp", registeredController: reader.int32() }),
  28: kind(struct({ topicName: string }), (record) => ({ type: "ClearElr", ...record })),
};

export function readMetadataRecord({ value }: Record): MetadataRecord {
  const reader = readerOf(value);
  reader.varuint();
  const known = KINDS[reader.varuint()];
  const version = reader.varuint();
  return known === undefined ? NOTHING : known(reader, version);
}

export const ControlType = {
  LEADER_CHANGE: 2,
  SNAPSHOT_HEADER: 3,
  SNAPSHOT_FOOTER: 4,
  KRAFT_VERSION: 5,
  VOTERS: 6,
} as const;

export const VOTERS_RECORD = struct({
  version: int16,
  voters: array(
    struct({
      voterId: int32,
      voterDirectoryId: uuid,
      endpoints: array(struct({ name: string, host: string, port: uint16 })),
      kraftVersions: struct({ min: int16, max: int16 }),
    }),
  ),
});

const votersRecord = kind(VOTERS_RECORD, ({ voters }) => ({
  type: "Voters",
  voters: voters.map(({ voterId, voterDirectoryId }) => ({ voterId, voterDirectoryId })),
}));

/** Decodes a record of a control batch. `voters` are the current voters. */
export function readControlRecord(
  { key, value }: Record,
  voters: readonly number[],
): MetadataRecord {
  const ofKey = readerOf(key);
  ofKey.skip(2);
  const [type, reader] = [ofKey.int16(), readerOf(value)];
  if (type === ControlType.VOTERS) return votersRecord(reader, 0);
  if (type !== ControlType.LEADER_CHANGE && type !== ControlType.KRAFT_VERSION) return NOTHING;
  reader.skip(2);
  if (type === ControlType.KRAFT_VERSION) return { type: "NoOp", kraftVersion: reader.int16() };
  return { type: "LeaderChange", leaderId: reader.int32(), voters };
}

function readerOf(bytes: Bytes | null): Reader {
  return new Reader(textToBytes(bytes ?? ""));
}
