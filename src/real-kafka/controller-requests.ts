/** What brokers ask their controllers, as far as the checks want to know it. */
import { Reader } from "../protocol/reader.ts";
import { int32, string, uuid } from "../protocol/schema.ts";

/** Its length, key and version, and its correlation id. */
const HEADER = 12;
/** All versions begin alike. */
const FLEXIBLE = { number: 0, flexible: true };

/** `bytes`: a flexible request, with the length before it. */
export function bodyOfRequest(bytes: Uint8Array): Reader {
  const reader = new Reader(bytes, HEADER);
  reader.skip(Math.max(0, reader.int16()));
  reader.varuint();
  return reader;
}

/** Of a BrokerRegistration: the id that the broker's process has drawn for itself. */
export function incarnationIn(bytes: Uint8Array): string {
  const reader = bodyOfRequest(bytes);
  int32.codec.read(reader, FLEXIBLE);
  string.codec.read(reader, FLEXIBLE);
  return uuid.codec.read(reader, FLEXIBLE);
}
