/** Finds UNKNOWN_SERVER_ERROR in responses. Kafka sends it for an exception that it did not expect. */
import { Reader } from "../../../src/protocol/reader.ts";
import type { Message } from "../network/broker-traffic.ts";

const UNKNOWN_SERVER_ERROR = -1;
/** The length, the correlation id and the header's empty tagged fields. */
const HEADER = 9;
const THROTTLE_TIME = 4;
/** These responses start with a throttle time and an error code in all the versions that are used. */
const STARTS_WITH_ERROR = new Set(
  [
    ...["AlterPartition", "AllocateProducerIds", "BrokerRegistration", "BrokerHeartbeat"],
    ...["FetchMetadata", "FetchSnapshot", "ShareFetch", "ShareAcknowledge"],
    ...["ConsumerGroupHeartbeat", "ShareGroupHeartbeat", "StreamsGroupHeartbeat"],
  ].map((api) => `${api}.response`),
);

/** Searches a decoded response at every level. */
export function hasServerError(response: unknown): boolean {
  if (typeof response !== "object" || response === null) return false;
  return Object.entries(response).some(([field, value]) => {
    if (field === "errorCode" || field.endsWith("ErrorCode")) return value === UNKNOWN_SERVER_ERROR;
    return field !== "records" && hasServerError(value);
  });
}

/** Reads only the top-level error code of a response that is not decoded. */
export function startsWithServerError({ type, bytes }: Message): boolean {
  if (!STARTS_WITH_ERROR.has(type)) return false;
  return new Reader(bytes, HEADER + THROTTLE_TIME).int16() === UNKNOWN_SERVER_ERROR;
}
