/**
 * Pure functions that decide whether to reject a request because of the broker's role or leader
 * epoch.
 */
import { ErrorCode } from "../../../protocol/errors.ts";

/**
 * Returns NONE or the fencing error. A requested epoch of -1 is not checked [REP-10].
 *
 * A fetch offset tells the leader what the follower has, but only for the epoch in which the
 * request was sent (KIP-320):
 *
 * 1. Broker 1 leads in epoch 1 and has offsets 0 to 9. Broker 2 copies them all, and its next
 *    fetch, at offset 10, is delayed.
 * 2. Broker 3, whose log ends at 5, is elected in epoch 2. Broker 2 truncates to 5.
 * 3. Broker 1 is elected in epoch 3 before it has truncated anything.
 * 4. The old fetch arrives. It matches broker 1's log, and claims that broker 2 has ten records.
 *
 * FENCED_LEADER_EPOCH prevents the leader from committing offsets 5 to 9 on the strength of a copy
 * that no longer exists. UNKNOWN_LEADER_EPOCH is the opposite case: the receiver is behind, so the
 * sender only retries. See story `05-kip-320` and the variants `unfenced-fetch` and
 * `unfenced-high-watermark`.
 */
export function leaderEpochError(requested: number, current: number): number {
  if (requested < 0 || requested === current) return ErrorCode.NONE;
  return requested < current ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
}

/** True if a LeaderAndIsr has a newer leader epoch than the replica [CTL-36.3]. */
export function isNewerLeaderEpoch(leaderEpoch: number, current: number): boolean {
  return leaderEpoch > current;
}

export interface Led {
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
}

/**
 * Returns NONE or the error for a fetch. Followers may fetch only from the leader, and only with
 * their current broker epoch. Any replica serves consumers, up to its own high watermark [REP-10,
 * REP-63].
 */
export function refuseFetch(
  { isLeader, leaderEpoch }: Led,
  currentLeaderEpoch: number,
  isFollower: boolean,
  isOutdated: boolean,
): number {
  const fenced = leaderEpochError(currentLeaderEpoch, leaderEpoch);
  if (fenced !== ErrorCode.NONE) return fenced;
  const isRejected = isFollower && (!isLeader || isOutdated);
  return isRejected ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE;
}

/** Returns NONE or the error for an offset query. Only leaders respond [REP-10]. */
export function refuseOffsetQuery(
  { isLeader, leaderEpoch }: Led,
  currentLeaderEpoch: number,
): number {
  const fenced = leaderEpochError(currentLeaderEpoch, leaderEpoch);
  if (fenced !== ErrorCode.NONE) return fenced;
  return isLeader ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}
