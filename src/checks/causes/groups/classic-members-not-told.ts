/**
 * Since Kafka 4.3, a consumer group asks its classic members to rejoin only once it has a new target
 * assignment, which their heartbeats do not compute [CGP-61].
 */
import type { Occurrence, PartitionShadow, Subject, Waiver, Watch } from "../cause.ts";
import { defineCause, time } from "../cause.ts";

export const CLASSIC_MEMBERS_NOT_TOLD = defineCause({
  name: "classic-members-not-told",
  clause: "C-52",
  reason: "a consumer group did not ask its classic members to rejoin",
  fact: "a consumer group lost a member, has only classic members left, and was not downgraded",
  reach: "that group's rebalance and unassigned partitions, until its next target assignment",
  waives: ["Convergence"],
  bug: {
    summary:
      "A consumer group that has only classic members and may not be downgraded does not reassign the partitions of a member that leaves.",
    versions: { on: ["4.4"] },
    harm: "leaves partitions unread",
    scenario: "docs/finds/classic-members-not-told.yaml",
    evidence: "real",
    command: "trial run classic-members-not-told --seed 1 --real",
    needs: { features: { rejoinAwaitsTarget: true }, has: ["mixed-protocols", "no-downgrades"] },
  },
  watch(context) {
    const { shadow } = context;
    const { stored } = shadow.view.groups;
    const open = untilNextTarget(context);
    stored.onRecord((record, at) => {
      const { type, group } = record;
      if (type !== "epoch" || !record.hasLostMember || !stored.classicOnly.has(group)) return;
      const because =
        `the consumer group ${group} lost a member at ${time(at)}, has only classic members left, ` +
        "and has computed no assignment since";
      open(group, { at, because });
    });
  },
});

type WaiveGroup = (group: string, cause: Occurrence & { partition?: PartitionShadow }) => void;

/** Waives a group's stalls while it has only classic members and no new target assignment. */
export function untilNextTarget({ shadow, waive }: Watch): WaiveGroup {
  const { stored } = shadow.view.groups;
  /** By group. */
  const open = new Map<string, Waiver[]>();
  stored.onRecord(({ type, group }, at) => {
    if (type === "targetEpoch")
      for (const waiver of open.get(group)?.splice(0) ?? []) waiver.close(at);
  });
  return (group, cause) => {
    const isReached = (_: unknown, finding?: Subject): boolean =>
      finding?.group === group && stored.classicOnly.has(group);
    const waiver = waive({ ...cause, checks: ["unformed-group"], isReached });
    open.set(group, [...(open.get(group) ?? []), waiver]);
  };
}
