/** Decodes the parts of the messages between brokers and controllers that the checks need. */
import { Reader } from "../../../src/protocol/reader.ts";
import { int16, int32, int64, string, uuid } from "../../../src/protocol/schema.ts";
import type { Message } from "../network/broker-traffic.ts";

/** The length, API key, version and correlation id. */
const HEADER = 12;
/** The length, correlation id, empty tagged fields and throttle time. */
const RESPONSE_HEADER = 13;
/** The broker's ID, its epoch and its metadata offset. */
const HEARTBEAT_START = 20;
const UNREGISTER_BROKER = 64;
/** The fields that are read here are the same in all versions. */
const FLEXIBLE = { number: 0, flexible: true };

/** `bytes` is a flexible-version request with its length prefix. */
export function bodyOfRequest(bytes: Uint8Array): Reader {
  const reader = new Reader(bytes, HEADER);
  reader.skip(Math.max(0, reader.int16()));
  reader.varuint();
  return reader;
}

/** The broker that sent a registration or a heartbeat. -1 for any other request. */
export function senderOf({ type, bytes }: Message): number {
  const isOfBroker = type === "BrokerRegistration.request" || type === "BrokerHeartbeat.request";
  return isOfBroker ? bodyOfRequest(bytes).int32() : -1;
}

/** The incarnation id in a BrokerRegistration request. */
export function incarnationIn(bytes: Uint8Array): string {
  const reader = bodyOfRequest(bytes);
  int32.codec.read(reader, FLEXIBLE);
  string.codec.read(reader, FLEXIBLE);
  return uuid.codec.read(reader, FLEXIBLE);
}

/** The start of a BrokerHeartbeat request. */
export function heartbeatIn(bytes: Uint8Array): {
  broker: number;
  brokerEpoch: number;
  metadataOffset: number;
} {
  const reader = bodyOfRequest(bytes);
  return {
    broker: int32.codec.read(reader, FLEXIBLE),
    brokerEpoch: int64.codec.read(reader, FLEXIBLE),
    metadataOffset: int64.codec.read(reader, FLEXIBLE),
  };
}

/** The block in an AllocateProducerIds response, or null if it has an error. */
export function producerIdsIn(bytes: Uint8Array): { start: number; length: number } | null {
  const reader = new Reader(bytes, RESPONSE_HEADER);
  if (int16.codec.read(reader, FLEXIBLE) !== 0) return null;
  return { start: int64.codec.read(reader, FLEXIBLE), length: int32.codec.read(reader, FLEXIBLE) };
}

/** True if a BrokerHeartbeat request has `wantFence` or `wantShutDown`. */
export function wantsToLeave(bytes: Uint8Array): boolean {
  const reader = bodyOfRequest(bytes);
  reader.skip(HEARTBEAT_START);
  return reader.int16() !== 0;
}

/** True if a BrokerHeartbeat response has no error, and the broker is not fenced. */
export function isHeartbeatAccepted(bytes: Uint8Array): boolean {
  const reader = new Reader(bytes, RESPONSE_HEADER);
  const [errorCode, _isCaughtUp, isFenced] = [reader.int16(), reader.int8(), reader.int8()];
  return errorCode === 0 && isFenced === 0;
}

/** True if an Envelope request forwards UnregisterBroker. */
export function isUnregistration(bytes: Uint8Array): boolean {
  const reader = bodyOfRequest(bytes);
  reader.varuint();
  return reader.int16() === UNREGISTER_BROKER;
}
