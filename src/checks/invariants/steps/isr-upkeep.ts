/**
 * Step rules for what a partition leader must do, as opposed to what it may do. Without them, a leader that
 * fails to act is noticed only if a fault lasts long enough to stall the partition.
 */
import type { FollowersReviewed } from "../../../model/kafka/steps.ts";
import { failure, type Problem } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { list, replicaRule, stepRule } from "./step-rule.ts";

export const ISR_UPKEEP_STEPS = {
  guarantees: {
    LaggingFollowersLeave: {
      ...stepRule(
        "A leader proposes to remove exactly the ISR members that have lagged for replica.lag.time.max.ms or are no longer replicas.",
        "[REP-51], [REP-52]",
      ),
      modelOnly: "that followers that keep up stay in the ISR, and that former replicas leave it",
    },
    HighWatermarkFollowsIsr: {
      ...stepRule(
        "When its ISR changes, a leader commits everything that the remaining followers have fetched.",
        "[REP-41], [REP-57]",
      ),
      modelOnly: "each follower's latest fetch, and changes that start a leader epoch",
    },
  },
  watch,
} satisfies Invariants;

type Follower = FollowersReviewed["followers"][number];

function isLagging(follower: Follower, step: FollowersReviewed): boolean {
  const { logEndOffset, lastCaughtUpTime } = follower;
  if (logEndOffset === step.logEndOffset) return false;
  return lastCaughtUpTime <= 0 || step.now - lastCaughtUpTime > step.lagTimeMax;
}

function shrinkProblem(step: FollowersReviewed): Problem | null {
  for (const id of step.isr) {
    if (id === step.broker) continue;
    const follower = step.followers.find(({ brokerId }) => brokerId === id);
    const mustLeave = follower === undefined || isLagging(follower, step);
    if (mustLeave === step.leaving.includes(id)) continue;
    const text = mustLeave
      ? `kept broker ${id} in ISR ${list(step.isr)}, although it has fallen behind`
      : `proposed to remove broker ${id} from ISR ${list(step.isr)}, although it keeps up`;
    return failure(mustLeave ? "kept" : "removed", text);
  }
  return null;
}

/** A follower outside the ISR also holds back the high watermark while it keeps up. */
function restingProblem(step: FollowersReviewed): string | null {
  const awaited = step.followers.filter(
    (follower) => step.isr.includes(follower.brokerId) || !isLagging(follower, step),
  );
  const replicated = Math.min(
    step.logEndOffset,
    ...awaited.map(({ logEndOffset }) => logEndOffset),
  );
  return step.highWatermark >= replicated
    ? null
    : `left its high watermark at ${step.highWatermark}, although its new ISR ${list(step.isr)} has offset ${replicated - 1}`;
}

function watch({ observers, kafka, facts, check }: CheckContext): void {
  const lagging = replicaRule(kafka, check("LaggingFollowersLeave"));
  const resting = replicaRule(kafka, check("HighWatermarkFollowsIsr"));
  observers.onStep("FollowersReviewed", (step, _node, at) => {
    if (step.after === "lag check") lagging(step, at, shrinkProblem(step));
    else if (!facts.features.hwGatedByMinIsr || step.isr.length >= step.minIsr) {
      resting(step, at, restingProblem(step));
    }
  });
}
