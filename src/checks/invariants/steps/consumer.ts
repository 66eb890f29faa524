/** Step rules for consumers. */
import type { RevocationBegan } from "../../../model/clients/steps.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { evaluate, stepRule } from "./step-rule.ts";

export const CONSUMER_STEPS = {
  guarantees: {
    TruncationIsNoticed: stepRule(
      "After a leader change, a consumer does not resume past the end of the epoch that it last read.",
      "[CON-5], KIP-320, KAFKA-7747",
    ),
    CommitsAtPosition: {
      ...stepRule(
        "Unless the application names an offset, a consumer commits its position, regardless of what it has prefetched, and reads no further in a partition that it is revoking.",
        "[CON-6], [CGP-43], KAFKA-2942",
      ),
      modelOnly: "for partitions that are being revoked",
    },
    PartitionChangesRebalance: stepRule(
      "A group leader rejoins when its metadata shows a different partition count than the one that it assigned.",
      "[GRP-85]",
    ),
  },
  watch(context) {
    watchValidations(context);
    watchCommits(context);
    watchRevocations(context);
    watchPartitionCounts(context);
  },
} satisfies Invariants;

function watchValidations({ observers, check }: CheckContext): void {
  const rule = check("TruncationIsNoticed");
  observers.onStep("PositionValidated", (step, _node, at) => {
    const { consumer, topic, partition, endOffset, resumesAt } = step;
    const problem =
      resumesAt !== null && resumesAt > endOffset
        ? `${consumer} resumed ${topic}-${partition} at offset ${resumesAt}, but the leader's log diverges at ${endOffset}`
        : null;
    evaluate(rule, at, problem);
  });
}

function watchCommits({ observers, check }: CheckContext): void {
  const rule = check("CommitsAtPosition");
  observers.onStep("CommitOffsetChosen", (step, _node, at) => {
    const { consumer, topic, partition, offset, position } = step;
    if (rule.holds(offset === position)) return;
    const problem = `${consumer} chose offset ${offset} to commit for ${topic}-${partition}, but its position is ${position}`;
    rule.fail(at, failure("other-offset", problem));
  });
}

/** The last commit would miss these records, so the next owner would process them again. */
function watchRevocations({ observers, check }: CheckContext): void {
  const rule = check("CommitsAtPosition");
  const revoking = new Map<number, RevocationBegan>();
  observers.onStep("RevocationBegan", (step, node) => void revoking.set(node, step));
  observers.on("AssignmentChanged", (_, node) => void revoking.delete(node));
  observers.on("NodeStarted", (_, node) => void revoking.delete(node));
  observers.on("RecordsPolled", ({ consumer, topic, partition }, node, at) => {
    const step = revoking.get(node);
    if (step?.consumer !== consumer) return;
    if (!step.partitions.some((one) => one.topic === topic && one.partition === partition)) return;
    evaluate(rule, at, `${consumer} returned records of ${topic}-${partition} while revoking it`);
  });
}

function watchPartitionCounts({ observers, check }: CheckContext): void {
  const rule = check("PartitionChangesRebalance");
  observers.onStep("PartitionCountsReviewed", (step, _node, at) => {
    const changed = step.topics.find(({ assigned, known }) => assigned !== known);
    const problem =
      changed === undefined || step.rejoins
        ? null
        : `${step.consumer} assigned ${changed.assigned} partitions of ${changed.topic} and now knows of ${changed.known}, but does not rejoin its group`;
    evaluate(rule, at, problem);
  });
}
