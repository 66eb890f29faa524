/** Writes the metadata records and the messages between servers that the product only reads. */
import { WIRE_APIS } from "../../../../src/protocol/apis.ts";
import { bytesToText } from "../../../../src/protocol/bytes.ts";
import { writeRequest, writeResponse } from "../../../../src/protocol/frame.ts";
import { newBatch } from "../../../../src/protocol/records.ts";
import { array, int16, int32, int64, string, uuid } from "../../../../src/protocol/schema.ts";
import { Writer } from "../../../../src/protocol/writer.ts";

function encoder({ codec }) {
  return (value) => {
    const writer = new Writer();
    codec.write(writer, value, { number: 0, flexible: true });
    return [...writer.written()];
  };
}

const short = encoder(int16);
export const int = encoder(int32);
export const long = encoder(int64);
const text = encoder(string);
const ids = encoder(array(int32));
const idBytes = (name) => encoder(uuid)(idOf(name));
const NO_TAGS = 0;
const NULL = 0;
const EMPTY = 1;

/** A number stands for one byte. */
export const bytesOf = (...parts) => Uint8Array.from(parts.flat(Infinity));

/** The UUID of a topic or an incarnation. */
export function idOf(name) {
  return Buffer.alloc(16, name).toString("base64url");
}

/** A field's position is its tag. */
function tagged(...fields) {
  const present = fields.flatMap((bytes, tag) => (bytes ? [[tag, bytes.length, bytes]] : []));
  return [present.length, present];
}

export function record(value, key = null) {
  return { timestamp: 1, key, value, headers: [] };
}

const metadata = (type, version, ...fields) =>
  record(bytesToText(bytesOf(1, type, version, fields)));

export const noOp = () => metadata(20, 0, NO_TAGS);
export const transaction = (content, commits) => [
  metadata(23, 0, NO_TAGS),
  content,
  metadata(commits ? 24 : 25, 0, NO_TAGS),
];
export const featureLevel = (name, level) => metadata(12, 0, text(name), short(level), NO_TAGS);
export const topicRecord = (name) => metadata(2, 0, text(name), idBytes(name), NO_TAGS);
export const topicConfig = (topic, name, value) =>
  metadata(4, 0, 2, text(topic), text(name), text(value), NO_TAGS);
export const registration = (broker, incarnation, epoch) =>
  metadata(0, 0, int(broker), idBytes(incarnation), long(epoch), EMPTY, EMPTY, NULL, 1, NO_TAGS);
export const fencing = ({ id, epoch }) => metadata(7, 0, int(id), long(epoch), NO_TAGS);
export const unfencing = ({ id, epoch }) => metadata(8, 0, int(id), long(epoch), NO_TAGS);

/** Partition 0, which broker 1 leads. */
export function partitionRecord(topic, leaderEpoch = 0, partitionEpoch = 0) {
  const lists = [ids([1, 2, 3]), ids([1, 2, 3]), EMPTY, EMPTY];
  return metadata(
    3,
    0,
    int(0),
    idBytes(topic),
    lists,
    [1, leaderEpoch, partitionEpoch].map(int),
    NO_TAGS,
  );
}

export function partitionChange({ topic = "orders", isr, leader, replicas, removing, eligible }) {
  const list = (members) => members && ids(members);
  const tags = tagged(
    list(isr),
    leader && int(leader),
    list(replicas),
    list(removing),
    null,
    null,
    list(eligible),
  );
  return metadata(5, 1, int(0), idBytes(topic), tags);
}

export function leaderChange(leader) {
  const value = bytesToText(bytesOf(short(0), int(leader)));
  return newBatch({ records: [record(value, "\0\0\0\x02")], isControl: true });
}

function request(api, version, ...body) {
  const header = [int(0), short(0), short(version), int(0), short(-1), NO_TAGS];
  return { type: `${api}.request`, bytes: bytesOf(header, body) };
}

function success(api, ...body) {
  const header = [int(0), int(0), NO_TAGS];
  return { type: `${api}.response`, bytes: bytesOf(header, int(0), short(0), body) };
}

export const registrationRequest = (broker, incarnation) =>
  request("BrokerRegistration", 0, int(broker), text("cluster"), idBytes(incarnation));
export const heartbeatRequest = ({ id, epoch }, offset) =>
  request("BrokerHeartbeat", 0, int(id), long(epoch), long(offset), 0, 0);
export const heartbeatResponse = () => success("BrokerHeartbeat", 1, 0);
export const producerIds = (start) => success("AllocateProducerIds", long(start), int(1000));

/** The ID and the epoch of a ZooKeeper-based controller, and the receiver's broker epoch. */
const FROM_CONTROLLER = [int(1), int(1), long(1)];

export function updateMetadata(liveBrokers) {
  const endpoint = [int(9092), text("host"), text("PLAINTEXT"), short(0), NO_TAGS];
  const brokers = liveBrokers.map((id) => [int(id), 2, endpoint, NULL, NO_TAGS]);
  return request("UpdateMetadata", 7, FROM_CONTROLLER, EMPTY, brokers.length + 1, brokers, NO_TAGS);
}

/** A StopReplica request that deletes partition 0, and its response. */
export function replicaDeletion(topic, leaderEpoch, errorCode) {
  const topics = [2, text(topic), 2, int(0), int(leaderEpoch), 1, NO_TAGS, NO_TAGS];
  const errors = [2, text(topic), int(0), short(errorCode), NO_TAGS];
  const bytes = bytesOf(int(0), int(0), NO_TAGS, short(0), errors, NO_TAGS);
  return {
    request: request("StopReplica", 3, FROM_CONTROLLER, topics, NO_TAGS),
    response: { type: "StopReplica.response", bytes },
  };
}

export function alterPartition(topic, { leader, leaderEpoch, partitionEpoch }, isr) {
  const members = isr.map((id) => [int(id), long(1), NO_TAGS]);
  const partition = [
    int(0),
    int(leaderEpoch),
    isr.length + 1,
    members,
    0,
    int(partitionEpoch),
    NO_TAGS,
  ];
  return request(
    "AlterPartition",
    3,
    int(leader),
    long(1),
    2,
    idBytes(topic),
    2,
    partition,
    NO_TAGS,
    NO_TAGS,
  );
}

export function fetchRequest(replicaId, topic, fields) {
  const header = { version: 12, correlationId: 0, clientId: null };
  const body = { replicaId, topics: [{ topic, partitions: [{ partition: 0, ...fields }] }] };
  return { type: "Fetch.request", bytes: writeRequest(WIRE_APIS.Fetch, header, body) };
}

export function fetchResponse(topic, fields) {
  const body = { responses: [{ topic, partitions: [{ partitionIndex: 0, ...fields }] }] };
  return { type: "Fetch.response", bytes: writeResponse(WIRE_APIS.Fetch, 12, 0, body) };
}
