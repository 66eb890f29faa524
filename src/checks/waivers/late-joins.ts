/** A coordinator concludes from a JoinGroup of any age what a member has released [GRP-34, CGP-61]. */
import { formatTime, type Observers } from "../../sim/index.ts";
import { releasedBy } from "../invariants/consumer-groups.ts";
import { heldIn } from "../invariants/group-members.ts";
import type { WaiverRegistry } from "./registry.ts";

export function watchLateJoins(observers: Observers, registry: WaiverRegistry): void {
  const ended = new Set<object>();
  observers.onStep("JoinRequestEnded", ({ protocols }) => void ended.add(protocols));
  observers.onStep("MemberRejoined", ({ clientId, nextGeneration, protocols }, _node, at) => {
    if (!ended.has(protocols)) return;
    const because =
      `a JoinGroup for which ${clientId} no longer waited arrived at ${formatTime(at)}, and counted ` +
      `toward generation ${nextGeneration}`;
    registry.open("late-join-releases", {
      at,
      because,
      checks: [heldIn(nextGeneration, clientId)],
    });
  });
  observers.onStep(
    "ClassicJoinAdmitted",
    ({ broker, memberId, clientId, generation, epoch }, _node, at) => {
      // A member in epoch 0 has not been told of any partitions.
      if (epoch <= 0 || generation >= epoch) return;
      const because =
        `broker ${broker} accepted a JoinGroup from generation ${generation} of ${clientId} at ` +
        `${formatTime(at)}, when that member was in epoch ${epoch}`;
      registry.open("late-join-releases", {
        at,
        because,
        checks: [releasedBy(memberId)],
        until: at,
      });
    },
  );
}
