/** The controller removes replicas without making sure that the ISR keeps one that is assigned. */
import type { KafkaShadow, Micros, PartitionShadow, Waiver } from "../cause.ts";
import { defineCause, mapIn, STALLED, time } from "../cause.ts";

interface Removal {
  readonly broker: number;
  readonly at: Micros;
  /** True if the leader added the replica to the ISR after its removal. */
  readonly isAddedLate: boolean;
}

export const NOBODY_LEFT_TO_ELECT = defineCause({
  name: "nobody-left-to-elect",
  clause: "C-10",
  reason: "a reassignment removed every in-sync replica",
  fact: "a reassignment was canceled while the ISR held only replicas that it had added, or the ISR was later left with only replicas that a reassignment had removed, so no replica can be elected",
  reach: "the partition, until one of its replicas is in the ISR or leads it",
  remedies: ["newer-release"],
  waives: [...STALLED, "lost-write"],
  bug: {
    summary:
      "Canceling a reassignment while only the added replicas are in sync leaves the partition without an electable replica.",
    versions: { on: ["2.8", "3.9"], with: "ZooKeeper" },
    harm: "leaves a partition offline, and loses records",
    evidence: "real",
    command: "trial compare nobody-left-to-elect",
    needs: { features: { kraft: false }, replicas: 2, actions: ["reassign"] },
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

    /** By broker: the ISR members that are no longer assigned. */
    const dropped = new Map<PartitionShadow, Map<number, Removal>>();
    const review = (partition: PartitionShadow, at: Micros): void => {
      const members = dropped.get(partition);
      if (members === undefined) return;
      const { isr = [] } = partition.state ?? {};
      const target = partition.assigned ?? [];
      for (const id of members.keys()) {
        if (!isr.includes(id) || target.includes(id)) members.delete(id);
      }
      if (members.size === 0) dropped.delete(partition);
      const isOpen = leaderless.get(partition)?.waiver.until === Infinity;
      if (isOpen || members.size === 0 || members.size < isr.length) return;
      const removals = [...members.values()];
      const late = removals.find(({ isAddedLate }) => isAddedLate);
      const since = Math.max(...removals.map((removal) => removal.at));
      const because = late
        ? `a reassignment removed broker ${late.broker} from ${partition.name} at ${time(late.at)}, but the leader ` +
          `was not told and added it to the ISR, which held only the removed replicas [${isr.join(", ")}] at ${time(at)}`
        : `a reassignment of ${partition.name} was canceled or replaced at ${time(since)}, but the replicas ` +
          `[${isr.join(", ")}] that this removed stayed in the ISR, which had no others at ${time(at)}`;
      const waiver = waive({ at, because, partition, isUnconfirmedForm: late === undefined });
      leaderless.set(partition, { waiver, target });
    };

    onAddedAfterRemoval(shadow, (partition, broker, at) => {
      mapIn(dropped, partition).set(broker, { broker, at, isAddedLate: true });
    });
    // The controller writes the assignment first. If it fails then, its successor leaves them in the ISR.
    shadow.view.onAssigned(({ topic, partition: index, assignment }, before, { at }) => {
      const members = before?.addingReplicas.filter((id) => !assignment?.replicas.includes(id));
      if (shadow.view.isKRaft || assignment === null || !members?.length) return;
      const partition = shadow.partition(topic, index);
      for (const broker of members) {
        mapIn(dropped, partition).set(broker, { broker, at, isAddedLate: false });
      }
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

/** Reports a replica that joins the ISR after its removal, before a new leader epoch has announced that. */
function onAddedAfterRemoval(
  shadow: KafkaShadow,
  listener: (partition: PartitionShadow, broker: number, removedAt: Micros) => void,
): void {
  /** By broker: when it was removed, in the current leader epoch. */
  const unannounced = new Map<PartitionShadow, Map<number, Micros>>();
  /** A completing reassignment normally bumps the leader epoch before it writes the assignment. */
  const announced = new Set<PartitionShadow>();
  shadow.view.onAssigned(({ topic, partition: index, assignment }, before, { at }) => {
    if (shadow.view.isKRaft || before === null) return;
    const partition = shadow.partition(topic, index);
    const isAnnounced = announced.delete(partition);
    if (assignment === null) return void unannounced.delete(partition);
    for (const id of assignment.replicas) unannounced.get(partition)?.delete(id);
    if (isAnnounced) return;
    for (const id of before.replicas) {
      if (!assignment.replicas.includes(id)) mapIn(unannounced, partition).set(id, at);
    }
  });
  shadow.onStateWritten((partition, { before, state }) => {
    if (state.leaderEpoch !== before?.leaderEpoch) {
      unannounced.delete(partition);
      if (partition.removing.some((id) => partition.isLeaving(id))) announced.add(partition);
      return;
    }
    unannounced.get(partition)?.forEach((removedAt, id) => {
      if (state.isr.includes(id) && !before.isr.includes(id)) listener(partition, id, removedAt);
    });
  });
}
