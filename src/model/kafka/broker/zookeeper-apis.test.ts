/** Tests how a broker handles control requests that arrive late. */
import { expect, it } from "vitest";
import { ActiveRule, SECOND } from "../../../sim/index.ts";
import { comeBack, die } from "../controller/testing/tapped-cluster.ts";
import { TestCluster } from "../testing/test-cluster.ts";

/**
 * Broker 2 dies and returns. It is then reelected leader of "t", which broker 3 led in the
 * meantime.
 */
function leaderOfThree(isLate: boolean) {
  const cluster = new TestCluster({ config: { "auto.leader.rebalance.enable": false } });
  cluster.boot();
  cluster.createAssigned("t", [2, 3]);
  cluster.run(1);
  if (isLate) {
    const rule = { type: "UpdateMetadata.request", from: null, to: cluster.broker(3).id };
    const action = { kind: "duplicate", after: 60 * SECOND } as const;
    const active = new ActiveRule({ ...rule, action, perMille: 1000, times: 1 });
    cluster.world.network.rules.push(active);
  }
  die(cluster, 2);
  comeBack(cluster, 2, 65);
  const topicPartitions = [{ topic: "t", partitions: [0] }];
  cluster.ask(1, "ElectLeaders", { electionType: 0, topicPartitions, timeoutMs: 30_000 });
  cluster.run(5);
  expect(cluster.state("t-0")).toMatch(/^2\//);
  const leaders = cluster.of("BecameFollower").filter(({ broker }) => broker === 3);
  return { follows: leaders.at(-1)?.leader, ignored: cluster.of("LeaderTakenForDead") };
}

it("a stale UpdateMetadata is accepted, and a leader missing from it is not followed [CTL-37]", () => {
  const place = { broker: 3, topic: "t", partition: 0 };
  const late = leaderOfThree(true);
  expect(late.ignored).toEqual([{ kind: "LeaderTakenForDead", ...place, leader: 2 }]);
  expect(leaderOfThree(false)).toEqual({ follows: 2, ignored: [] });
});

it("a broker whose ZooKeeper server lags leads a new topic with defaults", () => {
  const cluster = new TestCluster();
  cluster.boot();
  const lagging = cluster.zooKeepers[1] as (typeof cluster.zooKeepers)[0];
  for (const { id } of cluster.zooKeepers) {
    cluster.world.network.link(id, lagging.id).extraLatency = { minimum: SECOND / 5, tail: 0 };
  }
  const assignments = [1, 2, 3].map((id, partitionIndex) => ({ partitionIndex, brokerIds: [id] }));
  const configs = [{ name: "min.insync.replicas", value: "2" }];
  cluster.createTopic({ name: "t", assignments, configs });
  cluster.run(2);
  const read = cluster.of("TopicConfigUnseen").map((o) => [o.broker, o.minInsyncReplicas]);
  // Only broker 2 is connected to that server.
  expect(read).toEqual([[2, 1]]);
});

it("a late UpdateMetadata for a deleted topic removes the new topic with its name [CTL-37]", () => {
  const setBack = (isLate: boolean) => {
    const cluster = new TestCluster();
    cluster.boot();
    cluster.createAssigned("t", [2, 3]);
    cluster.run(1);
    if (isLate) {
      const rule = { type: "UpdateMetadata.request", from: null, to: cluster.broker(2).id };
      const action = { kind: "duplicate", after: 5 * SECOND } as const;
      const active = new ActiveRule({ ...rule, action, perMille: 1000, times: 1 });
      cluster.world.network.rules.push(active);
    }
    cluster.ask(1, "DeleteTopics", { topics: [{ name: "t" }], timeoutMs: 30_000 });
    cluster.run(2);
    cluster.createAssigned("t", [2, 3]);
    cluster.run(10);
    return cluster.of("TopicSetBack");
  };
  expect(setBack(true)).toEqual([{ kind: "TopicSetBack", broker: 2, topic: "t", partition: 0 }]);
  expect(setBack(false)).toEqual([]);
});
