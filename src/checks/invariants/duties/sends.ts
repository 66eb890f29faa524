/** SendsComplete: a producer reports the outcome of each batch that it has sent. */
import { MILLISECOND } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";

export const SEND_DUTIES = {
  guarantees: {
    SendsComplete: stepRule(
      "A producer reports success or failure for a batch within twice delivery.timeout.ms of its first attempt.",
      "KIP-91, [PRD-7], [PRD-9]",
      UNHINDERED,
    ),
  },
  watch: watchSends,
} satisfies Invariants;

function watchSends(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<object>(context, "SendsComplete");
  observers.onStep("BatchSent", ({ batch, producer, deliveryTimeoutMs }, node, since) => {
    // A retry that overtakes an expired batch hides it until the retry expires too [PRD-9].
    const within = 2 * deliveryTimeoutMs * MILLISECOND;
    const omission = () => `${producer} has not reported the outcome of a batch that has been sent`;
    if (!deadlines.has(node, batch)) deadlines.begin(node, batch, { since, within, omission });
  });
  observers.onStep("BatchEnded", ({ batch }, node, at) => deadlines.end(node, batch, at));
}
