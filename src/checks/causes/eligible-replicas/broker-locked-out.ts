/** The controller's index of eligible replicas outlives a topic. */
import { defineCause } from "../cause.ts";
import { LOCKOUT, Lockouts } from "../shared/lockouts.ts";

export const BROKER_LOCKED_OUT = defineCause({
  name: "broker-locked-out",
  fact: "the active controller throws and resigns on a broker's request, because its state refers to a deleted topic",
  ...LOCKOUT,
  bug: {
    summary:
      "A stale index of eligible leader replicas makes the controller resign each time a crashed broker tries to register.",
    versions: { from: "4.1", to: "4.4" },
    harm: "keeps a broker from registering",
    scenario: "scenarios/claims/K-31-locked-out.yaml",
    evidence: "real",
    command: "trial compare broker-locked-out --kafka 4.4",
    needs: {
      features: { kraft: true, eligibleLeaderReplicas: true },
      replicas: 2,
      has: ["min-isr-above-one", "changed-min-isr"],
      actions: ["delete-topic"],
    },
  },
  watch: ({ use, waive }) => void use(Lockouts).causes.set("eligible-in-deleted-topic", waive),
});
