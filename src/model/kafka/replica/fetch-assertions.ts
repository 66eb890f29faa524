/**
 * What must be true of a fetch's wait and size. A fetcher recovers from a response that is early, late or too
 * large, so no check of the records would notice one.
 */
import type { FetchRequest } from "../../../protocol/messages/data.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { FetchSession, SessionPartition } from "./fetch-session.ts";

/** The due partitions of `session` have been read for `request` [REP-61]. */
export function assertWithinLimits(
  context: ProcessContext,
  { due, dueCount }: FetchSession,
  { maxBytes, forgottenTopicsData: forgotten }: FetchRequest,
): void {
  let total = 0;
  for (let i = 0; i < dueCount; i++) {
    const { bytes, records, requested, topic, topicId } = due[i] as SessionPartition;
    const isExempt = records.length === 0 || (total === 0 && records.length === 1);
    total += bytes;
    context.assert(
      isExempt || (bytes <= requested.partitionMaxBytes && total <= maxBytes),
      "only a response's first batch may exceed the fetch's limits",
    );
    for (const one of forgotten) {
      context.assert(
        one.topic !== topic ||
          one.topicId !== topicId ||
          !one.partitions.includes(requested.partition),
        "a session does not read a partition that its fetcher has forgotten",
      );
    }
  }
}

/** A fetch has stopped waiting, and its partitions have been read again without an error [REP-65]. */
export function assertWaited(
  context: ProcessContext,
  { due, dueCount, isFollower }: FetchSession,
  { minBytes }: FetchRequest,
  hasExpired: boolean,
): void {
  let served = 0;
  let hasRecords = false;
  for (let i = 0; i < dueCount; i++) {
    const { partition, requested, bytes } = due[i] as SessionPartition;
    if (partition?.isLeader !== true) return;
    const { logEndOffset, highWatermark } = partition.log;
    served += bytes;
    hasRecords ||= requested.fetchOffset < (isFollower ? logEndOffset : highWatermark);
  }
  if (hasExpired) {
    // Followers are not woken while an append waits for its flush.
    context.assert(
      isFollower || served < minBytes,
      "a consumer's fetch ends once it has enough bytes",
    );
  } else context.assert(hasRecords, "a fetch waits until there are records");
}
