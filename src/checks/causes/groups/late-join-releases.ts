/** A coordinator concludes from a request of any age what a member has released [GRP-34, CGP-11, CGP-61]. */
import { releasedBy } from "../../invariants/groups/consumer-groups.ts";
import { heldIn } from "../../invariants/groups/group-members.ts";
import { defineCause, time, type Watch } from "../cause.ts";

export const LATE_JOIN_RELEASES = defineCause({
  name: "late-join-releases",
  clause: "C-48",
  reason: "a coordinator trusted a stale JoinGroup request or heartbeat",
  fact: "a classic group accepted a JoinGroup request for which the member no longer waited, or a consumer group one from before the member's epoch, or a heartbeat that a newer one had overtaken",
  reach: "the partitions that this request releases, or that member's in the next generation",
  waives: ["OneOwnerPerPartition"],
  bug: {
    summary:
      "A member's delayed JoinGroup request or heartbeat makes its group give away partitions that the member still reads.",
    versions: "4.4",
    harm: "gives a partition two owners",
    scenario: "docs/finds/late-join-releases.yaml",
    evidence: "model",
    command: "trial run late-join-releases --seed 1",
    needs: { has: ["mixed-protocols"] },
  },
  watch(context) {
    const { observers, waive } = context;
    watchLateHeartbeats(context);
    const ended = new Set<object>();
    observers.onStep("JoinRequestEnded", ({ protocols }) => void ended.add(protocols));
    observers.onStep("MemberRejoined", ({ clientId, nextGeneration, protocols }, _node, at) => {
      if (!ended.has(protocols)) return;
      const because =
        `a JoinGroup for which ${clientId} no longer waited arrived at ${time(at)}, and counted ` +
        `toward generation ${nextGeneration}`;
      waive({ at, because, checks: [heldIn(nextGeneration, clientId)] });
    });
    observers.onStep(
      "ClassicJoinAdmitted",
      ({ broker, memberId, clientId, generation, epoch }, _node, at) => {
        // A member in epoch 0 has not been told of any partitions.
        if (epoch <= 0 || generation >= epoch) return;
        const because =
          `broker ${broker} accepted a JoinGroup from generation ${generation} of ${clientId} at ` +
          `${time(at)}, when that member was in epoch ${epoch}`;
        waive({ at, because, checks: [releasedBy(memberId)], until: at });
      },
    );
  },
});

/** The member epoch does not fence a heartbeat with epoch 0, or from the current or previous epoch. */
function watchLateHeartbeats({ observers, waive }: Watch): void {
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
      `${time(at)}, after a newer one`;
    waive({ at, because, checks: [releasedBy(memberId)], until: at });
  });
}
