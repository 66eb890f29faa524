/**
 * Step rules for a partition leader: when it appends, raises the high watermark, acknowledges a write
 * and proposes an ISR. They use only what the leader could know, which is the fetches it has accepted
 * and the ISR it was given, so they hold under any fault.
 */
import type {
  BecameFollower,
  BecameLeader,
  HighWatermarkMoved,
  IsrCommitted,
  IsrProposed,
  LogLoaded,
  ProduceAnswered,
} from "../../../model/kafka/observations.ts";
import type {
  AssignmentApplied,
  FetchRead,
  IsrProposalFailed,
  OffsetListed,
  ReplicaStep,
  WriteAdmitted,
} from "../../../model/kafka/steps.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { ReplicaShadow } from "../partition-shadow.ts";
import { haveSameMembers, list, replicaOf, replicaRule, stepRule } from "./step-rule.ts";

export const LEADER_STEPS: Invariants = {
  guarantees: {
    HighWatermarkFromFetches: stepRule(
      "A leader raises its high watermark only to offsets that its whole ISR, including pending changes, has fetched.",
      "[REP-41], [REP-42], [REP-44], KIP-497",
    ),
    WritesNeedLeaderAndIsr: stepRule(
      "Only a leader appends, and acks=all needs min.insync.replicas before the append and the high watermark after it.",
      "[REP-32], [REP-34]",
    ),
    IsrProposalsJustified: stepRule(
      "A leader proposes one ISR change at a time, and adds only a follower that has fetched up to its high watermark and epoch start.",
      "[REP-53], [REP-56], [ISR-6], KAFKA-7128",
    ),
  },
  watch: watchLeaders,
};

/** What a replica knows in its role as leader. */
interface Leader {
  replicas: readonly number[];
  /** -1 while the replica is not the leader. */
  epoch: number;
  epochStart: number;
  isr: readonly number[];
  /** The proposed ISR while the controller may still commit it. */
  pending: readonly number[] | null;
  /** By broker id: the offset of the last accepted fetch since this replica became leader. */
  fetched: (number | undefined)[];
  /** The highest high watermark that it has had as leader. */
  committed: number;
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
  watchProposals(context, leaderOf);
  watchEndOffsets(context, leaderOf);
}

function trackLeaders({ observers, kafka }: CheckContext): LeaderOf {
  const leaders = new Map<ReplicaShadow, Leader>();
  const leaderOf: LeaderOf = (step) => leaders.get(replicaOf(kafka, step));
  observers.on<LogLoaded>("LogLoaded", (o) => {
    const leader = leaderOf(o);
    if (leader !== undefined) leader.epoch = -1;
  });
  observers.onStep<AssignmentApplied>("AssignmentApplied", (step) => {
    const { replicas } = step;
    const leader = leaderOf(step);
    if (leader !== undefined) leader.replicas = replicas;
    else {
      const unknown = { epoch: -1, epochStart: 0, isr: [], pending: null, committed: 0 };
      leaders.set(replicaOf(kafka, step), { replicas, fetched: [], ...unknown });
    }
  });
  observers.on<BecameLeader>("BecameLeader", (o) => {
    const leader = leaderOf(o);
    if (leader === undefined) return;
    if (leader.epoch < 0) leader.fetched = [];
    if (leader.epoch !== o.leaderEpoch) leader.epochStart = o.logEndOffset;
    leader.epoch = o.leaderEpoch;
    leader.isr = o.isr;
    leader.pending = null;
    leader.committed = Math.max(leader.committed, o.highWatermark);
  });
  observers.on<BecameFollower>("BecameFollower", (o) => {
    const leader = leaderOf(o);
    if (leader !== undefined) leader.epoch = -1;
  });
  observers.on<IsrCommitted>("IsrCommitted", (o) => {
    const leader = leaderOf(o);
    if (leader === undefined) return;
    leader.isr = o.isr;
    leader.pending = null;
  });
  observers.onStep<IsrProposalFailed>("IsrProposalFailed", (step) => {
    const leader = leaderOf(step);
    if (leader !== undefined && DEFINITE_FAILURES.includes(step.errorCode)) leader.pending = null;
  });
  observers.onStep<FetchRead>("FetchRead", (step) => {
    if (step.replicaId < 0 || !step.isArrival || step.isOutOfRange || step.diverging !== null)
      return;
    const leader = leaderOf(step);
    if (leader !== undefined) leader.fetched[step.replicaId] = step.fetchOffset;
  });
  return leaderOf;
}

