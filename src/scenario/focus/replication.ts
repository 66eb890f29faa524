/** Focused trials of leader changes, truncation and the ISR. */
import type { Fields } from "../fields.ts";
import type { Focus, Situations } from "./draft.ts";
import {
  anyRoute,
  operateCalmly,
  probe,
  probeMeanwhile,
  REASSIGNMENTS,
  RECREATION,
  TOPIC_CHANGES,
} from "./operators.ts";

const LEADER_CHANGES: Situations = {
  "the leader fails": (trial) => {
    trial.disrupt(0, `leader(${trial.partition()})`);
    if (trial.oneIn(4)) probe(trial, 0, "coordinators");
    trial.operate(trial.period - 400, { elect: "preferred" });
  },
  "two leaders in a row fail with unreplicated records": (trial) => {
    const partition = trial.partition();
    const leader = `leader(${partition})`;
    trial.fault(0, { clog: leader, peers: "brokers", direction: "out", for: "600ms" });
    trial.fault(400, { kill: leader, for: trial.ms(1_600, 2_400) });
    const when = trial.pick(`${leader} changes`, `replica(${partition}) truncates`);
    trial.disrupt(400, leader, { when, after: trial.ms(0, 150) });
  },
  "leaders take turns while no follower can fetch": (trial) => {
    const leader = `leader(${trial.partition()})`;
    const type = trial.pick("Fetch.response", "Fetch.response", "OffsetForLeaderEpoch.request");
    trial.fault(0, { "delay-messages": "brokers", peers: "brokers", type, by: "700ms", for: "2s" });
    for (const offset of [200, 700, 1_200, 1_700]) {
      // Reordering the replicas moves the leadership and leaves the ISR as it is.
      const partition = trial.partition();
      trial.operate(offset, { reassign: partition, to: trial.random.sample([1, 2, 3], 3) });
      trial.operate(offset + 80, { elect: "preferred", of: [partition] });
    }
    if (trial.oneIn(2)) trial.disrupt(2_000, leader, { for: trial.ms(200, 900) });
  },
  "a leader is replaced and does not know": (trial) => {
    const leader = `leader(${trial.partition()})`;
    const peers = trial.pick("servers", "zookeeper");
    trial.fault(0, { partition: leader, peers, for: trial.ms(1_700, 2_600) });
  },
  "the controller's messages are late": (trial) => {
    const partition = trial.partition();
    trial.disturb("any(brokers)", "LeaderAndIsr.request", "UpdateMetadata.request");
    trial.fault(50, { stop: `leader(${partition})`, for: trial.ms(100, 800) });
    trial.operate(1_800, { elect: "preferred", of: [partition], ...anyRoute(trial) });
  },
  "fetches arrive after the leader has changed": (trial) => {
    trial.disturb("brokers", "Fetch.request", "Fetch.response", "OffsetForLeaderEpoch.response");
    trial.fault(100, { stop: `leader(${trial.partition()})`, for: trial.ms(100, 800) });
    trial.operate(1_500, { elect: "preferred" });
  },
};

const ISR_CHANGES: Situations = {
  "a follower falls behind, and a server fails as it returns": (trial) => {
    const partition = trial.partition();
    const follower = `any(followers(${partition}))`;
    trial.fault(0, { partition: follower, peers: "brokers", for: trial.ms(900, 2_000) });
    const when = `isr(${partition}) ${trial.pick("grows", "shrinks")}`;
    trial.disrupt(0, trial.pick(`leader(${partition})`, follower, "controller"), { when });
  },
  "ISR proposals are late": (trial) => {
    trial.disturb("servers", "AlterPartition.request", "AlterPartition.response");
    const target = `any(followers(${trial.partition()}))`;
    trial.fault(0, { stop: target, for: trial.ms(100, 500) });
    trial.disrupt(trial.random.between(800, 1_500), trial.pick(target, "controller"));
  },
  "the ISR shrinks to the leader, which then fails": (trial) => {
    const partition = trial.partition();
    trial.fault(0, { stop: `followers(${partition})`, for: trial.ms(900, 1_500) });
    trial.fault(700, { kill: `leader(${partition})`, for: trial.ms(500, 2_200) });
    if (trial.oneIn(4)) trial.operate(2_500, { elect: "unclean", of: [partition] });
  },
  "a topic without a leader is forced back or deleted": (trial) => {
    const name = `offline${trial.now}`;
    const of = [`${name}-0`];
    const config = { "min.insync.replicas": 2 };
    trial.operate(0, { "create-topic": name, replicationFactor: 2, config });
    const to = trial.random.sample(trial.brokerIds, 2);
    trial.operate(80, { reassign: of[0], to });
    trial.fault(500, { stop: `b${to[0]}`, for: "900ms" });
    trial.fault(800, { stop: `b${to[1]}`, for: "1700ms" });
    if (trial.oneIn(2)) trial.operate(trial.pick(1_200, 2_200), { elect: "unclean", of });
    // This clears the eligible leader replicas.
    else trial.operate(1_200, { configure: name, set: { "min.insync.replicas": 1 } });
    trial.operate(trial.pick(1_300, 2_400), { "delete-topic": name });
  },
  "a follower catches up over a narrow link": (trial) => {
    trial.throttle(`leader(${trial.partition()})`);
    trial.disrupt(0, `any(followers(${trial.partition()}))`, { for: trial.ms(200, 1_000) });
  },
};

export const REPLICATION: Focus = {
  prepare(trial) {
    trial.brokers = trial.pick(3, 4);
    Object.assign(trial.config, {
      "replica.lag.time.max.ms": trial.pick(800, 2_000),
      "replica.fetch.max.bytes": trial.pick(1_048_576, 200),
      "num.replica.fetchers": trial.pick(1, 2),
      "max.incremental.fetch.session.cache.slots": trial.pick(1_000, 1_000, 1, 0),
      "leader.imbalance.check.interval.seconds": trial.pick(1, 300),
      "unclean.leader.election.interval.ms": 1_000,
      "controlled.shutdown.enable": !trial.oneIn(6),
      "feature.fetchSessions": !trial.oneIn(8),
      "offsets.topic.num.partitions": 1,
      "transaction.state.log.num.partitions": 1,
    });
    if (trial.oneIn(3)) trial.cluster["racks"] = ["a", "b"];
    if (!trial.isKRaft && trial.oneIn(2)) {
      trial.config["feature.truncationOnFetch"] = false;
      trial.config["feature.alterPartition"] = trial.oneIn(2);
    }
    trial.topic("orders", trial.pick(1, 2), {
      "min.insync.replicas": trial.pick(2, 2, 1),
      "unclean.leader.election.enable": trial.oneIn(6),
    });
    trial.producers.push({ rate: 10, config: { acks: "all" } });
    // Records that need no replication make logs diverge.
    if (trial.oneIn(2)) trial.producers.push({ rate: 10, config: { acks: "1" } });
    const fetches = trial.pick<Fields>(
      {},
      { "fetch.min.bytes": 400, "fetch.max.wait.ms": 400 },
      { "fetch.max.bytes": 300, "max.partition.fetch.bytes": 200 },
    );
    trial.consumers.push({ count: 1, config: fetches });
    operateCalmly(trial);
    probeMeanwhile(trial, trial.pick("topics", "settings"));
    return { ...LEADER_CHANGES, ...ISR_CHANGES, ...REASSIGNMENTS, ...RECREATION, ...TOPIC_CHANGES };
  },
};
