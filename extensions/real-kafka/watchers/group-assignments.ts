/** Reports the assignments of real classic groups, from the traffic of the built-in clients. */

import { assignedPartitions } from "../../../src/model/kafka/coordinator/assigned-partitions.ts";
import type {
  AssignmentReceived,
  AssignmentSkipped,
} from "../../../src/model/kafka/coordinator/observations.ts";
import { CONSUMER_PROTOCOL } from "../../../src/model/protocol/consumer-protocol.ts";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import type { ApiName, ResponseBody } from "../../../src/protocol/apis.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";

/** A static member's ID is its instance ID, followed by this. */
const UUID_SUFFIX = /-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Returns what a response means for its group's assignment, if anything. */
export function assignmentStepOf(
  request: RequestFrame,
  response: ResponseBody[ApiName],
): AssignmentReceived | AssignmentSkipped | null {
  if (request.api === "JoinGroup") {
    const { groupId: group, groupInstanceId } = request.body;
    const joined = response as ResponseBody["JoinGroup"];
    if (groupInstanceId === null || !skipsAssignment(joined, groupInstanceId)) return null;
    return { kind: "AssignmentSkipped", group, groupInstanceId };
  }
  // Only a group's leader sends assignments.
  if (request.api !== "SyncGroup" || request.body.assignments.length === 0) return null;
  if ((response as ResponseBody["SyncGroup"]).errorCode !== ErrorCode.NONE) return null;
  const { groupId: group, groupInstanceId: leader, assignments } = request.body;
  // Requests before version 5 do not name their protocol.
  const protocolType = request.body.protocolType ?? CONSUMER_PROTOCOL;
  const partitions = assignments.flatMap((one) => assignedPartitions({ protocolType }, one) ?? []);
  return { kind: "AssignmentReceived", group, leader, partitions };
}

/** Before KIP-814, the response to a returning leader instead has its previous member ID as the leader. */
function skipsAssignment(
  { errorCode, skipAssignment, leader, memberId }: ResponseBody["JoinGroup"],
  groupInstanceId: string,
): boolean {
  if (errorCode !== ErrorCode.NONE) return false;
  return (
    skipAssignment || (leader !== memberId && leader.replace(UUID_SUFFIX, "") === groupInstanceId)
  );
}
