/** What ListOffsets must return for a timestamp, by a scan of the shadow log [LOG-60]. */

import type { OffsetListed } from "../../../model/kafka/steps.ts";
import { MAX_TIMESTAMP } from "../../../protocol/constants.ts";
import { firstOffsetAt, isExisting } from "../../../protocol/existing-data.ts";
import { failure, type Problem } from "../../problem.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";

/** `end` is the first offset that the reader may not see. */
export function lookupProblem(
  step: OffsetListed,
  replica: ReplicaShadow,
  end: number,
): Problem | null {
  const { offset, timestamp } = step;
  const { log, logStartOffset, shortenings } = replica;
  if (offset >= end) {
    const text = `listed offset ${offset}, but the reader may see only offsets below ${end}`;
    return failure("not-visible", text);
  }
  const isWhole = log.start <= logStartOffset && shortenings.every(({ kind }) => kind !== "hole");
  if (!isWhole || replica.emptied.wasCompacted) return null;
  // The time index also covers deleted records, and Kafka searches only the first segment that matches.
  if (logStartOffset > 0 && (offset < 0 || timestamp === MAX_TIMESTAMP)) return null;
  const least =
    timestamp === MAX_TIMESTAMP
      ? log.batches.reduce((most, batch) => Math.max(most, batch.maxTimestamp), -1)
      : timestamp;
  const first = firstAtOrAfter(replica, least);
  const expected = first < end ? first : -1;
  return offset === expected
    ? null
    : failure("timestamp", `listed offset ${offset} instead of ${expected} for timestamp ${least}`);
}

function firstAtOrAfter({ log, logStartOffset }: ReplicaShadow, least: number): number {
  for (const batch of log.batches) {
    const { baseOffset, records, timestampType, maxTimestamp } = batch;
    if (maxTimestamp < least) continue;
    if (isExisting(batch) && baseOffset + batch.lastOffsetDelta >= logStartOffset)
      return Math.max(firstOffsetAt(batch, least), logStartOffset);
    const index = records.findIndex(
      ({ timestamp }, i) =>
        baseOffset + i >= logStartOffset &&
        (timestampType === "LogAppendTime" || timestamp >= least),
    );
    if (index >= 0) return baseOffset + index;
  }
  return -1;
}
