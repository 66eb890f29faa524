/**
 * Records and v2 record batches as immutable values [LOG-1].
 *
 * A batch is the unit of appending, replication, sequence checking and checksumming. Compression
 * and byte layout are in record-batch.ts. Keys and values are `Bytes`: strings with one byte per
 * UTF-16 unit, because strings are immutable, hash well and need no copying.
 */
import { finish, hashPadded, hashString, mix, mixLong } from "../sim/index.ts";

/** Bytes as a string of units 0..255. */
export type Bytes = string;

/** One record in a batch. */
export interface Record {
  /** Milliseconds of the producer's wall clock (CreateTime), or of the broker's (LogAppendTime). */
  readonly timestamp: number;
  readonly key: Bytes | null;
  readonly value: Bytes | null;
  readonly headers: readonly (readonly [string, Bytes])[];
  /** Identifies the record in the history if its value is null or not unique. Kafka ignores it. */
  alias?: Bytes;
  /** Set if the history leaves the record out. Both of these fields are set before the record is sent. */
  isUncounted?: true;
}

/** Returns what identifies a record within its partition: its alias, or else its value. */
export function identityOf(record: Pick<Record, "value" | "alias"> | undefined): Bytes | null {
  return record?.alias ?? record?.value ?? null;
}

/**
 * The effect of compaction on a batch [LOG-51]. The batch keeps its offsets and sequence numbers,
 * but readers see only the retained records.
 */
export interface Cleaned {
  /** Indexes of the retained records, in ascending order. */
  readonly kept: readonly number[];
  /**
   * The time in milliseconds after which tombstones can be removed, or -1 if the cleaner has seen
   * none [LOG-52].
   */
  readonly deleteHorizonMs: number;
}

/** A batch of records, with the fields of Kafka's log format. */
export interface RecordBatch {
  /** Assigned by the leader; 0 in a produce request. Not covered by the checksum. */
  readonly baseOffset: number;
  /** Set by the appending leader; -1 in a produce request. Not covered by the checksum. */
  readonly partitionLeaderEpoch: number;
  readonly lastOffsetDelta: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
  readonly timestampType: "CreateTime" | "LogAppendTime";
  readonly baseTimestamp: number;
  readonly maxTimestamp: number;
  readonly records: readonly Record[];
  readonly sizeInBytes: number;
  /**
   * A hash of the fields that Kafka's CRC covers, which identifies the content. Compaction does not
   * change it.
   */
  readonly crc: number;
  /** Null until the cleaner has processed the batch. */
  readonly cleaned: Cleaned | null;
  /** Set if this stands for a range of a topic's existing data: one batch per offset, and no records. */
  readonly existing?: ExistingData;
}

/** The data that one partition has when the load starts. It begins at offset 0. */
export interface ExistingData {
  readonly bytes: number;
  /** The size of every batch but the last, which has the rest. */
  readonly batchBytes: number;
  /** The timestamp of the last batch. */
  readonly newest: number;
  /** The time over which the timestamps are spread. */
  readonly spanMs: number;
  /** The base offset of the active segment. */
  readonly activeFrom: number;
}

/** A batch that has not been compacted. */
export interface WholeBatch extends RecordBatch {
  readonly cleaned: null;
}

export interface NewBatch {
  readonly records: readonly Record[];
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly isTransactional?: boolean;
  readonly isControl?: boolean;
}

export const BATCH_OVERHEAD = 61;
const RECORD_OVERHEAD = 9;

/** A workload's last header can stand in for a large value. */
export const PADDING_HEADER = "kafka-trial.padding";

/** As a last header, this stands for the end of the value. Such a batch is never encoded. */
export const IMPLIED_PADDING = "kafka-trial.end-of-value";

/** Returns a record's uncompressed size within a batch. Of its headers, only the padding counts. */
export function recordSize({ key, value, headers }: Record): number {
  const last = headers.length === 0 ? undefined : headers[headers.length - 1];
  const padding =
    last?.[0] === PADDING_HEADER || last?.[0] === IMPLIED_PADDING ? last[1].length : 0;
  return RECORD_OVERHEAD + (key?.length ?? 0) + (value?.length ?? 0) + padding;
}

