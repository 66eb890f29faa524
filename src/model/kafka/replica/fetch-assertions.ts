/**
 * What must be true of a fetch's wait, size and source. A fetcher recovers from a response that is early, late or
 * too large, or that sends it to the wrong follower, so no check of the records would notice one.
 */
import type { FetchRequest } from "../../../protocol/messages/data.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import type { MetadataView } from "../contracts.ts";
import type { FetchSession, SessionPartition } from "./fetch-session.ts";
import type { Partition } from "./partition.ts";
import type { ReplicationQuota } from "./replication-quota.ts";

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
    if (partition === undefined) return;
    // A consumer may also wait at a follower.
    if (!partition.isLeader && (isFollower || !hasExpired)) return;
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

/** The leader has chosen a follower for a consumer with a rack, or none (KIP-392). */
export function assertReadReplica(
  { log, isr, replicas, leaderId }: Partition,
  { session: { rack }, requested: { fetchOffset }, preferredReplica }: SessionPartition,
  metadata: Pick<MetadataView, "rackOf">,
): void {
  const { context } = log.identity;
  const suitable = replicas.filter(
    ({ brokerId, logStartOffset, logEndOffset }) =>
      isr.includes(brokerId) &&
      metadata.rackOf(brokerId) === rack &&
      logStartOffset <= fetchOffset &&
      fetchOffset <= logEndOffset,
  );
  if (metadata.rackOf(leaderId) === rack || suitable.length === 0) {
    context.assert(
      preferredReplica < 0,
      "a leader serves a consumer that no follower suits better",
    );
    return;
  }
  const chosen = suitable.find(({ brokerId }) => brokerId === preferredReplica);
  context.assert(
    chosen !== undefined && suitable.every((other) => other.logEndOffset <= chosen.logEndOffset),
    "a consumer is sent to the most caught-up follower in its rack that is in sync and has its offset",
  );
}

/** The leader has records for a follower, and has decided whether to withhold them (KIP-73). */
export function assertThrottled(
  { log, isr, topic, index }: Partition,
  follower: number,
  quota: ReplicationQuota,
  isWithheld: boolean,
): void {
  log.identity.context.assert(
    isWithheld === (quota.lists(topic, index) && !isr.includes(follower) && quota.isExceeded()),
    "a leader withholds records exactly from the throttled replicas outside the ISR while its rate is used up",
  );
}
