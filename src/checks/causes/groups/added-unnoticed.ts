/**
 * A static group leader that rejoins gets its old assignment without a rebalance, and assumes that
 * all current partitions are assigned [GRP-33].
 */
import { beginsTopic, defineCause, getOrCreate, type Micros, time, type Waiver } from "../cause.ts";

export const ADDED_UNNOTICED = defineCause({
  name: "added-unnoticed",
  clause: "C-52",
  reason: "a group missed that partitions are unassigned",
  fact: "a static group leader rejoined without a rebalance and assumed that all partitions were assigned",
  reach: "those partitions, until the next rebalance",
  remedies: ["fresher-metadata"],
  waives: ["Convergence", "unseen"],
  bug: {
    summary:
      "A static group leader that rejoins without a rebalance leaves partitions unassigned that were added, or revoked in an unfinished cooperative rebalance.",
    versions: { on: ["3.9", "4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/added-unnoticed.yaml",
    evidence: "real",
    command:
      "trial compare added-unnoticed --kafka 4.4 && trial run added-unnoticed --seed 1 --real",
    needs: { has: ["static-members", "classic-members"] },
  },
  watch({ observers, shadow, waive }) {
    const { generations } = shadow.view.groups.coordinators;
    /** By group. */
    const open = new Map<string, Waiver[]>();
    generations.ended.listen((group, at) => {
      for (const waiver of open.get(group) ?? []) waiver.until = at;
      open.delete(group);
    });
    const rejoined = (group: string, groupInstanceId: string | null, at: Micros): void => {
      const generation = generations.current.get(group);
      if (groupInstanceId === null || generation?.leader !== groupInstanceId) return;
      const waivers = getOrCreate(open, group, () => []);
      for (const [topic, ever] of generations.everAssigned.get(group) ?? []) {
        const assigned = generation.assigned.get(topic);
        for (const partition of shadow.partitionsOf(topic)) {
          if (partition?.assigned == null || assigned?.has(partition.partition)) continue;
          const because =
            `${partition.name} was not assigned in the last rebalance of group ${group}; its static leader ` +
            `${groupInstanceId} rejoined at ${time(at)} without a rebalance and assumes that it is`;
          // A partition that the group has had before was revoked, and not added.
          const isUnconfirmedForm = ever.has(partition.partition);
          waivers.push(waive({ at, because, partition, isUnconfirmedForm }));
        }
      }
    };
    observers.on("MemberRemoved", ({ group, member, reason }, _node, at) => {
      if (reason === "replaced") rejoined(group, member.groupInstanceId, at);
    });
    observers.onStep("AssignmentSkipped", (o, _, at) => rejoined(o.group, o.groupInstanceId, at));
    // The leader does not notice a recreated topic either, unless its partition count differs.
    shadow.onStateWritten((partition, write) => {
      if (!beginsTopic(write)) return;
      for (const waivers of open.values()) {
        const known = waivers.findLast(({ extent }) => extent.partition === partition);
        if (known === undefined) continue;
        known.until = write.at;
        waivers.push(waive({ ...known.extent, at: write.at }));
      }
    });
  },
});
