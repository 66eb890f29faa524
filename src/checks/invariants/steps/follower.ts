/** Step rules for a follower: which Fetch responses it applies, and where it truncates [REP-80..91]. */
import type { LogTruncated } from "../../../model/kafka/observations.ts";
import type {
  EpochEndReceived,
  FetchResponseApplied,
  ReplicaStep,
} from "../../../model/kafka/steps.ts";
import { failure, type Problem, prefixed } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { epochEnd, replicaOf, replicaRule, stepRule, trackStaleResponses } from "./step-rule.ts";

export const FOLLOWER_STEPS = {
  guarantees: {
    FollowerObeysCurrentLeader: {
      ...stepRule(
        "A follower applies only responses of its current leader and epoch, and takes its high watermark and log start from them.",
        "[REP-81], [REP-82], KAFKA-7786, KAFKA-18991",
      ),
      modelOnly: "that it discards a stale response that would not change its log",
    },
    FollowerReconcilesFirst: stepRule(
      "In each leader epoch, a follower reconciles its log with the leader's before it applies fetched data.",
      "[REP-80], [REP-84], [REP-85], KIP-101",
      "truncation uses leader epochs (since 0.11)",
    ),
    TruncationAsInstructed: stepRule(
      "Only a follower truncates, and exactly to the offset that follows from its leader's response.",
      "[REP-21], [REP-86], [REP-88], KIP-279",
      "truncation uses leader epochs (since 0.11)",
    ),
  },
  maySample: true,
  watch: watchFollowers,
} satisfies Invariants;

/** What a replica has learned from its current leader. */
interface Follower {
  /** OffsetForLeaderEpoch has confirmed the end of the log in the current leader epoch. */
  isReconciled: boolean;
  /** The offset to which the last response requires a truncation, until that has happened. */
  truncateTo: number | null;
  /** The leader's log start offset, if ListOffsets has returned it. */
  leaderStart: number;
  response: FetchResponseApplied | null;
  /** The log end offset at which the epoch cache was last seen empty, or -1. */
  endWithoutEpochs: number;
}

type FollowerOf = (step: ReplicaStep) => Follower | undefined;

function watchFollowers(context: CheckContext): void {
  const { observers, kafka } = context;
  const followers = new Map<ReplicaShadow, Follower>();
  const reset = (step: ReplicaStep) => {
    const follower = { isReconciled: false, truncateTo: null, leaderStart: -1, response: null };
    const replica = replicaOf(kafka, step);
    const endWithoutEpochs = followers.get(replica)?.endWithoutEpochs ?? -1;
    followers.set(replica, { ...follower, endWithoutEpochs });
  };
  const followerOf: FollowerOf = (step) => followers.get(replicaOf(kafka, step));
  observers.onStep("LogInspected", (step) => {
    if (step.after !== "truncation") reset(step);
    const follower = followerOf(step);
    if (follower !== undefined)
      follower.endWithoutEpochs = step.epochs.length === 0 ? step.logEndOffset : -1;
  });
  observers.on("BecameFollower", (o) => {
    if (followerOf(o) !== undefined) reset(o);
  });
  watchResponses(context, followerOf);
  watchTruncations(context, followerOf);
}

function watchResponses(context: CheckContext, followerOf: FollowerOf): void {
  const { observers, kafka, check, facts } = context;
  const obeys = replicaRule(kafka, check("FollowerObeysCurrentLeader"));
  const reconciles = replicaRule(kafka, check("FollowerReconcilesFirst"));
  const exempt = trackStaleResponses(context);
  observers.onStep("FetchResponseApplied", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    const follower = followerOf(step);
    if (follower === undefined) return;
    const usesEpochs = facts.features.truncation === "epoch";
    const previous = follower.response;
    follower.response = step;
    obeys(
      step,
      at,
      responseProblem(step, replica, usesEpochs) ?? omissionOf(previous, step, replica),
    );
    if (!usesEpochs || (step.isDiverging && follower.truncateTo === null)) return;
    if (exempt.has(replica))
      check("FollowerReconcilesFirst").suspend("for a replica that applied a stale Fetch response");
    else reconciles(step, at, reconciliationProblem(step, follower, replica));
    // Reports a skipped reconciliation once per epoch.
    follower.isReconciled = true;
    follower.truncateTo = null;
  });
  observers.on("HighWatermarkMoved", (o, _node, at) => {
    const response = o.isLeader || o.to < o.from ? null : followerOf(o)?.response;
    if (response == null || o.to <= replicaOf(kafka, o).logStartOffset) return;
    const problem =
      o.to > response.highWatermark
        ? `raised its high watermark to ${o.to}, above its leader's ${response.highWatermark}`
        : null;
    obeys(o, at, failure("high-watermark-ahead", problem));
  });
  observers.on("LogStartMoved", (o, _node, at) => {
    const response = o.reason === "leader" ? followerOf(o)?.response : null;
    if (response == null) return;
    const problem =
      o.logStartOffset > response.logStartOffset
        ? `moved its log start to ${o.logStartOffset}, above its leader's ${response.logStartOffset}`
        : null;
    obeys(o, at, failure("log-start-ahead", problem));
  });
}

