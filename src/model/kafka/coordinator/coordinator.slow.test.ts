/** Tests the group coordinator in a simulated cluster with raw requests, one test per rule. */
import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { JoinGroupResponse } from "../../../protocol/messages/groups.ts";
import { decodeAssignment } from "../../protocol/consumer-protocol.ts";
import { javaHash } from "../../protocol/internal-topics.ts";
import { formGroup, GroupCluster, type TestMember } from "./testing/group-cluster.ts";

test("[GRP-1] a group's partition is its name's Java hash", () => {
  const names = ["test-group", "my-group", "g", "console-consumer-1", "txn-1"];
  expect(names.map((name) => javaHash(name) % 50)).toEqual([12, 12, 3, 24, 10]);
  expect(javaHash("polygenelubricants")).toBe(0);
});

describe("membership", () => {
  test("[GRP-32] [GRP-36] [GRP-37] [GRP-40] two members get an id, wait 3 s, and share the partitions", () => {
    const cluster = new GroupCluster();
    const [a, b] = [cluster.member("a"), cluster.member("b")];
    const began = cluster.world.now;
    const joins = [a.enter(), b.enter()] as const;
    const [first, second] = [a.joined(joins[0]), b.joined(joins[1])];
    expect(cluster.world.now - began).toBeGreaterThan(3_000_000);
    expect(first).toMatchObject({ errorCode: 0, generationId: 1, protocolName: "range" });
    expect(first.members.map(({ memberId }) => memberId)).toEqual([a.memberId, b.memberId]);
    expect(second.members).toEqual([]);
    expect(second.leader).toBe(a.memberId);
    const waiting = b.sync(second);
    cluster.run(1);
    expect(waiting.response).toBeUndefined();
    a.sync(first);
    cluster.until(() => waiting.response !== undefined, 5);
    expect(decodeAssignment(waiting.response?.assignment ?? "")).toEqual([
      { topic: "t", partition: 1 },
    ]);
    expect(a.heartbeat()).toBe(0);
    expect(a.heartbeat(0)).toBe(ErrorCode.ILLEGAL_GENERATION);
  });

  test("[GRP-32] a pending member that never joins delays the rebalance for its session timeout", () => {
    const cluster = new GroupCluster();
    const a = cluster.member("a");
    formGroup(cluster, [a]);
    cluster.member("dies").join();
    cluster.run(1);
    const began = cluster.world.now;
    const again = a.join();
    a.joined(again);
    expect(cluster.world.now - began).toBeGreaterThan(8_000_000);
  });

  test("[GRP-47] an expired member is removed, and the rest rebalance", () => {
    const cluster = new GroupCluster();
    const [a, b] = [cluster.member("a"), cluster.member("b")];
    formGroup(cluster, [a, b]);
    for (let i = 0; i < 4; i++) {
      cluster.run(3);
      if (a.heartbeat() !== 0) break;
    }
    expect(a.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    const { members, generationId } = a.joined(a.join());
    expect([members.length, generationId]).toEqual([1, 2]);
    expect(b.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(cluster.of("RebalanceBegan").map(({ reason }) => reason)).toEqual([
      "member joined",
      "session expired",
    ]);
  });

  test("[GRP-47] the generation ends immediately when the last member leaves", () => {
    const cluster = new GroupCluster();
    const a = cluster.member("a");
    formGroup(cluster, [a]);
    const leaving = { memberId: a.memberId, groupInstanceId: null };
    a.ask("LeaveGroup", { groupId: "g", members: [leaving] });
    const [group] = a.ask("DescribeGroups", { groups: ["g"] }).groups;
    expect(group).toMatchObject({ groupState: "Empty", members: [] });
    expect(cluster.of("GenerationBegan").map(({ generation }) => generation)).toEqual([1, 2]);
  });

  test("[GRP-42] a member that joins but does not sync is removed after the rebalance timeout", () => {
    const cluster = new GroupCluster();
    const [a, b] = [cluster.member("a"), cluster.member("b")];
    const joins = [a.enter(), b.enter()] as const;
    a.joined(joins[0]);
    const second = b.joined(joins[1]);
    const waiting = b.sync(second);
    for (let i = 0; i < 12; i++) {
      cluster.run(2.6);
      if (waiting.response !== undefined) break;
      a.heartbeat();
    }
    cluster.until(() => waiting.response !== undefined, 5);
    expect(waiting.response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(cluster.of("MemberRemoved").at(-1)?.reason).toBe("did not sync");
  });

  test("[GRP-33, GRP-42] a rejoined static member is awaited under its old id, which causes a rebalance", () => {
    const cluster = new GroupCluster();
    const own = { rebalanceTimeoutMs: 6000, sessionTimeoutMs: 60_000 };
    const [leader, other] = ["a", "b"].map((groupInstanceId) =>
      cluster.member(groupInstanceId, { groupInstanceId, ...own }),
    ) as [TestMember, TestMember];
    const joins = [leader.enter(), other.enter()] as const;
    const joined = leader.joined(joins[0]);
    other.joined(joins[1]);
    const synced = leader.sync(joined);
    cluster.until(() => synced.response !== undefined, 10);
    // The member restarts before sending SyncGroup.
    other.memberId = "";
    other.joined(other.enter());
    expect(leader.heartbeat()).toBe(ErrorCode.NONE);
    cluster.run(7);
    expect(leader.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(cluster.of("MemberRemoved").map(({ reason }) => reason)).toEqual(["replaced"]);
  });

  test("[GRP-33] a static member rejoins without a rebalance, and its old member id is fenced", () => {
    const cluster = new GroupCluster();
    const [a, old] = [cluster.member("a"), cluster.member("s", { groupInstanceId: "s1" })];
    formGroup(cluster, [a, old]);
    const again = cluster.member("s-again", { groupInstanceId: "s1" });
    const response = again.joined(again.enter());
    expect(response).toMatchObject({ errorCode: 0, generationId: 1, skipAssignment: false });
    expect(again.memberId).not.toBe(old.memberId);
    const sync = again.sync(response);
    cluster.until(() => sync.response !== undefined, 5);
    expect(decodeAssignment(sync.response?.assignment ?? "")).toHaveLength(1);
    expect(old.heartbeat()).toBe(ErrorCode.FENCED_INSTANCE_ID);
    expect(cluster.of("RebalanceBegan")).toHaveLength(1);
  });

  test("[GRP-34] a repeated JoinGroup starts a rebalance if it is from the leader or has new metadata", () => {
    const cluster = new GroupCluster();
    const [a, b] = [cluster.member("a"), cluster.member("b")];
    formGroup(cluster, [a, b]);
    const same = b.join({ memberId: b.memberId });
    cluster.run(1);
    // Its metadata now includes the new generation, so it differs.
    expect(same.response).toBeUndefined();
    expect(a.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
  });

  test("[GRP-30] [GRP-31] invalid JoinGroup requests are rejected", () => {
    const cluster = new GroupCluster({ config: { "group.max.size": 1 } });
    const [a, b] = [cluster.member("a"), cluster.member("b")];
    const codeOf = (join: ReturnType<typeof a.join>) => {
      cluster.until(() => join.response !== undefined, 30);
      return (join.response as JoinGroupResponse).errorCode;
    };
    expect(codeOf(b.join({ sessionTimeoutMs: 5000 }))).toBe(ErrorCode.INVALID_SESSION_TIMEOUT);
    expect(codeOf(b.join({ memberId: "x" }))).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(codeOf(b.join({ groupId: "" }))).toBe(ErrorCode.INVALID_GROUP_ID);
    expect(codeOf(b.join({ protocols: [] }))).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    formGroup(cluster, [a]);
    expect(codeOf(b.join())).toBe(ErrorCode.GROUP_MAX_SIZE_REACHED);
  });
});

describe("offsets", () => {
  test("[GRP-50] commits are fenced by generation, and may go backwards [GRP-53]", () => {
    const cluster = new GroupCluster();
    const a = cluster.member("a");
    formGroup(cluster, [a]);
    expect(a.fetch()).toBe(-1);
    expect(a.committed(a.commit(7))).toBe(0);
    expect(a.committed(a.commit(5))).toBe(0);
    expect(a.fetch()).toBe(5);
    expect(a.committed(a.commit(9, 0))).toBe(ErrorCode.ILLEGAL_GENERATION);
    expect(a.committed(a.commit(9, -1))).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(a.committed(a.commit(9, 1, 99))).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(a.fetch()).toBe(5);
  });

  test("[GRP-60] committed offsets and members survive their coordinator [C-51]", () => {
    const cluster = new GroupCluster();
    const a = cluster.member("a");
    formGroup(cluster, [a]);
    expect(a.committed(a.commit(7))).toBe(0);
    cluster.failOver();
    expect(a.fetch()).toBe(7);
    expect(a.heartbeat()).toBe(0);
    expect(a.committed(a.commit(8))).toBe(0);
  });

  test("[GRP-51] OffsetFetch does not see a timed-out commit until the next load (known weakness)", () => {
    const cluster = new GroupCluster({ config: { "replica.lag.time.max.ms": 60_000 } });
    const a = cluster.member("a", { sessionTimeoutMs: 60_000 });
    formGroup(cluster, [a]);
    expect(a.committed(a.commit(7))).toBe(0);
    const others = cluster.brokers.filter((_, i) => i + 1 !== cluster.coordinator);
    const rejoin = cluster.isolate(cluster.broker(cluster.coordinator), others);
    const late = a.commit(9);
    cluster.run(1);
    const reader = cluster.member("reader");
    // [GRP-52] A stable fetch has to wait while the commit is being replicated.
    expect(reader.fetch()).toBe(`error ${ErrorCode.UNSTABLE_OFFSET_COMMIT}`);
    expect(a.committed(late)).toBe(ErrorCode.REQUEST_TIMED_OUT);
    expect(reader.fetch()).toBe(7);
    rejoin();
    cluster.run(5);
    expect(reader.fetch()).toBe(7);
    cluster.failOver();
    expect(cluster.member("later").fetch()).toBe(9);
  });

  test("[CRT-1] [CRT-4] since 4.0 a commit that timed out stays, and readers wait until it is replicated", () => {
    const cluster = new GroupCluster({
      config: { "replica.lag.time.max.ms": 60_000, "feature.coordinatorRuntime": true },
    });
    const a = cluster.member("a", { sessionTimeoutMs: 60_000 });
    formGroup(cluster, [a]);
    expect(a.committed(a.commit(7))).toBe(0);
    const others = cluster.brokers.filter((_, i) => i + 1 !== cluster.coordinator);
    const rejoin = cluster.isolate(cluster.broker(cluster.coordinator), others);
    const late = a.commit(9);
    expect(cluster.member("tool").fetch(false)).toBe(7);
    expect(cluster.member("reader").fetch()).toBe(`error ${ErrorCode.NOT_COORDINATOR}`);
    expect(a.committed(late)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    rejoin();
    expect(cluster.member("later").fetch()).toBe(9);
    expect(cluster.member("tool-again").fetch(false)).toBe(9);
  });

  test("[GRP-54] [GRP-55] offsets of an empty group expire, and those of subscribed topics cannot be deleted", () => {
    const cluster = new GroupCluster({
      config: { "offsets.retention.minutes": 1, "offsets.retention.check.interval.ms": 10_000 },
    });
    const a = cluster.member("a");
    formGroup(cluster, [a]);
    expect(a.committed(a.commit(7))).toBe(0);
    const topics = [{ name: "t", partitions: [{ partitionIndex: 0 }] }];
    const deletion = a.ask("OffsetDelete", { groupId: "g", topics });
    expect(deletion.topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
    const deleted = () => a.ask("DeleteGroups", { groupsNames: ["g"] }).results[0]?.errorCode;
    expect(deleted()).toBe(ErrorCode.NON_EMPTY_GROUP);
    cluster.run(50);
    expect(a.fetch()).toBe(7);
    cluster.run(50);
    expect(a.fetch()).toBe(-1);
    expect(cluster.of("OffsetsRemoved")).toMatchObject([{ reason: "expired", offset: 7 }]);
    cluster.failOver();
    expect(deleted()).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
  });

  test("[LOG-40] a broker that starts without ZooKeeper does not delete offsets using its default configuration", () => {
    const cluster = new GroupCluster({
      config: {
        "log.retention.ms": 1000,
        "log.retention.check.interval.ms": 1000,
        "log.initial.task.delay.ms": 500,
      },
    });
    const a = cluster.member("a");
    formGroup(cluster, [a]);
    expect(a.committed(a.commit(7))).toBe(0);
    cluster.run(3);
    const { world, zooKeepers } = cluster;
    for (const node of [...zooKeepers, ...cluster.brokers]) world.kill(node);
    for (const node of cluster.brokers) world.start(node);
    cluster.run(5);
    for (const node of zooKeepers) world.start(node);
    cluster.until(() => cluster.of("CoordinatorLoaded").at(-1)?.groups.includes("g") ?? false, 60);
  });
});

test("[CGP-60] a request behind a join that an upgrade interrupts applies to the upgraded group", () => {
  const cluster = new GroupCluster({ config: { "group.version": 1 } });
  const [a, b, c] = [cluster.member("a"), cluster.member("b"), cluster.member("c")];
  formGroup(cluster, [a, b]);
  const join = a.join();
  const members = [{ memberId: a.memberId, groupInstanceId: null }];
  a.send("LeaveGroup", { groupId: "g", members });
  cluster.run(0.1);
  c.ask("ConsumerGroupHeartbeat", {
    ...{ groupId: "g", memberId: "c", memberEpoch: 0, rebalanceTimeoutMs: 30_000 },
    ...{ instanceId: null, rackId: null, subscribedTopicRegex: null, serverAssignor: null },
    ...{ subscribedTopicNames: ["t"], topicPartitions: [] },
  });
  expect(a.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  expect(join.response?.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
});
