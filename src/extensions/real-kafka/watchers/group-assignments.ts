/** Reports the assignments of real classic groups, from the traffic of the built-in clients. */

import { assignedPartitions } from "../../../model/kafka/coordinator/assigned-partitions.ts";
import type {
  AssignmentReceived,
  AssignmentSkipped,
} from "../../../model/kafka/coordinator/observations.ts";
import { CONSUMER_PROTOCOL } from "../../../model/protocol/consumer-protocol.ts";
import type { RequestFrame } from "../../../model/protocol/frame.ts";
import type { ApiName, ResponseBody } from "../../../protocol/apis.ts";
import { ErrorCode } from "../../../protocol/errors.ts";

/** Returns what a response means for its group's assignment, if anything. */
export function assignmentStepOf(
  request: RequestFrame,
  response: ResponseBody[ApiName],
): AssignmentReceived | AssignmentSkipped | null {
  if (request.api === "JoinGroup") {
    const { groupId: group, groupInstanceId } = request.body;
    const { skipAssignment } = response as ResponseBody["JoinGroup"];
    if (!skipAssignment || groupInstanceId === null) return null;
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
