/**
 * Only the leader of a classic group watches for new partitions. After a downgrade without a rebalance, no
 * member has been told that it leads [CGP-60].
 */
import { beginsTopic, defineCause, type Micros, time, type Waiver } from "../cause.ts";

interface Downgrade {
  readonly generation: number;
  readonly leader: string;
  readonly at: Micros;
  /** The names of the partitions that its members kept. */
  readonly kept: ReadonlySet<string>;
  readonly waivers: Waiver[];
  /** A member has since got its assignment in the same generation, so no rebalance has followed. */
  isStable: boolean;
  /** A static leader that restarts gets a new member ID, and learns that it leads. */
  isLeaderReplaced: boolean;
}

export const ADDED_AFTER_DOWNGRADE = defineCause({
  name: "added-after-downgrade",
  clause: "C-52",
  reason: "a downgraded group missed that partitions were added",
  fact: "a consumer group became a classic group without a rebalance, and partitions were added before any member learned that it leads",
  reach: "those partitions, until the group's next generation or conversion",
  waives: ["Convergence", "unseen"],
  bug: {
    summary:
      "After a static member downgrades its group to the classic protocol without a rebalance, no member knows that it leads, so new partitions stay unassigned.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/added-after-downgrade.yaml",
    evidence: "real",
    command: "trial run added-after-downgrade --seed 1 --real",
    needs: { has: ["static-members", "mixed-protocols"], actions: ["add-partitions"] },
  },
  watch({ observers, shadow, waive }) {
    /** By group, until its next generation. */
    const downgrades = new Map<string, Downgrade>();
    const { members, stored } = shadow.view.groups;
    observers.on("AssignmentChanged", ({ group, generation, change }) => {
      if (change !== "assigned") return;
      const downgrade = downgrades.get(group);
      if (downgrade !== undefined && downgrade.generation === generation) downgrade.isStable = true;
    });
    stored.onRecord((record, at) => {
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
      downgrades.set(group, {
        ...value,
        at,
        kept: new Set(value.readMembers().assigned.keys()),
        waivers: [],
        isStable: false,
        isLeaderReplaced: false,
      });
    });
    shadow.onStateWritten((partition, write) => {
      if (!beginsTopic(write)) return;
      for (const [group, downgrade] of downgrades) {
        const known = members.assignedAt.get(group)?.get(partition.topic);
        if (known === undefined || downgrade.isLeaderReplaced) continue;
        const last = known.get(partition.partition);
        const isKept = downgrade.kept.has(partition.name);
        if (last !== undefined && (isKept || last >= downgrade.at)) continue;
        const because =
          `${group} became a classic group at ${time(downgrade.at)} without a rebalance, so no member ` +
          `had been told that it leads when ${partition.name} was added at ${time(write.at)}`;
        const extent = { at: write.at, because, partition, isReached: () => downgrade.isStable };
        downgrade.waivers.push(waive(extent));
      }
    });
  },
});
