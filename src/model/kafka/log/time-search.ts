/**
 * Searches a log by timestamp, using each segment's largest timestamp as the time index [LOG-60].
 *
 * CreateTime timestamps need not ascend. The result is the earliest offset with a timestamp at or
 * after the requested one.
 */
import { firstOffsetAt, isExisting, timestampAt } from "../../../protocol/existing-data.ts";
import { isRemoved, type RecordBatch } from "../../../protocol/records.ts";
import type { Log } from "./log.ts";
import type { LogSegment } from "./segment.ts";

export interface FoundByTime {
  /** The record's timestamp in milliseconds. */
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

/**
 * The earliest record whose timestamp is at least `timestamp`, or null. Only the first matching
 * segment is searched, even if DeleteRecords has emptied it (known weakness).
 */
export function firstWithTimestamp(log: Log, timestamp: number): FoundByTime | null {
  const segment = log.segments.find(({ maxTimestamp }) => maxTimestamp >= timestamp);
  return segment === undefined ? null : firstIn(segment, timestamp, log.logStartOffset);
}

/**
 * The first record with the largest timestamp (KIP-734), even below the log start; null for an
 * empty log.
 */
export function latestTimestamp({ segments }: Log): FoundByTime | null {
  const newest = segments.reduce((best, one) =>
    one.maxTimestamp > best.maxTimestamp ? one : best,
  );
  return firstIn(newest, newest.maxTimestamp, 0);
}

function firstIn(segment: LogSegment, timestamp: number, from: number): FoundByTime | null {
  for (let i = segment.indexAtOrAfter(from); i < segment.length; i++) {
    const batch = segment.batch(i);
    const found = batch.maxTimestamp < timestamp ? null : recordAtOrAfter(batch, timestamp, from);
    if (found !== null) return found;
  }
  return null;
}

/** With LogAppendTime every record of a batch has the batch's time. */
function recordAtOrAfter(
  batch: RecordBatch,
  timestamp: number,
  logStartOffset: number,
): FoundByTime | null {
  if (isExisting(batch)) {
    const offset = Math.max(firstOffsetAt(batch, timestamp), logStartOffset);
    return { timestamp: timestampAt(batch.existing, offset), offset, leaderEpoch: 0 };
  }
  const stampedAtAppend = batch.timestampType === "LogAppendTime";
  for (const [position, record] of batch.records.entries()) {
    const at = stampedAtAppend ? batch.maxTimestamp : record.timestamp;
    const offset = batch.baseOffset + position;
    if (at < timestamp || offset < logStartOffset || isRemoved(batch, position)) continue;
    return { timestamp: at, offset, leaderEpoch: batch.partitionLeaderEpoch };
  }
  return null;
}
