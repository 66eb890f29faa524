/**
 * Removes the timestamps from the bootstrap checkpoint that Kafka's storage tool writes, so that
 * all installations are identical.
 */
import { crc32c } from "../../../src/protocol/crc32c.ts";
import { CONTROL, HEADER, OVERHEAD } from "../../../src/protocol/record-batch.ts";

const CRC_AT = 17;
const ATTRIBUTES_AT = 21;
const TIMESTAMPS_AT = [27, 35];
/**
 * The first record's value ends with a timestamp and empty tagged fields, followed by an empty
 * header list.
 */
const TIME_FROM_END = 10;

export function normalCheckpoint(file: Uint8Array): Uint8Array {
  const bytes = Uint8Array.from(file);
  const view = new DataView(bytes.buffer);
  for (let at = 0; bytes.length - at >= HEADER; ) {
    const length = view.getInt32(at + 8) + OVERHEAD;
    for (const place of TIMESTAMPS_AT) view.setBigInt64(at + place, 0n);
    const isControl = (view.getInt16(at + ATTRIBUTES_AT) & CONTROL) !== 0;
    if (at === 0 && isControl) view.setBigInt64(length - TIME_FROM_END, 0n);
    view.setUint32(at + CRC_AT, crc32c(bytes.subarray(at + ATTRIBUTES_AT, at + length)));
    at += length;
  }
  return bytes;
}
