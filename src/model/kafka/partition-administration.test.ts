/** Tests partition administration: reassignments, elections and the old ZooKeeper-based tools. */
import { describe, expect, test } from "vitest";
import type { ResponseBody } from "../../protocol/apis.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type { Flow } from "../../sim/index.ts";
import { ZooKeeperSession } from "../zookeeper/client.ts";
import { assignment, booted, reassign } from "./testing/administrator.ts";
import type { TestCluster } from "./testing/test-cluster.ts";
import { encodePreferredElection, encodeReassignments } from "./zookeeper/znodes.ts";

function list(cluster: TestCluster): ResponseBody["ListPartitionReassignments"]["topics"] {
  const request = { timeoutMs: 30_000, topics: null };
  return cluster.ask(cluster.controller() as number, "ListPartitionReassignments", request).topics;
}

function elect(cluster: TestCluster, electionType: number, partitions: readonly number[] | null) {
  const topicPartitions = partitions === null ? null : [{ topic: "t", partitions }];
  const request = { electionType, topicPartitions, timeoutMs: 10_000 };
  const response = cluster.ask(cluster.controller() as number, "ElectLeaders", request);
  return response.replicaElectionResults.flatMap(({ partitionResult }) =>
    partitionResult.map(({ partitionId, errorCode }) => [partitionId, errorCode]),
  );
}

