/**
 * Validates a client's batch before the leader appends it, and sets its timestamp [LOG-10].
 *
 * Not modeled: the CRC check (batches are not corrupted in transit) and the batch count (the
 * request type carries one batch per partition).
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import { type RecordBatch, stampBatch } from "../../../protocol/records.ts";
import { isCompacted, NO_LIMIT, type TopicConfig } from "../config.ts";

/** Returns NONE or the error with which the batch is rejected. */
export function validateBatch(batch: RecordBatch, config: TopicConfig, nowMillis: number): number {
  if (batch.sizeInBytes > config["max.message.bytes"]) return ErrorCode.MESSAGE_TOO_LARGE;
  if (batch.baseOffset !== 0 || batch.records.length === 0) return ErrorCode.INVALID_RECORD;
  if (batch.producerId >= 0 && batch.baseSequence < 0 && !batch.isControl) {
    return ErrorCode.INVALID_RECORD;
  }
  if (isCompacted(config)) {
    for (const record of batch.records) if (record.key === null) return ErrorCode.INVALID_RECORD;
  }
  if (config["message.timestamp.type"] === "CreateTime") {
    const before = config["message.timestamp.before.max.ms"];
    const after = config["message.timestamp.after.max.ms"];
    if (before !== NO_LIMIT || after !== NO_LIMIT) {
      for (const { timestamp } of batch.records) {
        if (nowMillis - timestamp > before) return ErrorCode.INVALID_TIMESTAMP;
        if (timestamp - nowMillis > after) return ErrorCode.INVALID_TIMESTAMP;
      }
    }
  }
  if (batch.sizeInBytes > config["segment.bytes"]) return ErrorCode.RECORD_LIST_TOO_LARGE;
  return ErrorCode.NONE;
}

/**
 * Assigns consecutive offsets [LOG-13], the leader epoch and, for LogAppendTime topics, the
 * broker's time [LOG-11].
 */
export function stampAsLeader(
  batch: RecordBatch,
  baseOffset: number,
  leaderEpoch: number,
  config: TopicConfig,
  nowMillis: number,
): RecordBatch {
  const stamped = stampBatch(batch, baseOffset, leaderEpoch);
  if (config["message.timestamp.type"] !== "LogAppendTime") return stamped;
  return { ...stamped, timestampType: "LogAppendTime", maxTimestamp: nowMillis };
}
