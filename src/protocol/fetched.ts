/**
 * Decodes the records in a Fetch response, as a consumer does.
 *
 * A broker truncates its response at a byte limit, so the last batch may be partial and is fetched
 * again in full. Compacted batches have gaps. Transaction markers are skipped, and so are aborted
 * records under `read_committed`.
 */
import { Reader } from "./reader.ts";
import {
  COMPRESSIONS,
  CONTROL,
  type Decompress,
  HEADER,
  LOG_APPEND_TIME,
  OVERHEAD,
  readRecord,
  TRANSACTIONAL,
} from "./record-batch.ts";
import type { Record } from "./records.ts";

export interface FetchedRecord extends Record {
  readonly offset: number;
  readonly timestampType: "CreateTime" | "LogAppendTime";
}

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
}

export interface Fetched {
  readonly records: readonly FetchedRecord[];
  /** The offset to fetch next. */
  readonly nextOffset: number;
}

/**
 * `from` is the requested offset. Records before it in the first batch are skipped. Throws
 * WireError.
 */
export function readFetched(
  bytes: Uint8Array,
  from: number,
  decompress: Decompress,
  aborted: readonly AbortedTransaction[] = [],
): Fetched {
  const records: FetchedRecord[] = [];
  const transactions = [...aborted].sort((a, b) => a.firstOffset - b.firstOffset);
  const abortedProducers = new Set<number>();
  let nextOffset = from;
  for (let at = 0; bytes.length - at >= HEADER; ) {
    const length = new Reader(bytes, at + 8).int32() + OVERHEAD;
    if (length < HEADER || length > bytes.length - at) break;
    const batch = readHeader(new Reader(bytes, at, at + length));
    at += length;
    nextOffset = Math.max(nextOffset, batch.lastOffset + 1);
    while ((transactions[0]?.firstOffset ?? Number.POSITIVE_INFINITY) <= batch.lastOffset) {
      abortedProducers.add((transactions.shift() as AbortedTransaction).producerId);
    }
    if (batch.isControl) {
      abortedProducers.delete(batch.producerId);
      continue;
    }
    if (batch.isTransactional && abortedProducers.has(batch.producerId)) continue;
    const plain =
      batch.compression === "none" ? batch.body : decompress(batch.compression, batch.body);
    const reader = new Reader(plain);
    for (let i = 0; i < batch.count; i++) {
      const { delta, record } = readRecord(reader, batch.baseTimestamp);
      const offset = batch.baseOffset + delta;
      if (offset < from) continue;
      const { timestampType } = batch;
      const timestamp = timestampType === "LogAppendTime" ? batch.maxTimestamp : record.timestamp;
      records.push({ ...record, timestamp, offset, timestampType });
    }
  }
  return { records, nextOffset };
}

function readHeader(reader: Reader) {
  const baseOffset = reader.int64();
  // Length, leader epoch, magic and checksum.
  reader.skip(13);
  const attributes = reader.int16();
  const lastOffset = baseOffset + reader.int32();
  const baseTimestamp = reader.int64();
  const maxTimestamp = reader.int64();
  const producerId = reader.int64();
  reader.skip(6);
  const count = reader.int32();
  return {
    baseOffset,
    lastOffset,
    baseTimestamp,
    maxTimestamp,
    producerId,
    count,
    compression: COMPRESSIONS[attributes & 7] ?? "none",
    timestampType: (attributes & LOG_APPEND_TIME) === 0 ? "CreateTime" : "LogAppendTime",
    isTransactional: (attributes & TRANSACTIONAL) !== 0,
    isControl: (attributes & CONTROL) !== 0,
    body: reader.take(reader.remaining),
  } as const;
}
