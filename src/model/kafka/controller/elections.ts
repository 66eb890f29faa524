/**
 * Leader election: one pure function per strategy of [CTL-41].
 *
 * The controller never compares log lengths [CTL-45]. Only ISR membership, liveness and assignment
 * order count. null means that no replica may lead, and nothing is written.
 */
import { RECOVERED, RECOVERING } from "../../../protocol/constants.ts";

export interface Candidates {
  readonly assignment: readonly number[];
  readonly isr: readonly number[];
  readonly leaderRecoveryState: number;
  /** Registered, not shutting down, log directory not offline. */
  readonly isLive: (broker: number) => boolean;
}

/** The choice that either kind of controller has in an election. */
export interface Election {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly candidates: readonly number[];
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly isPreferred: boolean;
}

export interface Elected {
  readonly leader: number;
  readonly isr: readonly number[];
  readonly leaderRecoveryState: number;
  /** The brokers that get the LeaderAndIsr request. */
  readonly recipients: readonly number[];
  /** The leader comes from outside the ISR. */
  readonly unclean?: true;
}

/**
 * Replaces a dead leader. With `unclean`, a replica outside the ISR may lead if no ISR member is
 * alive.
 */
export function electOffline(candidates: Candidates, unclean: boolean): Elected | null {
  const { assignment, isr, isLive } = candidates;
  const recipients = assignment.filter(isLive);
  const inSync = recipients.find((broker) => isr.includes(broker));
  if (inSync !== undefined) {
    const { leaderRecoveryState } = candidates;
    return { leader: inSync, isr: isr.filter(isLive), leaderRecoveryState, recipients };
  }
  const any = recipients[0];
  if (!unclean || any === undefined) return null;
  return { leader: any, isr: [any], leaderRecoveryState: RECOVERING, recipients, unclean: true };
}

/** Elects the first live, in-sync replica of a reassignment's target. */
export function electReassigned(candidates: Candidates, target: readonly number[]): Elected | null {
  const { isr, isLive, leaderRecoveryState } = candidates;
  const leader = target.find((broker) => isLive(broker) && isr.includes(broker));
  if (leader === undefined) return null;
  return { leader, isr, leaderRecoveryState, recipients: target };
}

export function electPreferred(candidates: Candidates): Elected | null {
  const { assignment, isr, isLive, leaderRecoveryState } = candidates;
  const leader = assignment[0];
  if (leader === undefined || !isLive(leader) || !isr.includes(leader)) return null;
  return { leader, isr, leaderRecoveryState, recipients: assignment };
}

/**
 * Replaces a leader in controlled shutdown. `isRegistered` means live or shutting down, with an
 * online log directory. Brokers that match `isShuttingDown` may neither lead nor stay in the ISR.
 */
export function electForShutdown(
  candidates: Candidates,
  isRegistered: (broker: number) => boolean,
  isShuttingDown: (broker: number) => boolean,
): Elected | null {
  const { assignment, isr, leaderRecoveryState } = candidates;
  const recipients = assignment.filter(isRegistered);
  const leader = recipients.find((broker) => isr.includes(broker) && !isShuttingDown(broker));
  if (leader === undefined) return null;
  const rest = isr.filter((broker) => !isShuttingDown(broker));
  return { leader, isr: rest, leaderRecoveryState, recipients };
}

/** A partition's first election. The log is empty, so all live replicas are in sync. */
export function electFirst(
  assignment: readonly number[],
  isLive: (broker: number) => boolean,
): Elected | null {
  const live = assignment.filter(isLive);
  const leader = live[0];
  if (leader === undefined) return null;
  return { leader, isr: live, leaderRecoveryState: RECOVERED, recipients: live };
}

/** Lets `leaderOf` confirm or replace what a strategy has `chosen`. `current` is the leader so far. */
export function decideElection(
  candidates: Candidates,
  chosen: Elected | null,
  election: Election,
  current: number,
  leaderOf: (chosen: number | null, election: Election) => number | null,
): Elected | null {
  if (election.isPreferred && chosen === null) return null;
  const leader = leaderOf(chosen?.leader ?? null, election);
  if (leader === chosen?.leader) return chosen;
  if (leader === null || (election.isPreferred && leader === current)) return null;
  return electInstead(candidates, chosen, leader);
}

/** Elects a given live replica in place of the one that a strategy has `chosen`. */
function electInstead(candidates: Candidates, chosen: Elected | null, leader: number): Elected {
  const { assignment, isr, isLive, leaderRecoveryState } = candidates;
  const recipients = chosen?.recipients ?? assignment.filter(isLive);
  return isr.includes(leader)
    ? { leader, isr: chosen?.isr ?? isr.filter(isLive), leaderRecoveryState, recipients }
    : { leader, isr: [leader], leaderRecoveryState: RECOVERING, recipients, unclean: true };
}
