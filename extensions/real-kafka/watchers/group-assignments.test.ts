import { expect, test } from "vitest";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { assignmentStepOf } from "./group-assignments.ts";

const [OLD, NEW] = ["0", "f"].map((digit) => `${digit.repeat(8)}-1111-4222-8333-444444444444`);

test.each([
  ["w", { leader: `w-${NEW}`, skipAssignment: true }, true],
  ["w", { leader: `w-${OLD}` }, true],
  ["pod-2", { leader: `pod-2-${OLD}` }, true],
  ["w", { leader: `w-${NEW}` }, false],
  ["pod", { leader: `pod-2-${OLD}` }, false],
  ["w", { leader: `w-${OLD}`, errorCode: ErrorCode.FENCED_INSTANCE_ID }, false],
  [null, { leader: `w-${OLD}` }, false],
])("instance %s skips the assignment after %j: %s", (groupInstanceId, fields, isSkipped) => {
  const request = { api: "JoinGroup", body: { groupId: "g", groupInstanceId } };
  const response = {
    errorCode: ErrorCode.NONE,
    skipAssignment: false,
    memberId: `${groupInstanceId}-${NEW}`,
    ...fields,
  };
  const step = { kind: "AssignmentSkipped", group: "g", groupInstanceId };
  expect(assignmentStepOf(request, response)).toEqual(isSkipped ? step : null);
});
