import { expect, test } from "vitest";
import { StaticMembers } from "./static-members.ts";

function coordinator() {
  const steps = [];
  const members = new StaticMembers(
    () => 0,
    ({ memberId, change }) => steps.push(`${memberId} ${change.step}`),
  );
  const join = () => {
    const request = {
      api: "JoinGroup",
      body: { groupId: "g", groupInstanceId: "i", memberId: "" },
    };
    members.requested(1, request);
    return (memberId, generationId) =>
      members.responded(1, request, { errorCode: 0, memberId, generationId });
  };
  const sync = (generationId) =>
    members.responded(
      1,
      { api: "SyncGroup", body: { groupId: "g", generationId } },
      { errorCode: 0 },
    );
  return { steps, join, sync };
}

test("an ID from a rebalance is stored with its assignment, and one from a stable group at once", () => {
  const { steps, join, sync } = coordinator();
  join()("a", 1);
  expect(steps).toEqual(["a given"]);
  sync(1);
  join()("b", 1);
  expect(steps).toEqual(["a given", "a stored", "a replaced", "b stored"]);
});

test("a request without a response may have replaced an ID, even one that is given out later", () => {
  const { steps, join } = coordinator();
  const respond = join();
  join();
  respond("a", 1);
  expect(steps).toEqual(["a given", "a replaced"]);
});