function valueHash({ value, headers }: Record): number {
  if (value === null) return -1;
  const last = headers.length === 0 ? undefined : headers[headers.length - 1];
  return last?.[0] === IMPLIED_PADDING ? hashPadded(value, last[1]) : hashString(value);
}

/**
 * Builds a batch as a producer does, with base offset 0 and no leader epoch. It needs at least one
 * record.
 */
export function newBatch(batch: NewBatch): WholeBatch {
  const { records } = batch;
  const producerId = batch.producerId ?? -1;
  const producerEpoch = batch.producerEpoch ?? -1;
  const baseSequence = batch.baseSequence ?? -1;
  let size = BATCH_OVERHEAD;
  let crc = mix(mix(mixLong(17, producerId), producerEpoch), baseSequence);
  let maxTimestamp = -1;
  for (const record of records) {
    size += recordSize(record);
    crc = mixLong(crc, record.timestamp);
    crc = mix(crc, record.key === null ? -1 : hashString(record.key));
    crc = mix(crc, valueHash(record));
    if (record.timestamp > maxTimestamp) maxTimestamp = record.timestamp;
  }
  const { isTransactional = false, isControl = false } = batch;
  if (isTransactional) crc = mix(crc, isControl ? 48 : 16);
  return {
    baseOffset: 0,
    partitionLeaderEpoch: -1,
    lastOffsetDelta: records.length - 1,
    producerId,
    producerEpoch,
    baseSequence,
    isTransactional,
    isControl,
    timestampType: "CreateTime",
    baseTimestamp: (records[0] as Record).timestamp,
    maxTimestamp,
    records,
    sizeInBytes: size,
    crc: finish(crc),
    cleaned: null,
  };
}

/** Returns a copy with the offset and epoch that the leader assigns. The records are shared. */
export function stampBatch(
  batch: RecordBatch,
  baseOffset: number,
  partitionLeaderEpoch: number,
): WholeBatch {
  return {
    baseOffset,
    partitionLeaderEpoch,
    lastOffsetDelta: batch.lastOffsetDelta,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    baseSequence: batch.baseSequence,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    timestampType: batch.timestampType,
    baseTimestamp: batch.baseTimestamp,
    maxTimestamp: batch.maxTimestamp,
    records: batch.records,
    sizeInBytes: batch.sizeInBytes,
    crc: batch.crc,
    cleaned: null,
  };
}

/** Returns the batch as read from a corrupted disk: its content no longer matches the checksum. */
export function damagedBatch(batch: RecordBatch): RecordBatch {
  const { existing: _, ...fields } = batch;
  return { ...fields, records: [] };
}

/**
 * Only damaged batches and existing data have no records. A compacted batch keeps them and lists the
 * retained ones in `cleaned`.
 */
export function isDamaged(batch: RecordBatch): boolean {
  return batch.records.length === 0 && batch.existing === undefined;
}

export function lastOffset(batch: RecordBatch): number {
  return batch.baseOffset + batch.lastOffsetDelta;
}

/** True if compaction removed the record at this position. */
export function isRemoved(batch: RecordBatch, position: number): boolean {
  return batch.cleaned !== null && !batch.cleaned.kept.includes(position);
}

/** The record at this position, null if compaction removed it. */
export function recordAt(batch: RecordBatch, position: number): Record | null {
  return isRemoved(batch, position) ? null : (batch.records[position] ?? null);
}

/** Applies compaction to a batch, updating its size and maximum timestamp. */
export function cleanedBatch(batch: RecordBatch, cleaned: Cleaned): RecordBatch {
  const { kept } = cleaned;
  let sizeInBytes = BATCH_OVERHEAD;
  let maxTimestamp = -1;
  for (const position of kept) {
    const record = batch.records[position] as Record;
    sizeInBytes += recordSize(record);
    if (record.timestamp > maxTimestamp) maxTimestamp = record.timestamp;
  }
  const stampedAtAppend = batch.timestampType === "LogAppendTime";
  if (kept.length === 0 || stampedAtAppend) ({ maxTimestamp } = batch);
  return { ...batch, sizeInBytes, maxTimestamp, cleaned };
}
