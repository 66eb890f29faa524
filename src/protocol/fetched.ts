/**
 * Decodes the records in a Fetch response, as a consumer does.
 *
 * A broker truncates its response at a byte limit, so the last batch may be partial and is fetched
 * again in full. Compacted batches have gaps. Transaction markers are skipped, and so are aborted
 * records under `read_committed`.
 */
import { Reader } from "./reader.ts";
import { type Decompress, readBatchHeader, readRecord, splitBatches } from "./record-batch.ts";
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
  for (const one of splitBatches(bytes)) {
    const { fields: batch, count, compression = "none", body } = readBatchHeader(one);
    const lastOffset = batch.baseOffset + batch.lastOffsetDelta;
    nextOffset = Math.max(nextOffset, lastOffset + 1);
    while ((transactions[0]?.firstOffset ?? Number.POSITIVE_INFINITY) <= lastOffset) {
      abortedProducers.add((transactions.shift() as AbortedTransaction).producerId);
    }
    if (batch.isControl) {
      abortedProducers.delete(batch.producerId);
      continue;
    }
    if (batch.isTransactional && abortedProducers.has(batch.producerId)) continue;
    const reader = new Reader(compression === "none" ? body : decompress(compression, body));
    for (let i = 0; i < count; i++) {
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
