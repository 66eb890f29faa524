/** A consumer group takes a classic member's owned partitions from a JoinGroup of any age [CGP-61]. */
import { formatTime, type Observers } from "../../sim/index.ts";
import { releasedBy } from "../invariants/consumer-groups.ts";
import type { WaiverRegistry } from "./registry.ts";

export function watchLateJoins(observers: Observers, registry: WaiverRegistry): void {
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
