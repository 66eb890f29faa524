/**
 * Classic members of a consumer group that cannot expire. The coordinator starts their session only
 * when it responds to a join, so a join that times out and is replicated later leaves none [CGP-61].
 */
import { OFFSETS_TOPIC } from "../../invariants/internal-topics.ts";
import {
  type CheckName,
  defineCause,
  type KafkaShadow,
  type Subject,
  type Waiver,
} from "../cause.ts";

export const MEMBER_WITHOUT_SESSION = defineCause({
  name: "member-without-session",
  clause: "C-52",
  reason: "a consumer group keeps a member that cannot expire",
  fact: "the join of a classic member to a consumer group was written but timed out, so its session never started",
  reach:
    "that group and unread records, until that member rejoins or is removed, or the group is loaded again",
  waives: ["Convergence", "unseen"],
  bug: {
    summary:
      "A classic member whose join to a consumer group times out stays in the group without a session. If it then dies, its partitions are not reassigned.",
    versions: { from: "4.0", to: "4.4" },
    harm: "leaves partitions unread",
    scenario: "docs/finds/member-without-session.yaml",
    evidence: "real",
    command: "trial run member-without-session --seed 1 --real",
    needs: { has: ["mixed-protocols"] },
  },
  watch({ observers, shadow, waive }) {
    /** By member ID. */
    const open = new Map<
      string,
      { readonly group: string; readonly broker: number; readonly waiver: Waiver }
    >();
    const isDeposed = trackCoordinators(shadow);
    /** A deposed coordinator cannot change the members or sessions that another one has. */
    const isStale = (broker: number, group: string, memberId: string): boolean =>
      open.get(memberId)?.broker !== broker && isDeposed(broker, group);
    observers.onStep("ClassicJoinEnded", (step, _node, at) => {
      const { broker, group, memberId, clientId, lacksSession } = step;
      if (isStale(broker, group, memberId)) return;
      open.get(memberId)?.waiver.close(at);
      const wasOpen = open.delete(memberId);
      if (!lacksSession) return;
      if (!(wasOpen || step.wasReplicatedLate || awaitsFollowers(broker, shadow))) return;
      const because = `broker ${broker} added ${clientId} to ${group} but failed its join, so the member has no session that could expire`;
      const isReached = (_: unknown, finding?: Subject): boolean =>
        finding?.check !== ("Convergence" satisfies CheckName) || finding?.group === group;
      const waiver = waive({ at, because, isReached });
      open.set(memberId, { group, broker, waiver });
    });
    observers.onStep("ConsumerGroupUpdated", (state, _node, at) => {
      for (const [id, { group, waiver }] of open) {
        if (group !== state.group || isStale(state.broker, group, id)) continue;
        // Loading a group starts a session for every member.
        if (!state.isNew && state.members.some(({ memberId }) => memberId === id)) continue;
        waiver.close(at);
        open.delete(id);
      }
    });
  },
});

/** Returns a test for whether another broker leads a group's partition in a newer epoch. */
function trackCoordinators(shadow: KafkaShadow): (broker: number, group: string) => boolean {
  const homes = new Map<string, number>();
  shadow.view.groups.stored.onRecord(({ group }, _at, { partition }) =>
    homes.set(group, partition),
  );
  return (broker, group) => {
    const home = homes.get(group);
    const leader = home === undefined ? null : shadow.partition(OFFSETS_TOPIC, home).newestLeader;
    return leader !== null && leader.broker !== broker;
  };
}

/** True if a write to `__consumer_offsets` has a reason to time out on this broker. */
function awaitsFollowers(broker: number, shadow: KafkaShadow): boolean {
  return (shadow.view.topics.get(OFFSETS_TOPIC) ?? []).some(({ partition }) => {
    const { role, highWatermark, log } = shadow.partition(OFFSETS_TOPIC, partition).replica(broker);
    return role === "leader" && highWatermark < log.end;
  });
}
