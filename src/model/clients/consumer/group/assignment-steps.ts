/** Reports a group leader's assignment to the step rules. */
import type { AssignmentComputed } from "../../../protocol/assignment-steps.ts";
import type { GroupAssignment, GroupMember } from "./assignors.ts";
import { decodeHeld } from "./sticky-assignor.ts";

export function assignmentStep(
  group: string,
  assignor: string,
  counts: ReadonlyMap<string, number>,
  members: readonly GroupMember[],
  assignment: GroupAssignment,
): AssignmentComputed {
  return {
    kind: "AssignmentComputed",
    group,
    assignor,
    counts,
    mayBeHomogeneous: true,
    members: members.map(({ memberId, subscription: { topics, userData, ownedPartitions } }) => ({
      memberId,
      topics,
      previous: assignor === "sticky" ? decodeHeld(userData).partitions : ownedPartitions,
      assigned: assignment.get(memberId) ?? [],
    })),
  };
}
