/** A pure function that computes how far a leader's high watermark may advance [REP-41]. */

import { isCaughtUp, type ReplicaProgress } from "./isr.ts";

export interface HighWatermarkQuestion {
  readonly leaderLogEndOffset: number;
  readonly replicas: readonly Readonly<ReplicaProgress>[];
  /** Same unit as the times in `replicas`. */
  readonly now: number;
  readonly lagTimeMax: number;
  /** True if a replica outside the maximal ISR may join: alive in the metadata cache. */
  isEligible(replica: Readonly<ReplicaProgress>): boolean;
}

/**
 * The smallest log end among the leader, the maximal ISR and replicas about to join; -1 while any
 * is unknown [REP-42].
 *
 * The controller elects from its own ISR, which changes before the leader learns so. The leader
 * therefore waits for the maximal ISR, which includes a replica from the moment it is proposed:
 *
 * 1. Broker 1 leads with the ISR [1, 2] and high watermark 10. Broker 3 fetches at 10, and broker 1
 *    proposes [1, 2, 3].
 * 2. The controller commits that ISR, and its response is delayed.
 * 3. Broker 1 appends offset 10, and only broker 2 copies it. By the ISR that broker 1 knows, the
 *    record could now be acknowledged.
 * 4. Broker 1 dies, and the controller elects broker 3.
 *
 * Waiting for broker 3 in step 3 prevents a clean election from losing an acknowledged record
 * (variant `high-watermark-over-committed-isr`). For the same reason, a member that has not fetched
 * from a new leader yet counts as -1 and holds the high watermark where it is (variant
 * `high-watermark-skips-unheard-replicas`).
 */
export function highWatermarkCandidate(question: HighWatermarkQuestion): number {
  const { leaderLogEndOffset, replicas, now, lagTimeMax } = question;
  let candidate = leaderLogEndOffset;
  for (let i = 0; i < replicas.length; i++) {
    const replica = replicas[i] as ReplicaProgress;
    if (replica.logEndOffset >= candidate) continue;
    if (
      replica.inMaximalIsr ||
      (isCaughtUp(replica, leaderLogEndOffset, now, lagTimeMax) && question.isEligible(replica))
    ) {
      candidate = replica.logEndOffset;
    }
  }
  return candidate;
}
