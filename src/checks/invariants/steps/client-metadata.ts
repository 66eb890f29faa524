/** The step rule for the metadata cache of producers and consumers. */

import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "./step-rule.ts";

export const CLIENT_METADATA_STEPS = {
  guarantees: {
    ClientsKeepNewestEpoch: stepRule(
      "A client goes back to an older leader epoch exactly when the topic has been recreated.",
      "[CLI-4], KIP-320, KIP-516",
    ),
  },
  watch: watchOlderEpochs,
} satisfies Invariants;

function watchOlderEpochs({ observers, check }: CheckContext): void {
  const rule = check("ClientsKeepNewestEpoch");
  observers.onStep("OlderEpochReceived", (step, _node, at) => {
    const { client, topic, partition, isRecreated, known, received, cached } = step;
    if (rule.holds(cached === (isRecreated ? received : known))) return;
    const problem = `${client} knew leader epoch ${known} of ${topic}-${partition}, received ${received} for ${isRecreated ? "a recreated" : "the same"} topic, and now uses ${cached}`;
    rule.fail(at, failure(isRecreated ? "recreated-topic" : "same-topic", problem));
  });
}
