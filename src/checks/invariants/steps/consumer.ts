/** Step rules for consumers. */
import type { PositionValidated } from "../../../model/clients/steps.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { evaluate, stepRule } from "./step-rule.ts";

export const CONSUMER_STEPS: Invariants = {
  guarantees: {
    TruncationIsNoticed: stepRule(
      "After a leader change, a consumer does not resume past the end of the epoch that it last read.",
      "[CON-5], KIP-320, KAFKA-7747",
    ),
  },
  watch: watchValidations,
};

function watchValidations({ observers, check }: CheckContext): void {
  const rule = check("TruncationIsNoticed");
  observers.onStep<PositionValidated>("PositionValidated", (step, _node, at) => {
    const { consumer, topic, partition, endOffset, resumesAt } = step;
    const problem =
      resumesAt !== null && resumesAt > endOffset
        ? `${consumer} resumed ${topic}-${partition} at offset ${resumesAt}, but the leader's log diverges at ${endOffset}`
        : null;
    evaluate(rule, at, problem);
  });
}
