/**
 * Only the leader of a classic group watches for new partitions. After a downgrade without a rebalance, no
 * member has been told that it leads [CGP-60]. This reads `__consumer_offsets`, so that it also works on
 * real Kafka.
 */
import type { Bytes } from "../../protocol/records.ts";
import { formatTime, type Micros, type Observers } from "../../sim/index.ts";
import type { KafkaShadow } from "../invariants/kafka-shadow.ts";
import { beginsTopic } from "../invariants/partition-shadow.ts";
import { CLASSIC_GROUP, classicGroupOf, GROUP_EPOCH, groupOf, valuesOf } from "./group-records.ts";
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
  const stored = (group: string, value: Bytes | null, at: Micros): void => {
    const downgrade = downgrades.get(group);
    if (downgrade === undefined) return;
    const now = value === null ? null : classicGroupOf(value);
    downgrade.isLeaderReplaced = now?.leader !== downgrade.leader;
    if (now?.generation === downgrade.generation) return;
    for (const waiver of downgrade.waivers) waiver.close(at);
    downgrades.delete(group);
  };
  observers.on("LogAppended", ({ topic, asLeader, batch: { records } }, _node, at) => {
    if (!asLeader || topic !== "__consumer_offsets") return;
    for (const { key, value } of records) {
      if (!key?.startsWith(CLASSIC_GROUP)) continue;
      const group = groupOf(key);
      stored(group, value, at);
      if (value === null || downgrades.has(group)) continue;
      if (!valuesOf(records, GROUP_EPOCH, group).includes(null)) continue;
      const state = { at, waivers: [], isStable: false, isLeaderReplaced: false };
      const record = classicGroupOf(value);
      downgrades.set(group, { ...record, ...state });
      const kept = record.readMembers().assigned;
      for (const [name, known] of assigned.get(group) ?? []) {
        for (const index of known) if (!kept.has(`${name}-${index}`)) known.delete(index);
      }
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