describe("reassignment", () => {
  test("[1,2,3] to [4,5,6] step by step [A.13] [CTL-80] [CTL-82] [CTL-83] [CTL-84]", () => {
    const cluster = booted({ brokers: 6 });
    cluster.createAssigned("t", [1, 2, 3]);
    cluster.append(1, "t", "a");
    expect(reassign(cluster, [4, 5, 6])).toBe(ErrorCode.NONE);
    cluster.run(10);
    const history = cluster.history("t-0");
    expect(history.slice(0, 2)).toEqual(["1/0/0 [1,2,3]", "1/1/1 [1,2,3]"]);
    expect(history.slice(2, 5).map((state) => state.slice(0, 5))).toEqual([
      "1/1/2",
      "1/1/3",
      "1/1/4",
    ]);
    expect(history[5]).toMatch(/^4\/2\/5 \[1,2,3,\d,\d,\d\]$/);
    expect(history.at(-1)).toMatch(/^4\/5\/8 \[[456],[456],[456]\]$/);
    expect(assignment(cluster)).toEqual([
      { replicas: [4, 5, 6], addingReplicas: [], removingReplicas: [] },
    ]);
    expect(cluster.of("ReassignmentStarted")[0]?.replicas).toEqual([4, 5, 6, 1, 2, 3]);
    expect(cluster.of("ReassignmentCompleted")).toHaveLength(1);
    const deleted = cluster.of("ReplicaStopped").filter((fact) => fact.deleted);
    expect(deleted.map(({ broker }) => broker).sort()).toEqual([1, 2, 3]);
    expect(list(cluster)).toEqual([]);
    expect(cluster.append(4, "t", "b")).toBe(ErrorCode.NONE);
  });

  test("validation and what is listed [CTL-81]", () => {
    const cluster = booted({ brokers: 4 });
    cluster.createAssigned("t", [1, 2, 3]);
    expect(reassign(cluster, [])).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    expect(reassign(cluster, [1, 1])).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    expect(reassign(cluster, [1, 9])).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    expect(reassign(cluster, [4], "u")).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(reassign(cluster, null)).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
    const other = cluster.controller() === 1 ? 2 : 1;
    const request = { timeoutMs: 30_000, topics: null };
    const rejected = cluster.ask(other, "ListPartitionReassignments", request);
    expect(rejected.errorCode).toBe(ErrorCode.NOT_CONTROLLER);
  });

  test("a reassignment to a broker that is down stays pending, is canceled and restarts [CTL-80] [CTL-85]", () => {
    const cluster = booted({ brokers: 5 });
    cluster.createAssigned("t", [1, 2, 3]);
    cluster.append(1, "t", "a");
    // Broker 5 cannot fetch, so it never joins the ISR.
    const heal = cluster.isolate(cluster.broker(5), [cluster.broker(1), cluster.broker(2)]);
    expect(reassign(cluster, [2, 3, 5])).toBe(ErrorCode.NONE);
    cluster.run(3);
    expect(list(cluster)).toEqual([
      {
        name: "t",
        partitions: [
          {
            partitionIndex: 0,
            replicas: [2, 3, 5, 1],
            addingReplicas: [5],
            removingReplicas: [1],
          },
        ],
      },
    ]);
    // Once dead, it is rejected as a new replica, although the reassignment is already adding it
    // [CTL-81].
    cluster.world.kill(cluster.broker(5));
    cluster.until(() => !cluster.registered(5), 60);
    cluster.run(1);
    expect(reassign(cluster, [3, 2, 5])).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    cluster.world.start(cluster.broker(5));
    cluster.until(() => cluster.registered(5), 60);
    cluster.run(1);
    expect(reassign(cluster, null)).toBe(ErrorCode.NONE);
    cluster.run(3);
    // The original replicas are restored in their order within the target (known weakness).
    expect(assignment(cluster)).toEqual([
      { replicas: [2, 3, 1], addingReplicas: [], removingReplicas: [] },
    ]);
    heal();
    cluster.run(5);
    expect(reassign(cluster, [2, 3, 5])).toBe(ErrorCode.NONE);
    cluster.run(10);
    expect(cluster.state("t-0")).toMatch(/^2\/\d+\/\d+ \[[235],[235],[235]\]$/);
  });

  test("survives a controller failover, because the topic znode has its state [CTL-86] [CTL-10]", () => {
    const cluster = booted({ brokers: 5 });
    cluster.createAssigned("t", [2, 3, 4]);
    cluster.append(2, "t", "a");
    const controller = cluster.controller() as number;
    const heal = cluster.isolate(cluster.broker(5), [cluster.broker(2)]);
    expect(reassign(cluster, [3, 4, 5])).toBe(ErrorCode.NONE);
    cluster.run(1);
    cluster.world.kill(cluster.broker(controller));
    cluster.until(() => (cluster.controller() ?? controller) !== controller, 60);
    heal();
    cluster.until(() => cluster.of("ReassignmentCompleted").length > 0, 120);
    cluster.run(5);
    expect(assignment(cluster)?.[0]?.replicas).toEqual([3, 4, 5]);
  });

  test("completes when leaders write the ISR themselves [CTL-83] [ISR-10]", () => {
    for (const controllerIsNew of [false, true]) {
      const own = { "feature.alterPartition": controllerIsNew };
      const cluster = booted({
        brokers: 4,
        config: { "feature.alterPartition": false },
        brokerConfig: { 1: own },
      });
      expect(cluster.controller()).toBe(1);
      cluster.createAssigned("t", [2, 3]);
      cluster.append(2, "t", "a");
      expect(reassign(cluster, [3, 4])).toBe(ErrorCode.NONE);
      cluster.run(30);
      expect(cluster.of("ReassignmentCompleted")).toHaveLength(1);
      expect(assignment(cluster)?.[0]?.replicas).toEqual([3, 4]);
    }
  });
});

