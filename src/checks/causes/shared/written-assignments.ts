/** The assignments that coordinators write for the members of consumer groups. Real brokers show them too. */
import { assignmentOf, type Target } from "../../../observe/state/group-records.ts";
import { wholeUuid } from "../../../protocol/schema.ts";
import { OFFSETS_TOPIC } from "../../invariants/internal-topics.ts";
import type { Micros, PartitionShadow, Watch } from "../cause.ts";

interface WrittenAssignment {
  readonly group: string;
  readonly memberId: string;
  /** The group's partition of `__consumer_offsets`. */
  readonly home: number;
  readonly partitions: readonly PartitionShadow[];
}

/** Reports the assignments of the members that are in `members` at that time, or of all. */
export function watchWrittenAssignments(
  { observers, shadow }: Watch,
  members: ReadonlyMap<string, unknown> | "all",
  listener: (assignment: WrittenAssignment, at: Micros) => void,
): void {
  observers.on("LogAppended", ({ topic, partition: home, asLeader, batch }, _node, at) => {
    if (!asLeader || topic !== OFFSETS_TOPIC || batch.isControl) return;
    if (members !== "all" && members.size === 0) return;
    for (const { group, memberId, assigned } of batch.records.flatMap(
      (one) => assignmentOf(one) ?? [],
    )) {
      if (members !== "all" && !members.has(memberId)) continue;
      listener({ group, memberId, home, partitions: partitionsOf(shadow, assigned) }, at);
    }
  });
}

/** The existing partitions in an assignment. */
export function partitionsOf(shadow: Watch["shadow"], assigned: Target): PartitionShadow[] {
  return [...shadow.partitions].filter(({ view, partition }) =>
    assigned
      .find(({ topicId }) => topicId === wholeUuid(view.topicId ?? ""))
      ?.partitions.includes(partition),
  );
}