function requiredIsr({ facts }: CheckContext, leader: Leader, configured: number): number {
  const isCapped = facts.features.minIsrCapped ?? true;
  return isCapped ? Math.min(configured, leader.replicas.length) : configured;
}

function watchHighWatermarks(context: CheckContext, leaderOf: LeaderOf): void {
  const rule = replicaRule(context.kafka, context.check("HighWatermarkFromFetches"));
  const problemOf = (o: HighWatermarkMoved, leader: Leader): string | null => {
    const { isr, pending, fetched } = leader;
    const required = requiredIsr(context, leader, o.minInsyncReplicas ?? 1);
    if (context.facts.features.hwGatedByMinIsr && isr.length < required) {
      return `raised its high watermark to ${o.to} with ISR ${list(isr)}, below min.insync.replicas=${required}`;
    }
    for (const id of leader.replicas) {
      if (id === o.broker || (fetched[id] ?? -1) >= o.to) continue;
      if (!isr.includes(id) && !pending?.includes(id)) continue;
      const member = isr.includes(id) ? "in its ISR" : "in its proposed ISR";
      const progress = fetched[id] === undefined ? "not fetched yet" : `fetched at ${fetched[id]}`;
      return `raised its high watermark to ${o.to}, but broker ${id} is ${member} and has ${progress}`;
    }
    return null;
  };
  context.observers.on<HighWatermarkMoved>("HighWatermarkMoved", (o, _node, at) => {
    const leader = o.isLeader && o.to > o.from ? leaderOf(o) : undefined;
    if (leader === undefined) return;
    if (o.to > leader.committed) leader.committed = o.to;
    rule(o, at, problemOf(o, leader));
  });
}

function watchWrites(context: CheckContext, leaderOf: LeaderOf): void {
  const { observers, kafka, check } = context;
  const rule = replicaRule(kafka, check("WritesNeedLeaderAndIsr"));
  observers.onStep<WriteAdmitted>("WriteAdmitted", (step, _node, at) => {
    const leader = leaderOf(step);
    if (leader === undefined || leader.epoch < 0) {
      rule(step, at, "accepted a write although it is not the leader");
      return;
    }
    const required = step.acks === -1 ? requiredIsr(context, leader, step.minInsyncReplicas) : 0;
    const problem =
      leader.isr.length < required
        ? `accepted an acks=all write with ISR ${list(leader.isr)}, below min.insync.replicas=${required}`
        : null;
    rule(step, at, problem);
  });
  observers.on<ProduceAnswered>("ProduceAnswered", (o, _node, at) => {
    const leader = o.acks === -1 && o.errorCode === ErrorCode.NONE ? leaderOf(o) : undefined;
    if (leader === undefined) return;
    const problem =
      o.lastOffset >= leader.committed
        ? `acknowledged offset ${o.lastOffset} with acks=all, but its high watermark as leader only reached ${leader.committed}`
        : null;
    rule(o, at, problem);
  });
}

function watchProposals({ observers, kafka, check }: CheckContext, leaderOf: LeaderOf): void {
  const rule = replicaRule(kafka, check("IsrProposalsJustified"));
  observers.on<IsrProposed>("IsrProposed", (o, _node, at) => {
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
  observers.onStep<OffsetListed>("OffsetListed", (step, _node, at) => {
    const leader = leaderOf(step);
    if (leader === undefined || step.reader === "follower" || step.wanted !== "latest") return;
    const { highWatermark } = replicaOf(kafka, step);
    const problem =
      highWatermark < leader.epochStart
        ? `listed end offset ${step.offset} before its high watermark reached the start of its epoch, ${leader.epochStart}`
        : null;
    rule(step, at, problem);
  });
}
