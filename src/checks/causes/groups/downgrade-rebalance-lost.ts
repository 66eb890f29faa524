/**
 * A downgrade stores the classic group with the remaining members' target assignments, and starts its
 * rebalance only in memory [CGP-60]. A coordinator that loads that record takes the group for stable.
 */
import { defineCause, type Micros, type PartitionShadow, time, type Waiver } from "../cause.ts";
import { watchWrittenAssignments } from "../shared/written-assignments.ts";

interface Downgrade {
  readonly at: Micros;
  /** The group's partition of `__consumer_offsets`. */
  readonly home: number;
  readonly generation: number;
  readonly unassigned: readonly PartitionShadow[];
  /** The broker that wrote the record, or null if it has restarted. */
  coordinator: number | null;
  waivers?: readonly Waiver[];
}

export const DOWNGRADE_REBALANCE_LOST = defineCause({
  name: "downgrade-rebalance-lost",
  clause: "C-52",
  reason: "a new coordinator did not know that a downgraded group had to rebalance",
  fact: "a consumer group was stored as a classic group with partitions that no remaining member had received, and its coordinator moved or restarted before the rebalance",
  reach: "those partitions, until the group's next generation or conversion",
  waives: ["Convergence", "unseen"],
  bug: {
    summary:
      "If a coordinator moves between a group's downgrade and its rebalance, the partitions of the member that left stay unassigned.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/downgrade-rebalance-lost.yaml",
    evidence: "real",
    command: "trial run downgrade-rebalance-lost --seed 1 --real",
    needs: { has: ["mixed-protocols"] },
  },
  watch(context) {
    const { observers, shadow, waive } = context;
    /** By member ID: the partitions that it has received, which may be fewer than its target. */
    const received = new Map<string | undefined, readonly PartitionShadow[]>();
    watchWrittenAssignments(context, "all", ({ memberId, partitions }) => {
      received.set(memberId, partitions);
    });
    /** By group, until its next generation or group epoch. */
    const downgrades = new Map<string, Downgrade>();
    const end = (group: string, at: Micros): void => {
      for (const waiver of downgrades.get(group)?.waivers ?? []) waiver.close(at);
      downgrades.delete(group);
    };
    shadow.view.groups.stored.onRecord((record, at, { partition: home, broker }) => {
      if (record.type === "epoch" || record.type === "epochRemoved") end(record.group, at);
      if (record.type !== "classicGroup") return;
      const { group, value: stored, isDowngrade } = record;
      if (stored?.generation !== downgrades.get(group)?.generation) end(group, at);
      if (stored === null || !isDowngrade) return;
      const { topics, assigned } = stored.readMembers();
      const isOwned = (partition: PartitionShadow): boolean =>
        assigned.has(partition.name) &&
        (received.get(assigned.get(partition.name))?.includes(partition) ?? true);
      const unassigned = [...topics]
        .flatMap((name) => shadow.partitionsOf(name))
        .flatMap((one) => (one?.assigned == null || isOwned(one) ? [] : one));
      const { generation } = stored;
      downgrades.set(group, { at, home, generation, unassigned, coordinator: broker });
    });
    observers.on("LogLoaded", ({ topic, partition, broker }) => {
      if (topic !== "__consumer_offsets") return;
      for (const one of downgrades.values()) {
        if (one.home === partition && one.coordinator === broker) one.coordinator = null;
      }
    });
    observers.on("BecameLeader", ({ topic, partition: home, broker }, _node, at) => {
      if (topic !== "__consumer_offsets") return;
      for (const [group, downgrade] of downgrades) {
        if (downgrade.home !== home || downgrade.coordinator === broker) continue;
        downgrade.waivers ??= downgrade.unassigned.map((partition) => {
          const because =
            `${group} was stored as a classic group at ${time(downgrade.at)} with no owner for ` +
            `${partition.name}, and broker ${broker} became its coordinator at ${time(at)}, before it had rebalanced`;
          return waive({ at, because, partition });
        });
      }
    });
  },
});
