/**
 * A consumer group assigns partitions to a classic member for a JoinGroup request of any age. Only the
 * timeout of its SyncGroup request would repair that, and the next coordinator does not have it [CGP-61].
 */
import { OFFSETS_TOPIC } from "../../invariants/internal-topics.ts";
import type { Micros, PartitionShadow, Subject, Waiver } from "../cause.ts";
import { defineCause, time } from "../cause.ts";
import { watchWrittenAssignments } from "../shared/written-assignments.ts";

/** A partition that a member has been assigned since its last JoinGroup request ended. */
interface Unsynced {
  readonly group: string;
  readonly memberId: string;
  readonly home: number;
  readonly partition: PartitionShadow;
  readonly since: Micros;
  waiver?: Waiver;
}

export const LATE_JOIN_UNSYNCED = defineCause({
  name: "late-join-unsynced",
  clause: "C-52",
  reason: "a classic member's assignment went to a JoinGroup request that it no longer waited for",
  fact: "a consumer group added a partition to a classic member's assignment after the member's last JoinGroup request had ended, and then got another coordinator",
  reach:
    "that group's reads of that partition, until the member joins or stops, or the coordinator takes the partition back",
  waives: ["Convergence"],
  bug: {
    summary:
      "A consumer group assigns partitions for a classic member's delayed JoinGroup request, and the next coordinator never notices that the member has not fetched them.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/late-join-unsynced.yaml",
    evidence: "real",
    command: "trial run late-join-unsynced --seed 1 --real",
    needs: { has: ["mixed-protocols"] },
  },
  watch(context) {
    const { observers, waive } = context;
    /** The nodes of the running classic members, by member ID. */
    const nodes = new Map<string, number>();
    const assigned = new Map<string, readonly PartitionShadow[]>();
    const open = new Set<Unsynced>();
    const close = (at: Micros, isOver: (unsynced: Unsynced) => boolean): void => {
      for (const unsynced of open) {
        if (!isOver(unsynced)) continue;
        unsynced.waiver?.close(at);
        open.delete(unsynced);
      }
    };
    observers.onStep("JoinRequestEnded", ({ memberId }, node, at) => {
      nodes.set(memberId, node);
      close(at, (one) => nodes.get(one.memberId) === node);
    });
    for (const kind of ["NodeKilled", "NodeExited", "NodePoweredOff"] as const) {
      observers.on(kind, (_, node, at) => {
        close(at, (one) => nodes.get(one.memberId) === node);
        for (const [memberId, own] of nodes) if (own === node) nodes.delete(memberId);
      });
    }
    watchWrittenAssignments(context, nodes, ({ partitions, ...member }, at) => {
      const { memberId } = member;
      close(at, (one) => one.memberId === memberId && !partitions.includes(one.partition));
      // A member's first assignment may come from the conversion of a classic group.
      const before = assigned.get(memberId) ?? partitions;
      assigned.set(memberId, partitions);
      for (const partition of partitions)
        if (!before.includes(partition)) open.add({ ...member, partition, since: at });
    });
    observers.on("BecameLeader", ({ topic, partition: index }, _node, at) => {
      if (topic !== OFFSETS_TOPIC) return;
      for (const unsynced of open) {
        const { group, home, partition, since } = unsynced;
        if (home !== index) continue;
        unsynced.waiver ??= waive({
          at,
          because:
            `group ${group} assigned ${partition.name} to a classic member at ${time(since)}, after its last ` +
            `JoinGroup request had ended, and a coordinator loaded the group at ${time(at)}`,
          partition,
          checks: ["unformed-group"],
          isReached: (_: unknown, finding?: Subject) => finding?.group === group,
        });
      }
    });
  },
});
