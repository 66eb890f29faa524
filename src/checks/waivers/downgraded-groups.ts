/**
 * Only the leader of a classic group watches for new partitions. After a downgrade without a rebalance, no
 * member has been told that it leads [CGP-60].
 */
import { formatTime, type Micros, type Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { beginsTopic } from "../invariants/shadow/partition-shadow.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

interface Downgrade {
  readonly generation: number;
  readonly leader: string;
  readonly at: Micros;
  readonly waivers: Waiver[];
  /** A member has since got its assignment in the same generation, so no rebalance has followed. */
  isStable: boolean;
  /** A static leader that restarts gets a new member ID, and learns that it leads. */
  isLeaderReplaced: boolean;
}

export function watchDowngradedGroups(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** By group, until its next generation. */
  const downgrades = new Map<string, Downgrade>();
  /** By group and topic: the partitions that it had at its last downgrade, or has been assigned since. */
  const assigned = new Map<string, Map<string, Set<number>>>();
  observers.on("AssignmentChanged", ({ group, generation, change, partitions }) => {
    if (change !== "assigned") return;
    const downgrade = downgrades.get(group);
    if (downgrade !== undefined && downgrade.generation === generation) downgrade.isStable = true;
    const topics = assigned.get(group) ?? new Map<string, Set<number>>();
    assigned.set(group, topics);
    for (const { topic, partition } of partitions) {
      topics.set(topic, (topics.get(topic) ?? new Set<number>()).add(partition));
    }
  });
  shadow.view.groups.stored.onRecord((record, at) => {
    if (record.type !== "classicGroup") return;
    const { group, value } = record;
    const last = downgrades.get(group);
    if (last !== undefined) {
      last.isLeaderReplaced = value?.leader !== last.leader;
      if (value?.generation === last.generation) return;
      for (const waiver of last.waivers) waiver.close(at);
      downgrades.delete(group);
    }
    if (value === null || !record.isDowngrade) return;
    downgrades.set(group, { ...value, at, waivers: [], isStable: false, isLeaderReplaced: false });
    const kept = value.readMembers().assigned;
    for (const [name, known] of assigned.get(group) ?? []) {
      for (const index of known) if (!kept.has(`${name}-${index}`)) known.delete(index);
    }
  });
  shadow.onStateWritten((partition, write) => {
    if (!beginsTopic(write)) return;
    for (const [group, downgrade] of downgrades) {
      const known = assigned.get(group)?.get(partition.topic);
      if (known === undefined || known.has(partition.partition) || downgrade.isLeaderReplaced)
        continue;
      const because =
        `${group} became a classic group at ${formatTime(downgrade.at)} without a rebalance, so no member ` +
        `had been told that it leads when ${partition.name} was added at ${formatTime(write.at)}`;
      const extent = { at: write.at, because, partition, isReached: () => downgrade.isStable };
      downgrade.waivers.push(registry.open("added-after-downgrade", extent));
    }
  });
}
