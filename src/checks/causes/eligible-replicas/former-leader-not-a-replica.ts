/** The controller remembers a last known leader that a reassignment has removed. */
import { defineCause } from "../cause.ts";
import { LOCKOUT, Lockouts } from "../shared/lockouts.ts";

export const FORMER_LEADER_NOT_A_REPLICA = defineCause({
  name: "former-leader-not-a-replica",
  fact: "the active controller throws and resigns on a broker's request, because it tries to elect a removed replica",
  ...LOCKOUT,
  bug: {
    summary:
      "After a canceled reassignment the last known leader may no longer be a replica, and the controller resigns each time it tries to elect it.",
    versions: { from: "4.1", to: "4.4" },
    harm: "keeps a broker from registering",
    evidence: "real",
    command: "trial compare former-leader-not-a-replica --kafka 4.4",
    needs: {
      features: { kraft: true, eligibleLeaderReplicas: true },
      has: ["unclean-elections"],
      actions: ["reassign", "cancel-reassignment"],
    },
  },
  watch: ({ use, waive }) => void use(Lockouts).causes.set("not-a-replica", waive),
});
