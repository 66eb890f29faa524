/**
 * Record batches as brokers keep and send them: compacted ones have gaps, and the last may be cut off. What
 * clients send comes through `readBatches`, which refuses both.
 */

import { decompress } from "../apps/compression.ts";
import { crc32c } from "../protocol/crc32c.ts";
import { Reader } from "../protocol/reader.ts";
import {
  COMPRESSIONS,
  CONTROL,
  HEADER,
  LOG_APPEND_TIME,
  OVERHEAD,
  readRecord,
  TRANSACTIONAL,
} from "../protocol/record-batch.ts";
import type { Record, RecordBatch } from "../protocol/records.ts";

const CRC_AT = 17;
/** Of a batch that the cleaner has written anew, though it may have all its records. */
const DELETE_HORIZON = 0x40;

export interface StoredBatches {
  readonly batches: readonly RecordBatch[];
  /** Bytes of the batches that are whole. */
  readonly length: number;
}

/** `skipsDamaged`: leaves out batches with a wrong checksum, as a disk may have them. */
export function readStoredBatches(bytes: Uint8Array, { skipsDamaged = false } = {}): StoredBatches {
  const batches: RecordBatch[] = [];
  let at = 0;
  while (bytes.length - at >= HEADER) {
    const length = new Reader(bytes, at + 8).int32() + OVERHEAD;
    if (length < HEADER || length > bytes.length - at) break;
    const batch = bytes.subarray(at, at + length);
    if (!skipsDamaged || isIntact(batch)) batches.push(readBatch(batch));
    at += length;
  }
  return { batches, length: at };
}

function isIntact(batch: Uint8Array): boolean {
  return new Reader(batch, CRC_AT).uint32() === crc32c(batch.subarray(CRC_AT + 4)) >>> 0;
}

function readBatch(bytes: Uint8Array): RecordBatch {
  const reader = new Reader(bytes);
  const baseOffset = reader.int64();
  reader.skip(4);
  const partitionLeaderEpoch = reader.int32();
  reader.skip(1);
  const crc = reader.uint32();
  const attributes = reader.int16();
  const lastOffsetDelta = reader.int32();
  const baseTimestamp = reader.int64();
  const maxTimestamp = reader.int64();
  const producerId = reader.int64();
  const producerEpoch = reader.int16();
  const baseSequence = reader.int32();
  const count = reader.int32();
  const compression = COMPRESSIONS[attributes & 7] ?? "none";
  const body = reader.take(reader.remaining);
  const kept = readRecords(
    compression === "none" ? body : decompress(compression, body),
    count,
    baseTimestamp,
  );
  const isWhole = count === lastOffsetDelta + 1 && (attributes & DELETE_HORIZON) === 0;
  return {
    baseOffset,
    partitionLeaderEpoch,
    lastOffsetDelta,
    producerId,
    producerEpoch,
    baseSequence,
    isTransactional: (attributes & TRANSACTIONAL) !== 0,
    isControl: (attributes & CONTROL) !== 0,
    timestampType: (attributes & LOG_APPEND_TIME) === 0 ? "CreateTime" : "LogAppendTime",
    baseTimestamp,
    maxTimestamp,
    records: isWhole ? [...kept.values()] : withGaps(kept, lastOffsetDelta + 1),
    sizeInBytes: bytes.length,
    crc: crc | 0,
    cleaned: isWhole ? null : { kept: [...kept.keys()], deleteHorizonMs: -1 },
  };
}

/** By their place in the batch. */
function readRecords(
  bytes: Uint8Array,
  count: number,
  baseTimestamp: number,
): ReadonlyMap<number, Record> {
  const reader = new Reader(bytes);
  const records = new Map<number, Record>();
  for (let i = 0; i < count; i++) {
    const { delta, record } = readRecord(reader, baseTimestamp);
    records.set(delta, record);
  }
  return records;
}

const GONE: Record = { timestamp: -1, key: null, value: null, headers: [] };

/** A batch has a record at each of its offsets; `cleaned` tells which of them are left. */
function withGaps(kept: ReadonlyMap<number, Record>, length: number): Record[] {
  return Array.from({ length }, (_, position) => kept.get(position) ?? GONE);
}