function responseProblem(
  { leader, currentLeaderEpoch, fetchOffset, fencesResponses }: FetchResponseApplied,
  replica: ReplicaShadow,
  usesEpochs: boolean,
): Problem | null {
  if (replica.role !== "follower" || replica.leader !== leader) {
    const text = `applied a Fetch response from broker ${leader}, which it no longer follows`;
    return failure("former-leader", text);
  }
  const isStale = currentLeaderEpoch !== replica.leaderEpoch;
  if (usesEpochs && isStale && (fencesResponses || currentLeaderEpoch < 0)) {
    const text = `applied the response to a Fetch with leader epoch ${currentLeaderEpoch} while in epoch ${replica.leaderEpoch}`;
    return failure("stale-epoch", text);
  }
  if (fetchOffset === replica.log.end) return null;
  const text = `applied the response to a Fetch at offset ${fetchOffset}, but its log ends at ${replica.log.end}`;
  return failure("other-offset", text);
}

/** A follower that has appended the records of a response must also have taken its offsets. */
function omissionOf(
  previous: FetchResponseApplied | null,
  { fetchOffset, hasLogMoved }: FetchResponseApplied,
  { highWatermark, logStartOffset }: ReplicaShadow,
): Problem | null {
  if (previous === null || previous.isDiverging || fetchOffset <= previous.fetchOffset) return null;
  if (hasLogMoved === true) return null;
  if (highWatermark < Math.min(previous.highWatermark, fetchOffset)) {
    const text = `left its high watermark at ${highWatermark}, although its leader's was ${previous.highWatermark}`;
    return failure("high-watermark-behind", text);
  }
  if (logStartOffset >= previous.logStartOffset || highWatermark < previous.logStartOffset)
    return null;
  const text = `left its log start at ${logStartOffset}, although its leader's was ${previous.logStartOffset}`;
  return failure("log-start-behind", text);
}

function reconciliationProblem(
  { lastFetchedEpoch, epochs, wasReconciled }: FetchResponseApplied,
  { truncateTo, isReconciled }: Follower,
  { log, leaderEpoch, logStartOffset }: ReplicaShadow,
): Problem | null {
  if (truncateTo !== null)
    return failure("not-truncated", `kept fetching without truncating to offset ${truncateTo}`);
  const lastEpoch = epochs[epochs.length - 1]?.epoch ?? -1;
  if (lastFetchedEpoch >= 0) {
    if (lastFetchedEpoch === lastEpoch || lastEpoch < 0) return null;
    const text = `sent ${lastFetchedEpoch} as its last fetched epoch, but its log ends with epoch ${lastEpoch}`;
    return failure("wrong-last-epoch", text);
  }
  if (isReconciled || wasReconciled === true || lastEpoch < 0 || log.end <= logStartOffset)
    return null;
  const text = `applied fetched data in leader epoch ${leaderEpoch} before checking its log for divergence`;
  return failure("not-reconciled", text);
}

function watchTruncations(context: CheckContext, followerOf: FollowerOf): void {
  const { observers, kafka, check, facts } = context;
  const rule = replicaRule(kafka, check("TruncationAsInstructed"));
  observers.onStep("EpochEndReceived", (step) => {
    const follower = followerOf(step);
    if (follower === undefined) return;
    const replica = replicaOf(kafka, step);
    const { offset, isComplete } = requiredTruncation(step, replica);
    follower.truncateTo = offset < replica.log.end ? offset : null;
    follower.isReconciled = isComplete;
  });
  observers.onStep("LeaderRangeReceived", (step) => {
    const follower = followerOf(step);
    if (follower === undefined) return;
    if (step.end === "earliest") follower.leaderStart = step.offset;
    else if (step.offset < replicaOf(kafka, step).log.end) follower.truncateTo = step.offset;
  });
  observers.on("LogTruncated", (o, _node, at) => {
    const follower = followerOf(o);
    if (follower === undefined || facts.features.truncation !== "epoch") return;
    const problem = truncationProblem(o, follower, replicaOf(kafka, o));
    rule(o, at, prefixed(`truncated from offset ${o.from} to ${o.to}`, problem));
    follower.truncateTo = null;
  });
}

/** The table of [REP-86]. */
function requiredTruncation(
  { epoch, endOffset, epochs, source }: EpochEndReceived,
  { log, highWatermark }: ReplicaShadow,
): { offset: number; isComplete: boolean } {
  if (endOffset < 0)
    return { offset: source === "Fetch" ? log.end : highWatermark, isComplete: true };
  const own = epochEnd(epochs, epoch, log.end);
  if (own.endOffset < 0) return { offset: endOffset, isComplete: true };
  if (own.epoch !== epoch) return { offset: own.endOffset, isComplete: false };
  return { offset: Math.min(own.endOffset, endOffset), isComplete: true };
}

function truncationProblem(
  o: LogTruncated,
  follower: Follower,
  replica: ReplicaShadow,
): Problem | null {
  if (replica.role !== "follower") return failure("not-follower", "although it is not a follower");
  if (follower.truncateTo !== null) {
    return o.to === follower.truncateTo
      ? null
      : failure("other-offset", `instead of ${follower.truncateTo}`);
  }
  if (o.to > o.from) {
    return o.to === follower.leaderStart
      ? null
      : failure("other-start", "although its leader's log does not start there");
  }
  // A log without epochs falls back to its high watermark [REP-85].
  if (o.reason === "highWatermark" && o.from === follower.endWithoutEpochs) return null;
  // An empty log restarts at the base offset of a batch that spans the leader's log start [LOG-15].
  const wasEmpty = o.from === replica.logStartOffset;
  return wasEmpty ? null : failure("not-instructed", "without being told to by its leader");
}
