/** Pure functions for granting and counting votes [KRA-12]. */
import type { RandomStream } from "../../../sim/index.ts";
import type { QuorumRole } from "./observations.ts";

/** The end of a log. Elections compare the last record's epoch first. */
export interface LogEnd {
  readonly epoch: number;
  readonly offset: number;
}

function isAtLeast(one: LogEnd, other: LogEnd): boolean {
  return one.epoch > other.epoch || (one.epoch === other.epoch && one.offset >= other.offset);
}

/** A voter's state in the epoch of a Vote request. */
export interface Voting {
  readonly role: QuorumRole;
  /** The vote in this epoch, or -1. */
  readonly votedFor: number;
  /** This epoch's leader, or -1 if unknown. */
  readonly leaderId: number;
  /** True if a follower's leader has responded to a fetch. */
  readonly hasFetched: boolean;
  readonly logEnd: LogEnd;
}

/**
 * A leader or follower denies the vote. A voter that has voted grants it again only to the same
 * candidate.
 *
 * A voter also denies a candidate whose log is behind its own. Nothing else protects committed
 * metadata, because a new leader never fetches from the others:
 *
 * 1. Controller 1 leads in epoch 3 and appends offset 10. Controller 2 copies it, so it is
 *    committed. Controller 3's log still ends at 10.
 * 2. Controller 1 dies. Controller 3 times out first, and stands in epoch 4.
 * 3. It needs the vote of controller 2, whose log is longer in the same epoch, and is denied.
 *
 * Any majority of votes includes a voter that has the record, so the comparison prevents the
 * election of a leader without it (variant `quorum-ignores-logs`). Any two majorities also share a
 * voter, so the single vote prevents two leaders in one epoch (variant `voter-votes-twice`).
 */
export function grantsVote(voter: Voting, candidate: number, end: LogEnd): boolean {
  const isOpen = voter.role === "unattached" || voter.role === "prospective";
  if (!isOpen) return false;
  if (voter.votedFor >= 0) return voter.votedFor === candidate;
  return voter.leaderId < 0 && isAtLeast(end, voter.logEnd);
}

/**
 * Whether to grant a pre-vote (KIP-996). It is requested before the epoch is bumped and is not
 * persisted.
 *
 * A real Vote request makes its receiver adopt the higher epoch even if it denies the vote. Without
 * a pre-vote, a voter that cannot win can therefore still depose the leader:
 *
 * 1. Controller 1 leads in epoch 3. Controller 3 is cut off, and stands in epochs 4, 5 and 6.
 * 2. The network heals, and its request for epoch 6 reaches controller 1, which steps down.
 * 3. Controller 3's log is behind, so it loses. There is no active controller until the next
 *    election.
 *
 * With a pre-vote it stays in epoch 3. The leader denies it, and so does every follower that has
 * fetched from the leader, which prevents the needless failover. The model asks for pre-votes only
 * with `feature.preVote`, as Kafka does since 4.0.
 */
export function grantsPreVote(voter: Voting, end: LogEnd): boolean {
  if (voter.role === "leader" || (voter.role === "follower" && voter.hasFetched)) return false;
  return isAtLeast(end, voter.logEnd);
}

const PAUSE_MS = 50;

/**
 * A randomized exponential backoff. It is never zero, so two losing candidates do not collide
 * again.
 */
export function pauseAfterLoss(
  attempt: number,
  longestMs: number,
  random: Pick<RandomStream, "below">,
): number | null {
  const slots = 2 << Math.min(10, attempt - 1);
  return Math.min(PAUSE_MS * (1 + random.below(slots)), longestMs + random.below(PAUSE_MS));
}

function isMajority(count: number, voters: number): boolean {
  return 2 * count > voters;
}

/** The granted and denied votes of one election. */
export class Ballot {
  readonly granted = new Set<number>();
  readonly refused = new Set<number>();
  readonly #voters: number;

  constructor(voters: number, self: number) {
    this.#voters = voters;
    this.granted.add(self);
  }

  /** A granted vote is never withdrawn. */
  record(voter: number, granted: boolean): void {
    if (granted) {
      this.granted.add(voter);
      this.refused.delete(voter);
    } else if (!this.granted.has(voter)) this.refused.add(voter);
  }

  hasResponded(voter: number): boolean {
    return this.granted.has(voter) || this.refused.has(voter);
  }

  get isWon(): boolean {
    return isMajority(this.granted.size, this.#voters);
  }

  get isLost(): boolean {
    return !isMajority(this.#voters - this.refused.size, this.#voters);
  }
}
