/**
 * Finds the moments at which a variant commits or acknowledges a record that Kafka would not yet. Such a
 * record is lost only if its leader fails before the others have caught up, which faults rarely do by chance.
 */

import type { DecisionName } from "../../model/variants/custom/adapter.ts";
import type { LeaderInput, PendingWriteInput } from "../../model/variants/custom/decisions.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";

/** What a failure of the leader would put at stake. The fields are in the order of their importance. */
export interface Risk {
  /** Null for the quorum's log. */
  readonly topic: string | null;
  /** True if the replica that is next in line for leadership lacks the record. */
  readonly successorLacks: boolean;
  /** True if any member of the ISR lacks it, or one that is joining. */
  readonly memberLacks: boolean;
  /** A follower that has lagged for a while is held up, and will not catch up just before the failure. */
  readonly lagMs: number;
}

export interface BoldMoment {
  readonly at: Micros;
  /** The name of the leader that decided. */
  readonly node: string;
  /** Null for the quorum's log. */
  readonly partition: string | null;
  readonly risk: Risk;
}

/** A failure of one leader. Its time counts from the start of the load. */
export interface Strike {
  readonly leader: string;
  /** Null for the leader of the quorum. */
  readonly partition: string | null;
  readonly at: Micros;
}

/** The leader fails this much later, so that its response has left. A client would otherwise just retry. */
const RESPONSE_TIME: Micros = 10 * MILLISECOND;
/** Each strike costs a trial. */
const MAX_STRIKES = 2;

const IN_QUORUM: Risk = { topic: null, successorLacks: false, memberLacks: true, lagMs: 0 };

/** Takes a result that differs from Kafka's. Returns null unless it is the bolder one. */
export function riskOf(
  decision: DecisionName,
  input: unknown,
  result: unknown,
  ofKafka: unknown,
): Risk | null {
  const isHigher = Number(result) > Number(ofKafka);
  if (decision === "kraftCommit" || decision === "zabCommit") return isHigher ? IN_QUORUM : null;
  if (decision === "highWatermark" && isHigher)
    return riskBelow(result as number, input as LeaderInput);
  if (decision !== "acknowledge" || result !== "acknowledge") return null;
  const write = input as PendingWriteInput;
  return riskBelow(write.requiredOffset, write);
}

function riskBelow(end: number, input: LeaderInput): Risk {
  const { topic, replicas, isr, proposedIsr, maxLagMs } = input;
  // The controller has probably accepted a proposal by the time that it elects a leader.
  const members = replicas.slice(1).filter(({ broker }) => (proposedIsr ?? isr).includes(broker));
  const lacking = members.filter(({ logEndOffset }) => logEndOffset < end);
  return {
    topic,
    successorLacks: lacking.length > 0 && lacking[0] === members[0],
    memberLacks: lacking.length > 0,
    // Beyond this, a later moment is no better, because the follower is about to leave the ISR.
    lagMs: Math.min(maxLagMs / 2, Math.max(0, ...lacking.map(({ lagMs }) => lagMs))),
  };
}

/** Chooses the riskiest moments of the load, at most one for each topic. The earliest wins a tie. */
export function strikesAt(
  moments: readonly BoldMoment[],
  load: { readonly from: Micros; readonly to: Micros },
): Strike[] {
  const riskiestFirst = moments
    .filter(({ at }) => at >= load.from && at + RESPONSE_TIME < load.to)
    .toSorted(
      ({ risk: a }, { risk: b }) =>
        Number(b.successorLacks) - Number(a.successorLacks) ||
        Number(b.memberLacks) - Number(a.memberLacks) ||
        b.lagMs - a.lagMs,
    );
  const byTopic = new Map<string | null, Strike>();
  for (const { at, node: leader, partition, risk } of riskiestFirst) {
    const soonAfter = Math.floor((at - load.from + RESPONSE_TIME) / MILLISECOND) * MILLISECOND;
    if (!byTopic.has(risk.topic)) byTopic.set(risk.topic, { leader, partition, at: soonAfter });
  }
  return [...byTopic.values()].slice(0, MAX_STRIKES);
}
