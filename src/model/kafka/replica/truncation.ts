/**
 * Pure functions over leader epoch entries: where a follower truncates [REP-86], and whether a
 * leader detects divergence [REP-64].
 */

import type { EpochEndOffset } from "../../../protocol/messages/data.ts";
import { type EpochEntry, endOffsetFor } from "../log/leader-epoch-cache.ts";

export interface TruncationPoint {
  /** First offset to drop. */
  readonly offset: number;
  /** If false, query again with the latest epoch after the truncation. */
  readonly complete: boolean;
}

/** The leader's response; -1 means undefined. */
export interface EpochResponse {
  readonly epoch: number;
  readonly endOffset: number;
}

/**
 * The truncation that the leader's response requires. `fallback` applies if the leader does not
 * know the epoch. It is the log end with truncation on fetch, otherwise the high watermark.
 *
 * The response names the leader's highest epoch that does not exceed the requested one, and where
 * that epoch ends. The epoch matters as much as the offset (KIP-279). Take two replicas that led in
 * turn after unclean elections, with records written as offset/epoch:
 *
 * 1. Broker 2 leads and has 0/0, 1/1 and 2/3. Broker 3 has 0/0, 1/2 and 2/2.
 * 2. Broker 3 asks where epoch 2 ends. Broker 2 never saw it, and responds that epoch 1 ends at 2.
 * 3. Cutting at 2 would keep 1/2 where the leader has 1/1. So broker 3 looks up epoch 1 in its own
 *    log, finds only epoch 0, and cuts at 1, where that epoch ends.
 * 4. The leader has said nothing about epoch 0 yet, so the result is not `complete`, and broker 3
 *    asks again.
 *
 * Repeating this until both sides name the same epoch prevents two replicas from keeping different
 * records at one offset. See story `04-kip-279` and the variant `truncation-answer-without-epoch`.
 */
export function truncationPoint(
  response: EpochResponse,
  entries: readonly EpochEntry[],
  logEndOffset: number,
  fallback: number,
): TruncationPoint {
  if (response.endOffset < 0) return { offset: fallback, complete: true };
  const bounded = Math.min(response.endOffset, logEndOffset);
  if (response.epoch < 0) return { offset: bounded, complete: true };
  const local = endOffsetFor(entries, response.epoch, logEndOffset);
  if (local === null) return { offset: bounded, complete: true };
  if (local.epoch !== response.epoch) {
    return { offset: Math.min(local.endOffset, logEndOffset), complete: false };
  }
  return { offset: Math.min(local.endOffset, bounded), complete: true };
}

/** The result of checking a follower's last epoch. */
export type DivergenceCheck = "consistent" | "undefined" | EpochEndOffset;

/**
 * Checks a follower that fetches at `fetchOffset` after records of `lastFetchedEpoch` [REP-64].
 * Returns "consistent", "undefined" (out of range), or the point of divergence.
 *
 * One leader writes all records of an epoch, so two logs that have the same epoch at an offset
 * agree up to there. The leader must therefore have the follower's last epoch, and have at least as
 * much of it:
 *
 * 1. Broker 1 leads in epoch 1. Broker 3 copies offsets 0 to 7, and broker 2 only 0 to 4.
 * 2. Broker 2 is elected in epoch 2, and appends its own offsets 5 to 9.
 * 3. Broker 3 fetches at 8 after epoch 1. The leader knows that epoch, and 8 is within its log.
 * 4. On the leader, however, epoch 1 ends at 5. It responds with that offset and no records, and
 *    broker 3 truncates.
 *
 * The comparison with `fetchOffset` prevents broker 3 from appending after its stale offsets 5 to
 * 7, and the leader from counting those as copies of its own. The variant
 * `divergence-ignores-end-offset` leaves it out.
 */
export function findDivergence(
  entries: readonly EpochEntry[],
  logEndOffset: number,
  lastFetchedEpoch: number,
  fetchOffset: number,
): DivergenceCheck {
  const end = endOffsetFor(entries, lastFetchedEpoch, logEndOffset);
  if (end === null) return "undefined";
  return end.epoch < lastFetchedEpoch || end.endOffset < fetchOffset ? end : "consistent";
}
