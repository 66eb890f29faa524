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
