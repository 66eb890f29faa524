/** MembersKeepHeartbeating: a member's heartbeats do not depend on what its application is doing. */
import { MILLISECOND } from "../../../sim/index.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { stepRule } from "../steps/step-rule.ts";
import { Deadlines, UNHINDERED } from "./deadlines.ts";

export const MEMBER_DUTIES = {
  guarantees: {
    MembersKeepHeartbeating: stepRule(
      "A group member whose heartbeat was accepted tries to send the next one within the heartbeat interval.",
      "KIP-62, KIP-848, [GRP-82], [CGP-40]",
      UNHINDERED,
    ),
  },
  watch: watchHeartbeats,
} satisfies Invariants;

function watchHeartbeats(context: CheckContext): void {
  const { observers } = context;
  const deadlines = new Deadlines<string>(context, "MembersKeepHeartbeating");
  observers.onStep("MemberHeartbeatAccepted", ({ consumer, intervalMs }, node, since) => {
    const omission = () => `${consumer} has not tried to send a heartbeat`;
    deadlines.begin(node, consumer, { since, within: intervalMs * MILLISECOND, omission });
  });
  observers.onStep("MemberHeartbeatTried", ({ consumer }, node, at) =>
    deadlines.end(node, consumer, at),
  );
}
