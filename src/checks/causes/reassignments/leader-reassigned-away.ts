/**
 * The controller elects a leader only when a reassignment completes, which it cannot without one [CTL-82].
 */
import type { PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, STALLED, time } from "../cause.ts";

export const LEADER_REASSIGNED_AWAY = defineCause({
  name: "leader-reassigned-away",
  clause: "C-10",
  reason: "a replaced reassignment removed the leader, and the controller elected no other",
  fact: "a reassignment that had added the leader was replaced by one without it, whose new replicas were not in sync yet",
  reach: "the partition, until it has another leader",
  remedies: ["newer-release"],
  waives: STALLED,
  bug: {
    summary:
      "Replacing a reassignment whose added replica has become the leader leaves the partition without a leader, although other replicas are in sync.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "leaves a partition offline",
    evidence: "real",
    command: "trial compare leader-reassigned-away",
    needs: { features: { kraft: false }, replicas: 2, actions: ["reassign"] },
  },
  watch({ observers, shadow, waive }) {
    const leaderless = new Map<PartitionShadow, { waiver: Waiver; removed: number }>();
    observers.on("ReassignmentStarted", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const { leader = -1, isr = [] } = partition.state ?? {};
      const target = o.replicas.filter((id) => !o.removingReplicas.includes(id));
      if (shadow.view.isKRaft || !o.replaces || leader < 0 || o.replicas.includes(leader)) return;
      if (target.every((id) => isr.includes(id)) || !isr.some((id) => o.replicas.includes(id)))
        return;
      const because =
        `a reassignment of ${partition.name} was replaced at ${time(at)} by one to [${target.join(", ")}], which ` +
        `removed the leader ${leader}; the controller elects no other before that one completes`;
      leaderless.get(partition)?.waiver.close(at);
      leaderless.set(partition, { waiver: waive({ at, because, partition }), removed: leader });
    });
    shadow.onStateWritten((partition, { state: { leader }, before, at }) => {
      const { waiver, removed } = leaderless.get(partition) ?? {};
      if (leader >= 0 && (leader !== removed || before?.leader !== removed)) waiver?.close(at);
    });
  },
});
