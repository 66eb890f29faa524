/** Situations in which an operator changes the first topic. Several subsystems take part in each. */
import type { Probed } from "../../workloads/probes/index.ts";
import type { Fields } from "../fields.ts";
import type { Draft, Situations } from "./draft.ts";

/**
 * Probes each subject once during the rounds. On real Kafka, the drills send the probes
 * before the first fault instead.
 */
export function probeMeanwhile(trial: Draft, ...subjects: readonly Probed[]): void {
  for (const subject of subjects)
    probe(trial, trial.start + trial.random.below(9 * trial.period), subject);
}

export function probe(trial: Draft, offset: number, subject: Probed): void {
  if (!trial.setting.isReal) trial.operate(offset, { probe: subject });
}

/** Sometimes sends a request through ZooKeeper, where that is possible. */
export function anyRoute(trial: Draft): Fields {
  return trial.isKRaft || trial.setting.isReal ? {} : trial.sometimes(3, { via: "zookeeper" });
}

/** Takes a topic through its life before the first fault, while a valid request must not be rejected. */
export function operateCalmly(trial: Draft): void {
  const [topic, partition] = ["calm", "calm-0"];
  const operations: Draft["admin"] = [
    { "create-topic": topic, replicationFactor: trial.pick(2, 3) },
    { reassign: partition, to: trial.random.sample(trial.brokerIds, trial.pick(2, 3)) },
    { elect: "preferred", of: [partition] },
    { "add-partitions": topic, count: 2 },
    { "delete-topic": topic },
  ];
  for (const [i, operation] of operations.entries()) trial.operate(100 + 250 * i, operation);
}

function reassign(trial: Draft, offset: number, partition: string): void {
  const to = trial.random.sample(trial.brokerIds, trial.pick(2, 3, 3));
  trial.operate(offset, { reassign: partition, to, ...anyRoute(trial) });
}

export const REASSIGNMENTS: Situations = {
  "a partition moves while a server fails": (trial) => {
    const partition = trial.partition();
    trial.disrupt(trial.pick(0, 310, 400), trial.pick("controller", `any(replicas(${partition}))`));
    reassign(trial, 300, partition);
    trial.operate(350, { describe: "topics" });
  },
  "a reassignment is replaced or canceled": (trial) => {
    const partition = trial.partition();
    trial.fault(0, { clog: "any(brokers)", peers: "brokers", for: trial.ms(500, 1_800) });
    reassign(trial, 100, partition);
    probe(trial, 0, "topics");
    const later = trial.random.between(110, 1_200);
    if (trial.oneIn(2)) reassign(trial, later, partition);
    else trial.operate(later, { "cancel-reassignment": partition });
  },
  "a reassignment is canceled when only a new replica is in sync": (trial) => {
    const [old, added, late] = trial.random.sample(trial.brokerIds, 3);
    const name = `moved${trial.now}`;
    const config = { "unclean.leader.election.enable": trial.oneIn(2) };
    trial.operate(0, { "create-topic": name, replicationFactor: 1, config });
    trial.operate(100, { reassign: `${name}-0`, to: [old] });
    trial.fault(850, { pause: `b${late}`, for: "1400ms" });
    trial.operate(900, { reassign: `${name}-0`, to: [added, late] });
    trial.fault(1_500, { stop: `b${old}`, for: "900ms" });
    trial.operate(2_000, { "cancel-reassignment": `${name}-0` });
    trial.operate(2_900, { "delete-topic": name });
  },
  "a topic is deleted while it moves": (trial) => {
    const name = `doomed${trial.now}`;
    const move = { reassign: `${name}-0`, to: trial.random.sample(trial.brokerIds, 3) };
    trial.operate(0, { "create-topic": name, partitions: 4, replicationFactor: 1 });
    trial.fault(150, {
      "delay-messages": "brokers",
      type: "Fetch.request",
      by: "900ms",
      for: "600ms",
    });
    trial.operate(200, { ...move, ...anyRoute(trial) });
    trial.operate(300, { "add-partitions": name, count: 5 });
    trial.operate(400, { "delete-topic": name });
    trial.operate(trial.pick(401, 900), { ...move, ...anyRoute(trial) });
    trial.fault(trial.pick(500, 1_100), { stop: "controller", for: trial.ms(100, 600) });
  },
};

export const RECREATION: Situations = {
  "a topic in use is deleted and created again": (trial) => {
    const { name, partitions, replicationFactor, config } = trial
      .topics[0] as Draft["topics"][number];
    trial.disrupt(0, trial.pick("any(brokers)", "controller"), { for: trial.ms(200, 1_200) });
    if (trial.oneIn(2)) {
      const types = ["Fetch.request", "AlterPartition.request", "UpdateMetadata.request"];
      trial.disturb("servers", ...types);
    }
    trial.operate(trial.pick(50, 120), { "delete-records": `${name}-0` });
    trial.operate(100, { "delete-topic": name });
    trial.operate(trial.random.between(600, 1_500), {
      "create-topic": name,
      partitions,
      replicationFactor,
      config,
    });
  },
};

export const TOPIC_CHANGES: Situations = {
  "a topic comes and goes while a server fails": (trial) => {
    const name = "scratch";
    const replicationFactor = trial.pick(1, 2, 3);
    trial.operate(0, { "create-topic": name, partitions: trial.pick(1, 2), replicationFactor });
    trial.disrupt(trial.pick(10, 400, 810), trial.pick("controller", "any(brokers)"));
    const change = trial.pick<Draft["admin"][number]>(
      { "add-partitions": name, count: trial.pick(2, 3) },
      { reassign: `${name}-0`, to: trial.random.sample(trial.brokerIds, 2) },
      { configure: name, set: { "retention.ms": 60_000 } },
      { "create-topic": name },
      { elect: "preferred", of: [`${name}-0`] },
    );
    trial.operate(trial.pick(600, 790, 850), change);
    trial.operate(800, { "delete-topic": name });
  },
  "min.insync.replicas changes while a follower is down": (trial) => {
    const configure = trial.topics[0]?.name;
    trial.disrupt(0, `any(followers(${trial.partition()}))`);
    const key = "min.insync.replicas";
    const change = trial.oneIn(4) ? { unset: [key] } : { set: { [key]: trial.pick(1, 2, 3) } };
    trial.operate(trial.random.between(0, 1_500), { configure, ...change });
    trial.operate(trial.period - 500, { configure, set: { [key]: 2 } });
  },
  "an operator asks for the impossible while the controller moves": (trial) => {
    const missing = "orders-99";
    trial.fault(0, { stop: "controller", for: trial.ms(100, 600) });
    const mistakes: Draft["admin"] = [
      { "cancel-reassignment": trial.pick(missing, "orders-0") },
      { reassign: missing, to: [1, 2], ...anyRoute(trial) },
      { reassign: "orders-0", to: [1, 1] },
      { elect: trial.pick("preferred", "unclean"), of: [trial.pick(missing, "orders-0")] },
      { elect: "preferred", of: [missing, "orders-0"], ...anyRoute(trial) },
      { "create-topic": "orders" },
      { "delete-records": "orders-0", before: 1_000_000 },
    ];
    for (const mistake of mistakes) trial.operate(trial.random.below(1_500), mistake);
  },
};
