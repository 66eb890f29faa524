/** A coordinator concludes from a request of any age what a member has released [GRP-34, CGP-11, CGP-61]. */
import { formatTime, type Observers } from "../../sim/index.ts";
import { releasedBy } from "../invariants/groups/consumer-groups.ts";
import { heldIn } from "../invariants/groups/group-members.ts";
import type { WaiverRegistry } from "./registry.ts";

export function watchLateJoins(observers: Observers, registry: WaiverRegistry): void {
  watchLateHeartbeats(observers, registry);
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

/** The member epoch does not fence a heartbeat with epoch 0, or from the current or previous epoch. */
function watchLateHeartbeats(observers: Observers, registry: WaiverRegistry): void {
  /** The highest correlation ID, by the coordinator's node and member ID. */
  const newest = new Map<string, number>();
  observers.onStep("RequestHandled", ({ frame, isDone }, node, at) => {
    if (isDone || frame.api !== "ConsumerGroupHeartbeat") return;
    const { memberId, memberEpoch, topicPartitions } = frame.body;
    const key = `${node} ${memberId}`;
    const isLate = frame.correlationId < (newest.get(key) ?? -1);
    if (!isLate) newest.set(key, frame.correlationId);
    if (!isLate || topicPartitions === null) return;
    const because =
      `a heartbeat in which ${frame.clientId} listed its partitions in epoch ${memberEpoch} arrived at ` +
      `${formatTime(at)}, after a newer one`;
    registry.open("late-join-releases", { at, because, checks: [releasedBy(memberId)], until: at });
  });
}
