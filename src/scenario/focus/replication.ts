/** Focused trials of leader changes, truncation and the ISR. */
import type { Focus, Situations } from "./draft.ts";
import { REASSIGNMENTS, RECREATION, TOPIC_CHANGES } from "./operators.ts";

const LEADER_CHANGES: Situations = {
  "the leader fails": (trial) => {
    trial.disrupt(0, `leader(${trial.partition()})`);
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
  "a leader is replaced and does not know": (trial) => {
    const leader = `leader(${trial.partition()})`;
    const peers = trial.pick("servers", "zookeeper");
    trial.fault(0, { partition: leader, peers, for: trial.ms(1_700, 2_600) });
  },
  "the controller's messages are late": (trial) => {
    const partition = trial.partition();
    trial.disturb("any(brokers)", "LeaderAndIsr.request", "UpdateMetadata.request");
    trial.fault(50, { stop: `leader(${partition})`, for: trial.ms(100, 800) });
    trial.operate(1_800, { elect: "preferred", of: [partition] });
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
    trial.consumers.push({ count: 1 });
    return { ...LEADER_CHANGES, ...ISR_CHANGES, ...REASSIGNMENTS, ...RECREATION, ...TOPIC_CHANGES };
  },
};
