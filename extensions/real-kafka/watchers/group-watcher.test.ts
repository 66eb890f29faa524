import { describe, expect, it } from "vitest";
import type { RequestFrame } from "../../../src/model/protocol/frame.ts";
import { SECOND } from "../../../src/sim/index.ts";
import { sharedRules } from "../checks/testing/shared-rules.ts";
import { type GroupCoordinators, GroupWatcher } from "./group-watcher.ts";

function group(coordinators: Partial<GroupCoordinators> = {}) {
  const { observe, take } = sharedRules();
  const sound: GroupCoordinators = {
    homeOf: () => 0,
    epochOf: () => 1,
    committedBy: () => () => true,
    resignedFor: () => 0,
    topicId: () => "id",
  };
  const watcher = new GroupWatcher({ ...sound, ...coordinators }, observe);
  /** Sends a request. The returned function responds with success, and returns the failed checks. */
  const send = (api: string, body: object) => {
    const request = { api, body: { groupId: "billing", memberId: "m", ...body } } as RequestFrame;
    watcher.requested(1, request);
    return (response: object = {}) => {
      watcher.responded(1, request, { errorCode: 0, ...response } as never);
      return take("check");
    };
  };
  const join = (generationId: number) => send("JoinGroup", {})({ generationId });
  const commit = (generationIdOrMemberEpoch: number, partitionIndex = 0) => {
    const respond = send("OffsetCommit", { generationIdOrMemberEpoch });
    return (errorCode = 0) =>
      respond({ topics: [{ name: "orders", partitions: [{ partitionIndex, errorCode }] }] });
  };
  const heartbeat = (used: number, given: number, partitions = [0]) => {
    const topicPartitions = [{ topicId: "id", partitions }];
    const respond = send("ConsumerGroupHeartbeat", { memberEpoch: used, topicPartitions });
    return respond({ memberId: "m", memberEpoch: given, assignment: { topicPartitions } });
  };
  return { watcher, send, join, commit, heartbeat };
}

describe("a classic group", () => {
  it("must reject a generation that had ended when the request arrived", () => {
    const { send, join, commit } = group();
    join(1);
    const inFlight = commit(1);
    join(2);
    expect([inFlight(), commit(2)(), commit(1)(22)]).toEqual(["", "", ""]);
    expect(commit(1)()).toBe("CommitsFenced,GroupRequestsFenced");
    expect(send("Heartbeat", { generationId: 1 })()).toBe("GroupRequestsFenced");
  });

  it("may return to the stored generation after a restart, but not to an older one", () => {
    const { watcher, send, join, commit } = group();
    join(2);
    send("SyncGroup", { generationId: 2 })();
    join(3);
    watcher.started(1);
    expect([commit(2)(), join(2)]).toEqual(["", ""]);
    expect(send("SyncGroup", { generationId: 2 })()).toBe("");
    join(1);
    expect(send("SyncGroup", { generationId: 1 })()).toBe("GroupSteps");
  });

  it("must not be served by a broker that resigned long ago", () => {
    const joinAfter = (time) => group({ epochOf: () => null, resignedFor: () => time }).join(1);
    expect([joinAfter(2 * SECOND), joinAfter(3 * SECOND)]).toEqual(["", "OneCoordinatorPerEpoch"]);
  });
});

describe("a consumer group", () => {
  it("accepts only the previous epoch in a heartbeat, and never lowers an epoch", () => {
    const { heartbeat } = group();
    expect([heartbeat(0, 1), heartbeat(1, 2), heartbeat(2, 3), heartbeat(2, 3)].join("")).toBe("");
    expect(heartbeat(1, 3)).toBe("MemberEpochsFenced");
    expect(heartbeat(3, 2)).toBe("MemberEpochsFenced");
  });

  it("accepts a commit with an old epoch only for a partition that the member has kept", () => {
    const { heartbeat, commit } = group();
    heartbeat(0, 1, [0, 1]);
    heartbeat(1, 2, [0]);
    expect([commit(1, 0)(), commit(2, 1)()]).toEqual(["", ""]);
    expect(commit(1, 1)()).toBe("MemberEpochsFenced");
  });
});

it("a member enters a new epoch only after it has released what it loses", () => {
  const only = (partitions) => [{ topicId: "id", partitions }];
  const start = () => {
    const { send, heartbeat } = group();
    heartbeat(0, 1, [0, 1]);
    return (owned, given) =>
      send("ConsumerGroupHeartbeat", { memberEpoch: 1, topicPartitions: owned && only(owned) })({
        memberId: "m",
        memberEpoch: given,
        assignment: { topicPartitions: only([0]) },
      });
  };
  const patient = start();
  expect([patient(null, 1), patient([0, 1], 1), patient([0], 1), patient(null, 2)].join("")).toBe(
    "",
  );
  expect(start()(null, 2)).toBe("MemberEpochsFenced");
  expect(start()([0, 1], 2)).toBe("MemberEpochsFenced");
});
