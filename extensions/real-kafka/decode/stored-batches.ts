/**
 * Reads record batches as brokers store and serve them. Unlike a client's batches, which `readBatches`
 * validates, these may have gaps left by compaction, and the last one may be incomplete.
 */

import { ErrorCode } from "../../../src/protocol/errors.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import {
  isIntact,
  readBatchHeader,
  readRecord,
  splitBatches,
} from "../../../src/protocol/record-batch.ts";
import type { Record, RecordBatch } from "../../../src/protocol/records.ts";
import { decompress } from "../../runtime/compression.ts";

/** An attribute of batches that the cleaner has rewritten, even if they still have all their records. */
const DELETE_HORIZON = 0x40;
/** A batch starts with its base offset and the length of the rest. */
const LENGTH_AT = 8;
const LOG_OVERHEAD = 12;
/** Stands in for a compacted record, because the model's batches have an entry for every offset. */
const REMOVED: Record = { timestamp: -1, key: null, value: null, headers: [] };

export interface StoredBatches {
  readonly batches: readonly RecordBatch[];
  /** The total size of the complete batches, in bytes. */
  readonly length: number;
}

/** The base offsets of the batches that have a wrong checksum, or whose length leads beyond the bytes. */
export function damagedOffsets(bytes: Uint8Array): number[] {
  const all = splitBatches(bytes);
  const rest = bytes.subarray(all.reduce((sum, { length }) => sum + length, 0));
  return [...all.filter((one) => !isIntact(one)), rest]
    .filter(({ length }) => length >= 8)
    .map((one) => Number(new DataView(one.buffer, one.byteOffset).getBigInt64(0)));
}

/** Restores damaged batch lengths in place, if the checksum confirms the size that `sizeAt` remembers. */
export function repairLengths(
  bytes: Buffer,
  sizeAt: (baseOffset: number) => number | undefined,
): void {
  for (let at = 0; at + LOG_OVERHEAD <= bytes.length; ) {
    const size = sizeAt(Number(bytes.readBigInt64BE(at)));
    if (size !== undefined && at + size <= bytes.length && isIntact(bytes.subarray(at, at + size)))
      bytes.writeInt32BE(size - LOG_OVERHEAD, at + LENGTH_AT);
    at += LOG_OVERHEAD + bytes.readUInt32BE(at + LENGTH_AT);
  }
}

/** With `skipsDamaged`, batches with a wrong checksum are left out. */
export function readStoredBatches(bytes: Uint8Array, { skipsDamaged = false } = {}): StoredBatches {
  const all = splitBatches(bytes);
  const batches = (skipsDamaged ? all.filter(isIntact) : all).map(readStoredBatch);
  return { batches, length: all.reduce((sum, { length }) => sum + length, 0) };
}

/** A consumer verifies checksums. It gets the batches before a corrupt one, and then an error [LOG-16]. */
export function readFetched(bytes: Uint8Array): {
  records: readonly RecordBatch[];
  errorCode?: number;
} {
  const all = splitBatches(bytes);
  const corrupt = all.findIndex((one) => !isIntact(one));
  const records = (corrupt < 0 ? all : all.slice(0, corrupt)).map(readStoredBatch);
  return corrupt === 0 ? { records, errorCode: ErrorCode.CORRUPT_MESSAGE } : { records };
}

/** False if the cleaner has rewritten the batch. */
export function isAsWritten(header: ReturnType<typeof readBatchHeader>): boolean {
  const { fields, attributes, count } = header;
  return count === fields.lastOffsetDelta + 1 && (attributes & DELETE_HORIZON) === 0;
}

function readStoredBatch(bytes: Uint8Array): RecordBatch {
  const header = readBatchHeader(bytes);
  const { fields, count, compression = "none", body } = header;
  const reader = new Reader(compression === "none" ? body : decompress(compression, body));
  const records = new Array<Record>(fields.lastOffsetDelta + 1).fill(REMOVED);
  const kept: number[] = [];
  while (kept.length < count) {
    const { delta, record } = readRecord(reader, fields.baseTimestamp);
    records[delta] = record;
    kept.push(delta);
  }
  return {
    ...fields,
    records,
    cleaned: isAsWritten(header) ? null : { kept, deleteHorizonMs: -1 },
  };
}
