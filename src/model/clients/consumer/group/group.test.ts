/** Tests consumer groups in a simulated cluster: joining, rebalancing, committing and failover. */
import { describe, expect, test } from "vitest";
import type { KafkaClientError } from "../../api.ts";
import { type ClientMember, MemberCluster } from "../../testing/group-members.ts";

/** Runs until every partition has exactly one owner. */
function shared(cluster: MemberCluster, members: readonly ClientMember[], partitions = 4): void {
  cluster.until(() => {
    const owned = members.flatMap((member) => member.partitions);
    const each = members.every((member) => member.partitions.length > 0);
    return each && owned.length === partitions && new Set(owned).size === partitions;
  }, 120);
}

describe("a group", () => {
  test("[GRP-80] [GRP-82] two share the partitions, a third gets some, and one leaves", () => {
    const cluster = new MemberCluster();
    const [a, b] = [cluster.client("a"), cluster.client("b")];
    shared(cluster, [a, b]);
    expect(a.partitions).toEqual([0, 1]);
    expect(b.partitions).toEqual([2, 3]);
    const c = cluster.client("c");
    shared(cluster, [a, b, c]);
    expect(a.changes).toEqual(["assigned 0,1", "revoked 0,1", "assigned 0,1"]);
    b.leaving = true;
    shared(cluster, [a, c]);
    expect(cluster.of("MemberRemoved").map(({ reason }) => reason)).toEqual(["left"]);
  });

  test("[CON-1] [CON-6] [CON-9] a new owner resumes at the committed offset", () => {
    const cluster = new MemberCluster();
    const a = cluster.client("a", { config: { "auto.commit.interval.ms": 1000 } });
    shared(cluster, [a]);
    cluster.write("x");
    cluster.until(() => a.read.length === 4, 10);
    cluster.run(3);
    cluster.world.kill(a.node);
    cluster.write("y");
    const b = cluster.client("b");
    shared(cluster, [b]);
    cluster.until(() => b.read.length === 4, 10);
    cluster.run(2);
    expect([...b.read].sort()).toEqual(["0/1=y", "1/1=y", "2/1=y", "3/1=y"]);
  });

  test("[GRP-82] a member that does not poll leaves the group and loses its partitions on the next poll", () => {
    const cluster = new MemberCluster();
    const slow = cluster.client("slow", {
      pause: 20_000_000,
      config: { "max.poll.interval.ms": 5000 },
    });
    const b = cluster.client("b");
    cluster.until(() => slow.changes.length > 1, 120);
    expect(slow.changes[1]).toMatch(/^lost/);
    expect(cluster.of("MemberRemoved")[0]).toMatchObject({ reason: "left" });
    shared(cluster, [b]);
  });

  test("[GRP-82] a member without a coordinator finds the new one to send LeaveGroup", () => {
    const cluster = new MemberCluster();
    const config = { "max.poll.interval.ms": 1000 };
    const slow = cluster.client("slow", { pause: 200_000_000, config });
    cluster.until(() => slow.changes.length > 0, 500);
    cluster.failOver();
    cluster.until(() => cluster.of("MemberRemoved").length > 0, 120);
    expect(cluster.of("MemberRemoved")[0]).toMatchObject({ reason: "left" });
  });

  test("[GRP-84] a removed member returns its buffered records, and its commits are rejected", () => {
    const cluster = new MemberCluster();
    const config = { "session.timeout.ms": 6000, "max.poll.records": 1 };
    const [a, b] = [cluster.client("a", { config, pause: 300_000 }), cluster.client("b")];
    shared(cluster, [a, b]);
    for (const value of ["x", "y", "z"]) cluster.write(value, 2);
    cluster.until(() => a.read.length === 1, 20);
    cluster.world.pause(a.node);
    cluster.until(() => b.partitions.length === 4 && b.read.length > 4, 60);
    cluster.world.resume(a.node);
    cluster.until(() => a.changes.length === 3, 30);
    expect(a.changes[1]).toMatch(/^lost/);
    expect(a.read.slice(1).some((record) => b.read.includes(record))).toBe(true);
    const rejected = cluster.of("OffsetCommitAnswered").filter(({ errorCode }) => errorCode !== 0);
    expect(new Set(rejected.map(({ client }) => client))).toEqual(new Set(["a"]));
  });

  test("[GRP-60] a group outlives its coordinator without a rebalance", () => {
    const cluster = new MemberCluster();
    const [a, b] = [cluster.client("a"), cluster.client("b")];
    shared(cluster, [a, b]);
    cluster.run(3);
    const rebalances = cluster.of("RebalanceBegan").length;
    cluster.failOver();
    cluster.run(20);
    cluster.write("x");
    cluster.until(() => a.read.length + b.read.length === 4, 20);
    expect(cluster.of("RebalanceBegan")).toHaveLength(rebalances);
  });

  test("[GRP-81] cooperative members keep their partitions, and moving one takes two rebalances", () => {
    const cluster = new MemberCluster();
    const config = { "partition.assignment.strategy": "cooperative-sticky" };
    const a = cluster.client("a", { config });
    shared(cluster, [a]);
    const b = cluster.client("b", { config });
    shared(cluster, [a, b]);
    expect(a.changes).toEqual(["assigned 0,1,2,3", "revoked 2,3", "assigned ", "assigned "]);
    expect(b.changes).toEqual(["assigned ", "assigned 2,3"]);
  });

  test("[GRP-85] the leader notices new partitions, and a pattern matches new topics", () => {
    const cluster = new MemberCluster();
    const a = cluster.client("a", { topics: /^t/, config: { "metadata.max.age.ms": 2000 } });
    shared(cluster, [a]);
    const topics = [{ name: "t", count: 6, assignments: null }];
    const controller = cluster.controller() as number;
    cluster.ask(controller, "CreatePartitions", { topics, timeoutMs: 9000, validateOnly: false });
    shared(cluster, [a], 6);
    cluster.createTopic({ name: "t2", numPartitions: 1, replicationFactor: 1 });
    cluster.until(() => a.partitions.length === 7, 30);
  });

  test("[GRP-85] a member with a pattern refreshes its metadata before joining, so one round is enough", () => {
    const cluster = new MemberCluster();
    const members = ["a", "b"].map((name) => cluster.client(name, { topics: /^t/ }));
    shared(cluster, members);
    cluster.createTopic({ name: "t2", numPartitions: 1, replicationFactor: 1 });
    cluster.run(1);
    // Metadata can be up to five minutes old, but the next rebalance picks up the topic.
    members.push(cluster.client("c", { topics: /^t/ }));
    cluster.until(() => members.flatMap(({ partitions }) => partitions).length === 5, 40);
  });

  test("[GRP-85] a topic that is created later is read, too", () => {
    const cluster = new MemberCluster();
    const config = { "metadata.max.age.ms": 2000, "allow.auto.create.topics": false };
    const a = cluster.client("a", { topics: ["t", "later"], config });
    shared(cluster, [a]);
    cluster.createTopic({ name: "later", numPartitions: 1, replicationFactor: 1 });
    cluster.until(() => a.partitions.length === 5, 30);
  });

  test("[CON-10] a static member that restarts in time finds its partitions", () => {
    const cluster = new MemberCluster();
    const a = cluster.client("a");
    const s = cluster.client("s", { config: { "group.instance.id": "s" } });
    shared(cluster, [a, s]);
    cluster.run(4);
    const rebalances = cluster.of("RebalanceBegan").length;
    cluster.world.kill(s.node);
    cluster.run(5);
    cluster.world.start(s.node);
    shared(cluster, [a, s]);
    expect(cluster.of("RebalanceBegan")).toHaveLength(rebalances);
  });

  test("[CON-7] commitAsync finds the coordinator first and then sends the commit", () => {
    const cluster = new MemberCluster();
    const outcomes: (string | null)[] = [];
    const a = cluster.client("a", {
      config: { "enable.auto.commit": false },
      after: function* (consumer) {
        const offsets = [{ topic: "t", partition: 0, offset: 0, leaderEpoch: -1, metadata: "" }];
        consumer.commitAsync(offsets, (error) => outcomes.push(error?.code ?? null));
        yield* consumer.poll(0);
      },
    });
    cluster.until(() => outcomes.includes(null), 60);
    cluster.failOver();
    const before = outcomes.length;
    cluster.until(() => outcomes.slice(before).includes(null), 60);
    // Commits in flight are lost, but none fails for lack of a coordinator.
    expect(outcomes).not.toContain("COORDINATOR_NOT_AVAILABLE");
    expect(a.errors).toEqual([]);
  });

  test("[CON-7] a commit without a response times out after default.api.timeout.ms with an unknown outcome", () => {
    const cluster = new MemberCluster();
    let commits = 0;
    let noResponse: { readonly definite: boolean; readonly tookMs: number } | null = null;
    const a = cluster.client("a", {
      config: { "enable.auto.commit": false, "default.api.timeout.ms": 5000 },
      after: function* (consumer) {
        const began = cluster.world.now;
        const offsets = [{ topic: "t", partition: 0, offset: 0, leaderEpoch: -1, metadata: "" }];
        try {
          yield* consumer.commitSync(offsets);
          commits++;
        } catch (error) {
          const { definite } = error as KafkaClientError;
          noResponse ??= { definite, tookMs: (cluster.world.now - began) / 1000 };
          throw error;
        }
      },
    });
    cluster.until(() => commits > 0, 60);
    // A paused broker keeps the connection open but does not respond.
    const coordinator = cluster.broker(cluster.coordinator);
    cluster.world.pause(coordinator);
    cluster.until(() => a.errors.length > 0, 20);
    expect(a.errors).toEqual(["TIMEOUT"]);
    expect(noResponse).toEqual({ definite: false, tookMs: 5000 });
    cluster.world.resume(coordinator);
    const before = commits;
    cluster.until(() => commits > before, 60);
  });
});
