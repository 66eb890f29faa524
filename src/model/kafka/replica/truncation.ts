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
