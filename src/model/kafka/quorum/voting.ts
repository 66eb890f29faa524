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
