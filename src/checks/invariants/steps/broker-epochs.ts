/** The step rule for the broker epochs in an ISR proposal, which keep out a follower that has restarted. */
import type { CheckContext, Invariants } from "../invariant.ts";
import { evaluate, stepRule } from "./step-rule.ts";

export const BROKER_EPOCH_STEPS = {
  guarantees: {
    ProposalsNameCurrentEpochs: stepRule(
      "The controller accepts a proposed ISR only if each broker epoch in it is that broker's current one.",
      "[QCT-38], KIP-903",
    ),
  },
  watch: watchProposals,
} satisfies Invariants;

function watchProposals({ observers, check }: CheckContext): void {
  const rule = check("ProposalsNameCurrentEpochs");
  observers.onStep("IsrProposalAccepted", ({ topic, partition, members }, _node, at) => {
    const stale = members.find(
      ({ proposedEpoch, registeredEpoch }) =>
        proposedEpoch !== -1 && proposedEpoch !== registeredEpoch,
    );
    const problem =
      stale === undefined
        ? null
        : `the controller accepted an ISR for ${topic}-${partition} with epoch ${stale.proposedEpoch} of broker ${stale.broker}, which is registered with epoch ${stale.registeredEpoch}`;
    evaluate(rule, at, problem);
  });
}
