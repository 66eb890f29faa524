/**
 * A coordinator sends a member's assignment only when it changes, or in response to a full heartbeat
 * [CGP-10]. If a heartbeat that the member has given up on makes that change, the member never hears of it.
 */
import type { Micros, Watch } from "../cause.ts";
import { defineCause, time } from "../cause.ts";
import { type Unsent, unsentAssignments } from "../shared/unsent-assignments.ts";
import { watchWrittenAssignments } from "../shared/written-assignments.ts";

export const ASSIGNMENT_UNHEARD = defineCause({
  name: "assignment-unheard",
  clause: "C-52",
  reason: "a member's assignment went to a heartbeat that it had given up on",
  fact: "a consumer group assigned a partition in response to a heartbeat that a newer one had overtaken",
  reach:
    "that group's reads of that partition, until a member takes it or the coordinator takes it back",
  waives: ["Convergence"],
  bug: {
    summary:
      "A consumer group sends a member's new partitions in response to a delayed heartbeat, and never sends them again.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/assignment-unheard.yaml",
    evidence: "real",
    command: "trial run assignment-unheard --seed 2 --real",
    needs: { has: ["consumer-protocol"] },
  },
  watch(context) {
    const open = unsentAssignments(context);
    watchLateAssignments(context, (unsent, clientId, at) => {
      const { group, partition } = unsent;
      const owners = [...context.shadow.view.groups.members.ownedIn(group)];
      if (owners.some(([, own]) => own.has(partition.name))) return;
      const because =
        `group ${group} assigned ${partition.name} to ${clientId} at ${time(at)}, in response to a ` +
        "heartbeat that a newer one had overtaken";
      open(unsent, { at, because });
    });
  },
});

/** Reports each partition in an assignment that a coordinator writes while a member's last heartbeat is a late one. */
function watchLateAssignments(
  context: Watch,
  listener: (unsent: Unsent, clientId: string, at: Micros) => void,
): void {
  /** The highest correlation ID, by member ID. */
  const newest = new Map<string, number>();
  /** The client IDs of those members, by member ID. */
  const late = new Map<string, string>();
  context.observers.onStep("ConsumerHeartbeatArrived", ({ memberId, clientId, correlationId }) => {
    if (correlationId < (newest.get(memberId) ?? -1)) late.set(memberId, clientId);
    else {
      newest.set(memberId, correlationId);
      late.delete(memberId);
    }
  });
  watchWrittenAssignments(context, late, ({ group, memberId, partitions }, at) => {
    for (const partition of partitions)
      listener({ group, memberId, partition }, late.get(memberId) as string, at);
  });
}
