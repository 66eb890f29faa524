/**
 * The data that a partition has when the load starts.
 *
 * It is a series of batches of one size, each with one offset, of leader epoch 0 and without a producer ID.
 * Their content is not simulated. Any range of them is one `RecordBatch` without records, so logs, fetches and
 * checks pay for the number of ranges, and not for the number of bytes.
 */
import { finish, mix, mixLong } from "../sim/index.ts";
import type { ExistingData, RecordBatch, WholeBatch } from "./records.ts";

/** Consecutive batches of existing data. */
export interface ExistingRange extends WholeBatch {
  readonly existing: ExistingData;
}

const NO_RECORDS: RecordBatch["records"] = Object.freeze([]);

export function isExisting(batch: RecordBatch): batch is ExistingRange {
  return batch.existing !== undefined;
}

/** The offset after the last batch. */
export function existingEnd({ bytes, batchBytes }: ExistingData): number {
  return Math.ceil(bytes / batchBytes);
}

/** The size of the batches in [from, to). */
export function bytesBetween(data: ExistingData, from: number, to: number): number {
  const { bytes, batchBytes } = data;
  return Math.max(0, Math.min(to * batchBytes, bytes) - from * batchBytes);
}

export function timestampAt(data: ExistingData, offset: number): number {
  const newer = existingEnd(data) - 1 - offset;
  return data.newest - Math.floor((newer / existingEnd(data)) * data.spanMs);
}

/** The batches in [from, to), which must not be empty. */
export function existingRange(data: ExistingData, from: number, to: number): ExistingRange {
  return {
    baseOffset: from,
    partitionLeaderEpoch: 0,
    lastOffsetDelta: to - from - 1,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    isTransactional: false,
    isControl: false,
    timestampType: "CreateTime",
    baseTimestamp: timestampAt(data, from),
    maxTimestamp: timestampAt(data, to - 1),
    records: NO_RECORDS,
    sizeInBytes: bytesBetween(data, from, to),
    crc: 0,
    cleaned: null,
    existing: data,
  };
}

/** Cuts a range of existing data to [from, to), which must overlap it. Any other batch stays whole. */
export function clipped<Batch extends RecordBatch>(
  batch: Batch,
  from: number,
  to: number,
): Batch | ExistingRange {
  if (batch.existing === undefined) return batch;
  const end = batch.baseOffset + batch.lastOffsetDelta + 1;
  if (from <= batch.baseOffset && end <= to) return batch;
  return existingRange(batch.existing, Math.max(from, batch.baseOffset), Math.min(to, end));
}

/** Returns one range for both, or null unless they are existing data and `next` follows `first` directly. */
export function joined(first: RecordBatch, next: RecordBatch): ExistingRange | null {
  if (first.existing === undefined || first.existing !== next.existing) return null;
  if (first.baseOffset + first.lastOffsetDelta + 1 !== next.baseOffset) return null;
  return existingRange(
    first.existing,
    first.baseOffset,
    next.baseOffset + next.lastOffsetDelta + 1,
  );
}

/** Extends a log's running hash over [from, to). The result does not depend on how fetches divided the range. */
export function chainExisting(prefix: number, from: number, to: number): number {
  return (prefix + hashOfOffset(to) - hashOfOffset(from)) | 0;
}

function hashOfOffset(offset: number): number {
  return finish(mix(mixLong(29, offset), 0));
}

/** The first offset of the range with a timestamp at or after `timestamp`, or the range's end. */
export function firstOffsetAt(range: ExistingRange, timestamp: number): number {
  let low = range.baseOffset;
  let high = low + range.lastOffsetDelta + 1;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (timestampAt(range.existing, middle) < timestamp) low = middle + 1;
    else high = middle;
  }
  return low;
}
