/** Decodes the parts of broker-to-controller requests that the checks need. */
import { Reader } from "../protocol/reader.ts";
import { int32, string, uuid } from "../protocol/schema.ts";

/** The length, API key, version and correlation id. */
const HEADER = 12;
/** The fields that are read here are the same in all versions. */
const FLEXIBLE = { number: 0, flexible: true };

/** `bytes` is a flexible-version request with its length prefix. */
export function bodyOfRequest(bytes: Uint8Array): Reader {
  const reader = new Reader(bytes, HEADER);
  reader.skip(Math.max(0, reader.int16()));
  reader.varuint();
  return reader;
}

/** The incarnation id in a BrokerRegistration request. */
export function incarnationIn(bytes: Uint8Array): string {
  const reader = bodyOfRequest(bytes);
  int32.codec.read(reader, FLEXIBLE);
  string.codec.read(reader, FLEXIBLE);
  return uuid.codec.read(reader, FLEXIBLE);
}
