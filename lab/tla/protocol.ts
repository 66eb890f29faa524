/**
 * A replication protocol, expressed as decisions about a state. steps.ts calls them. Each version
 * of Kafka's protocol, or one with a guard removed, is one implementation.
 */
import type { State } from "./state.ts";

/** A pure predicate on a state. */
export type Decision = (state: State, leader: number, follower: number) => boolean;

/** The follower cannot truncate its log in this state. */
export const NOT_NOW = -1;

export interface Protocol {
  /** Whether `follower` gets the next record of `leader`'s log. */
  readonly mayFetch: Decision;
  /** Whether `leader`'s high watermark may pass its next record. */
  readonly mayAdvance: (state: State, leader: number) => boolean;
  /** Whether `leader` would remove `follower` from its ISR. */
  readonly mayShrink: Decision;
  /** Whether `leader` would add `follower` to its ISR. */
  readonly mayExpand: Decision;
  /** Whether the quorum accepts an ISR change from `leader`. */
  readonly mayWriteIsr: (state: State, leader: number) => boolean;
  /** The offset that `follower` truncates to when it follows `leader` in `epoch`, or NOT_NOW. */
  readonly cutWhenFollowing: (
    state: State,
    leader: number,
    follower: number,
    epoch: number,
  ) => number;
  /**
   * The offset that `follower` truncates to after a fetch, or null if the protocol has no such
   * step.
   */
  readonly cutWhenFetching: ((state: State, leader: number, follower: number) => number) | null;
  /** Whether a replica in `ownEpoch` acts on a request with `epoch`. */
  readonly isNewer: (epoch: number, ownEpoch: number) => boolean;
  /** The ISR after electing `candidate`, or null if it cannot be elected. */
  readonly elect: (state: State, candidate: number) => number | null;
}
