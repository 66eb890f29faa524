/** Gives a probe's batch the gzip codec. The core has no compressor, so the records are in one stored block. */
import {
  packBatch,
  readBatches,
  readBatchHeader,
  writeBatches,
} from "../../protocol/record-batch.ts";
import type { RecordBatch } from "../../protocol/records.ts";

/** The header of RFC 1952, and the first byte of a final stored block. */
const HEADER = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff, 1];

export function gzipped(batch: RecordBatch): RecordBatch {
  const plain = writeBatches([batch]);
  return readBatches(
    packBatch(plain, "gzip", gzip),
    () => readBatchHeader(plain).body,
  )[0] as RecordBatch;
}

function gzip(bytes: Uint8Array): Uint8Array {
  const { length } = bytes;
  const word = (value: number): number[] => [value, value >> 8, value >> 16, value >> 24];
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return Uint8Array.from([
    ...HEADER,
    ...word(length | (~length << 16)),
    ...bytes,
    ...word(~crc),
    ...word(length),
  ]);
}
