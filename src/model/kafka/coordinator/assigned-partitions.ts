/** Decodes a member's assignment. Returns null if the group is not a consumer group. */
import {
  CONSUMER_PROTOCOL,
  decodeAssignment,
  type GroupPartition,
} from "../../protocol/consumer-protocol.ts";
import type { Group } from "./group.ts";
import type { Member } from "./group-member.ts";

export function assignedPartitions(
  group: Group,
  { assignment }: Member,
): readonly GroupPartition[] | null {
  if (group.protocolType !== CONSUMER_PROTOCOL) return null;
  try {
    return decodeAssignment(assignment);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return null;
  }
}