describe("requested elections", () => {
  test("preferred: needed, possible, done [CTL-90] [CTL-41]", () => {
    const cluster = booted({ config: { "auto.leader.rebalance.enable": false } });
    cluster.createAssigned("t", [1, 2, 3]);
    expect(elect(cluster, 0, [0])).toEqual([[0, ErrorCode.ELECTION_NOT_NEEDED]]);
    expect(elect(cluster, 0, null)).toEqual([]);
    expect(elect(cluster, 0, [7])).toEqual([[7, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]]);
    cluster.world.kill(cluster.broker(1));
    cluster.until(() => cluster.state("t-0").startsWith("2/"), 60);
    cluster.until(() => cluster.controller() !== null && cluster.controller() !== 1, 60);
    cluster.run(3);
    expect(elect(cluster, 0, [0])).toEqual([[0, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE]]);
    cluster.world.start(cluster.broker(1));
    cluster.until(() => /\[\d,\d,\d\]/.test(cluster.state("t-0")), 60);
    expect(elect(cluster, 0, null)).toEqual([[0, ErrorCode.NONE]]);
    expect(cluster.state("t-0")).toMatch(/^1\//);
    expect(cluster.of("PartitionLeaderElected").at(-1)?.strategy).toBe("preferred");
  });

  test("unclean: only without a live leader [CTL-42]", () => {
    const cluster = booted({ brokers: 3 });
    cluster.createAssigned("t", [2, 3]);
    cluster.append(2, "t", "a");
    expect(elect(cluster, 1, [0])).toEqual([[0, ErrorCode.ELECTION_NOT_NEEDED]]);
    cluster.world.kill(cluster.broker(3));
    cluster.until(() => cluster.state("t-0").endsWith("[2]"), 60);
    cluster.world.kill(cluster.broker(2));
    cluster.until(() => cluster.state("t-0").startsWith("-1/"), 60);
    expect(elect(cluster, 1, [0])).toEqual([[0, ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE]]);
    cluster.world.start(cluster.broker(3));
    cluster.until(() => cluster.registered(3), 60);
    cluster.run(2);
    expect(elect(cluster, 1, null)).toEqual([[0, ErrorCode.NONE]]);
    expect(cluster.state("t-0")).toMatch(/^3\/\d+\/\d+ \[3\]$/);
    expect(cluster.of("PartitionLeaderElected").at(-1)?.strategy).toBe("unclean");
  });
});

describe("the znodes of the old tools [ZK-43]", () => {
  function write(cluster: TestCluster, path: string, data: string): void {
    const node = cluster.world.addNode({
      name: `tool ${path}`,
      group: "client",
      factory: (context) => {
        const servers = cluster.zooKeepers.map(({ id }) => id);
        const session = new ZooKeeperSession(context, {
          servers,
          sessionTimeoutMs: 6_000,
          onStateChange() {},
        });
        context.spawn(
          "tool",
          (function* (): Flow<void> {
            yield* session.whenConnected();
            yield* session.create(path, data, "persistent");
          })(),
        );
        return {};
      },
    });
    cluster.world.start(node);
  }

  test("/admin/reassign_partitions: valid entries run and the rest are dropped [CTL-84.6]", () => {
    const cluster = booted({ brokers: 4 });
    cluster.createAssigned("t", [1, 2]);
    const targets = [
      { topic: "t", partition: 0, replicas: [3, 4] },
      { topic: "gone", partition: 0, replicas: [1] },
    ];
    write(cluster, "/admin/reassign_partitions", encodeReassignments(targets));
    cluster.run(10);
    expect(assignment(cluster)?.[0]?.replicas).toEqual([3, 4]);
    expect(cluster.znodes.has("/admin/reassign_partitions")).toBe(false);
  });

  test("/admin/preferred_replica_election [CTL-10.11] [CTL-90]", () => {
    const cluster = booted({ config: { "auto.leader.rebalance.enable": false } });
    cluster.createAssigned("t", [2, 3]);
    cluster.world.stop(cluster.broker(2));
    cluster.until(() => cluster.state("t-0").startsWith("3/"), 60);
    cluster.run(3);
    cluster.world.start(cluster.broker(2));
    cluster.until(() => /\[\d,\d\]/.test(cluster.state("t-0")), 60);
    const requested = encodePreferredElection([{ topic: "t", partition: 0 }]);
    write(cluster, "/admin/preferred_replica_election", requested);
    cluster.until(() => cluster.state("t-0").startsWith("2/"), 30);
    cluster.run(1);
    expect(cluster.znodes.has("/admin/preferred_replica_election")).toBe(false);
  });
});
