/**
 * Step rules for a partition leader: when it appends, raises the high watermark, acknowledges a write
 * and proposes an ISR. They use only what the leader could know, which is the fetches it has accepted
 * and the ISR it was given, so they hold under any fault.
 */
import type { HighWatermarkMoved, IsrProposed } from "../../../model/kafka/observations.ts";
import type { HighWatermarkRaised, LeaderState, ReplicaStep } from "../../../model/kafka/steps.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import { failure, type Problem } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { haveSameMembers, list, replicaOf, replicaRule, stepRule } from "./step-rule.ts";

export const LEADER_STEPS = {
  guarantees: {
    HighWatermarkFromFetches: {
      ...stepRule(
        "A leader raises its high watermark only to offsets that its whole ISR, including pending changes, has fetched.",
        "[REP-41], [REP-42], [REP-44], KIP-497",
      ),
      modelOnly: "while a leader's epoch, ISR or settings change",
    },
    WritesNeedLeaderAndIsr: {
      ...stepRule(
        "Only a leader appends, and acks=all needs min.insync.replicas before the append and the high watermark after it.",
        "[REP-32], [REP-34]",
      ),
      modelOnly:
        "that only a leader appends, and min.insync.replicas for writes that are not idempotent or that coincide with an ISR change",
    },
    IsrProposalsJustified: stepRule(
      "A leader proposes one ISR change at a time, and adds only a follower that has fetched up to its high watermark and epoch start.",
      "[REP-53], [REP-56], [ISR-6], KAFKA-7128",
    ),
  },
  maySample: true,
  watch: watchLeaders,
} satisfies Invariants;

/** What a replica knows in its role as leader. */
interface Leader extends LeaderState {
  replicas: readonly number[];
  /** -1 while the replica is not the leader. */
  epoch: number;
  epochStart: number;
  isr: readonly number[];
  pending: readonly number[] | null;
  /** Only the fetches since this replica became leader. */
  fetched: (number | undefined)[];
}

type LeaderOf = (step: ReplicaStep) => Leader | undefined;

/** Errors that prove that the controller did not commit a proposal [ISR-6]. */
const DEFINITE_FAILURES: readonly number[] = [
  ErrorCode.OPERATION_NOT_ATTEMPTED,
  ErrorCode.INELIGIBLE_REPLICA,
];

function watchLeaders(context: CheckContext): void {
  const leaderOf = trackLeaders(context);
  watchHighWatermarks(context, leaderOf);
  watchWrites(context, leaderOf);
  watchAcknowledgments(context);
  watchProposals(context, leaderOf);
  watchEndOffsets(context, leaderOf);
}

function trackLeaders({ observers, kafka }: CheckContext): LeaderOf {
  const leaders = new Map<ReplicaShadow, Leader>();
  const leaderOf: LeaderOf = (step) => leaders.get(replicaOf(kafka, step));
  observers.on("LogLoaded", (o) => {
    const leader = leaderOf(o);
    if (leader !== undefined) leader.epoch = -1;
  });
  observers.onStep("AssignmentApplied", (step) => {
    const { replicas } = step;
    const leader = leaderOf(step);
    if (leader !== undefined) leader.replicas = replicas;
    else {
      const unknown = { epoch: -1, epochStart: 0, isr: [], pending: null };
      leaders.set(replicaOf(kafka, step), { replicas, fetched: [], ...unknown });
    }
  });
  observers.on("BecameLeader", (o) => {
    const leader = leaderOf(o);
    if (leader === undefined) return;
    if (leader.epoch < 0) leader.fetched = [];
    if (leader.epoch !== o.leaderEpoch) leader.epochStart = o.epochStartOffset ?? o.logEndOffset;
    leader.epoch = o.leaderEpoch;
    leader.isr = o.isr;
    leader.pending = null;
  });
  observers.on("BecameFollower", (o) => {
    const leader = leaderOf(o);
    if (leader !== undefined) leader.epoch = -1;
  });
  const adoptIsr = (o: ReplicaStep & { readonly isr: readonly number[] }): void => {
    const leader = leaderOf(o);
    if (leader === undefined) return;
    leader.isr = o.isr;
    leader.pending = null;
  };
  observers.on("IsrCommitted", adoptIsr);
  observers.onStep("LeadsUnregistered", adoptIsr);
  observers.onStep("IsrProposalFailed", (step) => {
    const leader = leaderOf(step);
    if (leader !== undefined && DEFINITE_FAILURES.includes(step.errorCode)) leader.pending = null;
  });
  observers.onStep("FetchRead", (step) => {
    if (step.replicaId < 0 || !step.isArrival || step.isOutOfRange || step.diverging !== null)
      return;
    const leader = leaderOf(step);
    if (leader !== undefined) leader.fetched[step.replicaId] = step.fetchOffset;
  });
  return leaderOf;
}

function requiredIsr({ facts }: CheckContext, leader: LeaderState, configured: number): number {
  const isCapped = facts.features.minIsrCapped ?? true;
  return isCapped ? Math.min(configured, leader.replicas.length) : configured;
}

