/**
 * A classic group that becomes a consumer group keeps its assignment as the target, even if that lacks
 * some partitions. If the new member replaces a static one, no rebalance follows [CGP-60].
 */
import { wholeUuid } from "../../../protocol/schema.ts";
import { defineCause, time, type Waiver } from "../cause.ts";

export const ADDED_BEFORE_CONVERSION = defineCause({
  name: "added-before-conversion",
  clause: "C-52",
  reason: "a group was converted while partitions were unassigned",
  fact: "a static member converted a classic group to a consumer group without a rebalance, while some partitions had no owner",
  reach: "those partitions, until the next group epoch or until a member gets them",
  waives: ["Convergence", "unseen"],
  bug: {
    summary:
      "A static member that converts its group to the consumer protocol causes no rebalance, so a partition that was just added stays unassigned.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/added-before-conversion.yaml",
    evidence: "real",
    command: "trial run added-before-conversion --seed 1 --real",
    needs: { has: ["static-members", "mixed-protocols"], actions: ["add-partitions"] },
  },
  watch({ observers, shadow, waive }) {
    /** By group. */
    const open = new Map<string, Waiver[]>();
    const { members, stored } = shadow.view.groups;
    observers.on("AssignmentChanged", ({ group, change, partitions }, _node, at) => {
      for (const { topic, partition } of change === "assigned" ? partitions : []) {
        const taken = shadow.partition(topic, partition);
        open
          .get(group)
          ?.find(({ extent }) => extent.partition === taken)
          ?.close(at);
      }
    });
    stored.onRecord((record, at, { broker }) => {
      if (record.type !== "epoch") return;
      const { group, keptTarget } = record;
      for (const waiver of open.get(group) ?? []) waiver.close(at);
      open.delete(group);
      if (keptTarget === null) return;
      const all = [...(members.assignedAt.get(group)?.keys() ?? [])].flatMap((name) =>
        shadow.partitionsOf(name),
      );
      const waivers = all.flatMap((partition) => {
        if (partition?.assigned == null) return [];
        const own = keptTarget.filter(
          (one) => one.topicId === wholeUuid(partition.view.topicId ?? ""),
        );
        if (own.some(({ partitions }) => partitions.includes(partition.partition))) return [];
        const because =
          `broker ${broker} converted ${group} to a consumer group at ${time(at)} without a ` +
          `rebalance, although no member had ${partition.name}`;
        return waive({ at, because, partition });
      });
      open.set(group, waivers);
    });
  },
});
