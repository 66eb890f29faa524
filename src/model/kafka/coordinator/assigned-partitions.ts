/** Decodes a member's assignment. Returns null if it is malformed or belongs to another protocol. */
import {
  CONSUMER_PROTOCOL,
  decodeAssignment,
  type GroupPartition,
} from "../../protocol/consumer-protocol.ts";
import type { Group } from "./group.ts";
import type { Member } from "./group-member.ts";

export function assignedPartitions(
  { protocolType }: Pick<Group, "protocolType">,
  { assignment }: Pick<Member, "assignment">,
): readonly GroupPartition[] | null {
  if (protocolType !== CONSUMER_PROTOCOL) return null;
  try {
    return decodeAssignment(assignment);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return null;
  }
}