function watchHighWatermarks(context: CheckContext, leaderOf: LeaderOf): void {
  const rule = replicaRule(context.kafka, context.check("HighWatermarkFromFetches"));
  const problemOf = (
    o: HighWatermarkMoved | HighWatermarkRaised,
    leader: LeaderState,
  ): Problem | null => {
    const { isr, pending, fetched } = leader;
    const required = requiredIsr(context, leader, o.minInsyncReplicas ?? 1);
    if (context.facts.features.hwGatedByMinIsr && isr.length < required) {
      const text = `raised its high watermark to ${o.to} with ISR ${list(isr)}, below min.insync.replicas=${required}`;
      return failure("below-min-isr", text);
    }
    for (const id of leader.replicas) {
      if (id === o.broker || (fetched[id] ?? -1) >= o.to) continue;
      if (!isr.includes(id) && !pending?.includes(id)) continue;
      const member = isr.includes(id) ? "in its ISR" : "in its proposed ISR";
      const progress = fetched[id] === undefined ? "not fetched yet" : `fetched at ${fetched[id]}`;
      const text = `raised its high watermark to ${o.to}, but broker ${id} is ${member} and has ${progress}`;
      return failure(isr.includes(id) ? "member-behind" : "proposed-member-behind", text);
    }
    return null;
  };
  context.observers.on("HighWatermarkMoved", (o, _node, at) => {
    const leader = o.isLeader && o.to > o.from ? leaderOf(o) : undefined;
    if (leader !== undefined) rule(o, at, problemOf(o, leader));
  });
  context.observers.onStep("HighWatermarkRaised", (step, _node, at) => {
    rule(step, at, problemOf(step, step.leader));
  });
}

function watchWrites(context: CheckContext, leaderOf: LeaderOf): void {
  const { observers, kafka, check } = context;
  const rule = replicaRule(kafka, check("WritesNeedLeaderAndIsr"));
  observers.onStep("WriteAdmitted", (step, _node, at) => {
    const tracked = leaderOf(step);
    const leader = tracked !== undefined && tracked.epoch >= 0 ? tracked : step.leader;
    if (leader === undefined) {
      rule(step, at, failure("not-leader", "accepted a write although it is not the leader"));
      return;
    }
    const required = step.acks === -1 ? requiredIsr(context, leader, step.minInsyncReplicas) : 0;
    const problem =
      leader.isr.length < required
        ? `accepted an acks=all write with ISR ${list(leader.isr)}, below min.insync.replicas=${required}`
        : null;
    rule(step, at, failure("below-min-isr", problem));
  });
}

function watchAcknowledgments({ observers, kafka, check }: CheckContext): void {
  const rule = replicaRule(kafka, check("WritesNeedLeaderAndIsr"));
  /** The highest high watermark that each replica has had as leader. */
  const committed = new Map<ReplicaShadow, number>();
  const reach = (o: ReplicaStep, highWatermark: number): void => {
    const replica = replicaOf(kafka, o);
    committed.set(replica, Math.max(highWatermark, committed.get(replica) ?? 0));
  };
  observers.on("ReplicaStopped", (o) => {
    if (o.deleted) committed.delete(replicaOf(kafka, o));
  });
  observers.on("BecameLeader", (o) => reach(o, o.highWatermark));
  observers.on("HighWatermarkMoved", (o) => {
    if (o.isLeader && o.to > o.from) reach(o, o.to);
  });
  observers.on("ProduceAnswered", (o, _node, at) => {
    if (o.acks !== -1 || o.errorCode !== ErrorCode.NONE) return;
    const reached = committed.get(replicaOf(kafka, o));
    if (reached === undefined) return;
    const problem =
      o.lastOffset >= reached
        ? `acknowledged offset ${o.lastOffset} with acks=all, but its high watermark as leader only reached ${reached}`
        : null;
    rule(o, at, failure("not-committed", problem));
  });
}

function watchProposals({ observers, kafka, check }: CheckContext, leaderOf: LeaderOf): void {
  const rule = replicaRule(kafka, check("IsrProposalsJustified"));
  observers.on("IsrProposed", (o, _node, at) => {
    const leader = leaderOf(o);
    if (leader === undefined) return;
    const problem = proposalProblem(o, leader, replicaOf(kafka, o).highWatermark);
    rule(o, at, problem === null ? null : `proposed ISR ${list(o.proposed)} ${problem}`);
    leader.pending = o.proposed;
  });
}

function proposalProblem(o: IsrProposed, leader: Leader, highWatermark: number): string | null {
  if (o.leaderEpoch !== leader.epoch) return `in epoch ${o.leaderEpoch}, which it does not lead`;
  if (leader.pending !== null) return `while ${list(leader.pending)} may still be committed`;
  if (!haveSameMembers(o.isr, leader.isr)) {
    return `based on ${list(o.isr)}, but the last committed ISR it knows is ${list(leader.isr)}`;
  }
  if (!o.proposed.includes(o.broker)) return "without itself";
  const needed = Math.max(highWatermark, leader.epochStart);
  const early = o.proposed.find((id) => !o.isr.includes(id) && (leader.fetched[id] ?? -1) < needed);
  return early === undefined ? null : `before broker ${early} had fetched up to offset ${needed}`;
}

/** End offsets never go back: a new leader withholds them until it has committed its log (KIP-207). */
function watchEndOffsets({ observers, kafka, check }: CheckContext, leaderOf: LeaderOf): void {
  const rule = replicaRule(kafka, check("ServedOffsetsMatchLog"));
  observers.onStep("OffsetListed", (step, _node, at) => {
    const leader = leaderOf(step);
    if (leader === undefined || step.reader === "follower" || step.wanted !== "latest") return;
    const { highWatermark } = replicaOf(kafka, step);
    const problem =
      highWatermark < leader.epochStart
        ? `listed end offset ${step.offset} before its high watermark reached the start of its epoch, ${leader.epochStart}`
        : null;
    rule(step, at, failure("before-epoch-start", problem));
  });
}
