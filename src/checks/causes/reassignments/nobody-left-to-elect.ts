/** The controller cancels a reassignment without checking who is left in the ISR. */
import type { Micros, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, STALLED, time, usesZooKeeper } from "../cause.ts";

export const NOBODY_LEFT_TO_ELECT = defineCause({
  name: "nobody-left-to-elect",
  clause: "C-10",
  reason: "a canceled reassignment removed every in-sync replica",
  fact: "a reassignment was canceled while the ISR held only replicas that it had added, so no replica can be elected",
  reach: "the partition, until one of its replicas is in the ISR or leads it",
  remedies: ["newer-release"],
  waives: [...STALLED, "lost-write"],
  bug: {
    summary:
      "Canceling a reassignment while only the added replicas are in sync leaves the partition without an electable replica.",
    versions: { on: ["3.9"], with: "ZooKeeper" },
    harm: "leaves a partition offline, and loses records",
    evidence: "real",
    command: "trial compare nobody-left-to-elect",
    affects: usesZooKeeper,
  },
  watch({ observers, shadow, waive }) {
    /** These end when one of the target replicas is in the ISR, or a later target is elected. */
    const leaderless = new Map<PartitionShadow, { waiver: Waiver; target: readonly number[] }>();
    observers.on("ReassignmentStarted", (o, _node, at) => {
      const partition = shadow.partition(o.topic, o.partition);
      const isr = partition.state?.isr ?? [];
      if (!o.replaces || isr.some((id) => o.replicas.includes(id))) return;
      const because =
        `a reassignment of ${partition.name} was canceled or replaced at ${time(at)}, when the ISR held only ` +
        `the replicas [${isr.join(", ")}] that this removed; none of the remaining replicas ` +
        `[${o.replicas.join(", ")}] can be elected`;
      leaderless.get(partition)?.waiver.close(at);
      leaderless.set(partition, { waiver: waive({ at, because, partition }), target: o.replicas });
    });

    /** The added replicas that were dropped from the assignment while in the ISR, and when. */
    const dropped = new Map<PartitionShadow, { members: readonly number[]; at: Micros }>();
    // The controller writes the assignment first. If it fails then, its successor leaves them in the ISR.
    const review = (partition: PartitionShadow, at: Micros): void => {
      const known = dropped.get(partition);
      if (known === undefined) return;
      const { isr = [] } = partition.state ?? {};
      const target = partition.assigned ?? [];
      const members = known.members.filter((id) => isr.includes(id) && !target.includes(id));
      if (members.length > 0) dropped.set(partition, { ...known, members });
      else dropped.delete(partition);
      const isOpen = leaderless.get(partition)?.waiver.until === Infinity;
      if (isOpen || members.length === 0 || members.length < isr.length) return;
      const because =
        `a reassignment of ${partition.name} was canceled or replaced at ${time(known.at)}, but the replicas ` +
        `[${isr.join(", ")}] that this removed stayed in the ISR, which had no others at ${time(at)}`;
      const waiver = waive({ at, because, partition, isUnconfirmedForm: true });
      leaderless.set(partition, { waiver, target });
    };
    shadow.view.onAssigned(({ topic, partition: index, assignment }, before, { at }) => {
      const members = before?.addingReplicas.filter((id) => !assignment?.replicas.includes(id));
      if (shadow.view.isKRaft || assignment === null || !members?.length) return;
      const partition = shadow.partition(topic, index);
      const earlier = dropped.get(partition)?.members ?? [];
      dropped.set(partition, { members: [...new Set([...earlier, ...members])], at });
      review(partition, at);
    });

    shadow.onStateWritten((partition, { state, at }) => {
      const { waiver, target } = leaderless.get(partition) ?? {};
      const hasLeader = partition.assigned?.includes(state.leader) === true;
      if (hasLeader || state.isr.some((id) => target?.includes(id))) waiver?.close(at);
      review(partition, at);
    });
  },
});
