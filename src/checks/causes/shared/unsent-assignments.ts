/** Partitions that a coordinator believes a member knows about, and so never sends to it [CGP-10]. */
import type { Micros, Occurrence, PartitionShadow, Subject, Waiver, Watch } from "../cause.ts";

type Place = { readonly topic: string; readonly partition: number };

export interface Unsent {
  readonly group: string;
  readonly memberId: string;
  readonly partition: PartitionShadow;
}

/**
 * Returns a function that waives the group's reads of such a partition, until a member takes it or the
 * coordinator takes it back.
 */
export function unsentAssignments({
  observers,
  shadow,
  waive,
}: Watch): (unsent: Unsent, occurrence: Occurrence) => void {
  const open = new Map<Unsent, Waiver>();
  const shadowsOf = (places: readonly Place[]): PartitionShadow[] =>
    places.map(({ topic, partition }) => shadow.partition(topic, partition));
  const close = (group: string, at: Micros, isOver: (unsent: Unsent) => boolean): void => {
    for (const [unsent, waiver] of open) {
      if (unsent.group !== group || !isOver(unsent)) continue;
      waiver.close(at);
      open.delete(unsent);
    }
  };
  observers.on("AssignmentChanged", ({ group, change, partitions }, _node, at) => {
    if (open.size === 0 || change !== "assigned") return;
    close(group, at, ({ partition }) => shadowsOf(partitions).includes(partition));
  });
  observers.on("MemberReconciled", ({ group, member, assigned }, _node, at) => {
    const isTakenBack = ({ memberId, partition }: Unsent): boolean =>
      memberId === member.memberId && !shadowsOf(assigned).includes(partition);
    close(group, at, isTakenBack);
  });
  observers.on("MemberRemoved", ({ group, member }, _node, at) => {
    close(group, at, ({ memberId }) => memberId === member.memberId);
  });
  return (unsent, { at, because }) => {
    const { group, partition } = unsent;
    const isReached = (_: unknown, finding?: Subject): boolean => finding?.group === group;
    open.set(unsent, waive({ at, because, partition, checks: ["unformed-group"], isReached }));
  };
}
