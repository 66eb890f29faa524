/** Focused trials of KRaft's metadata quorum and its active controller. */
import type { Draft, Focus, Situations } from "./draft.ts";
import { probe, probeMeanwhile, REASSIGNMENTS, TOPIC_CHANGES } from "./operators.ts";

const LEADER = "controller-leader";
const FOLLOWER = `any(except(controllers, ${LEADER}))`;

/** Makes the controller write records that matter. */
function restartBroker(trial: Draft, offset: number): void {
  trial.fault(offset, { stop: "any(brokers)", for: trial.ms(100, 600) });
}

const ELECTIONS: Situations = {
  "two quorum leaders in a row fail": (trial) => {
    restartBroker(trial, 0);
    trial.disrupt(trial.random.between(0, 60), LEADER);
    trial.disrupt(100, LEADER, { when: "controller changes", after: trial.ms(0, 40) });
  },
  "the quorum leader is cut off with uncommitted records": (trial) => {
    const direction = trial.pick("both", "in", "out");
    trial.fault(0, {
      partition: LEADER,
      peers: "controllers",
      direction,
      for: trial.ms(600, 2_000),
    });
    restartBroker(trial, 20);
    trial.operate(300, { describe: "cluster" });
    probe(trial, 300, "cluster");
  },
  "votes are late": (trial) => {
    const types = ["Vote.request", "Vote.response", "BeginQuorumEpoch.request"];
    trial.disturb("controllers", ...types, "EndQuorumEpoch.request", "FetchMetadata.response");
    trial.disrupt(50, LEADER);
  },
  "controllers lose power": (trial) => {
    trial.fault(0, { "slow-disk": "controllers", by: trial.ms(10, 120), for: "1s" });
    restartBroker(trial, 300);
    const target = trial.pick("controllers", "majority(controllers)", LEADER);
    trial.fault(trial.random.between(300, 900), { "power-off": target, for: trial.ms(50, 500) });
  },
  "a controller dies between two disk operations": (trial) => {
    const point = { step: trial.pick("write", "sync"), nth: trial.random.between(1, 6) };
    trial.fault(0, { "crash-point": "any(controllers)", ...point, by: "power-off", for: "1s" });
    trial.disrupt(0, LEADER);
  },
  "a node falls behind the start of the metadata log": (trial) => {
    const kind = trial.pick("pause", "partition", "kill");
    trial.fault(0, { [kind]: trial.pick(FOLLOWER, "any(brokers)"), for: trial.ms(1_800, 2_600) });
    restartBroker(trial, 100);
    trial.operate(200, { configure: "orders", set: { "retention.ms": 600_000 + trial.now } });
  },
  "heartbeats are late": (trial) => {
    trial.disturb(
      "servers",
      "BrokerHeartbeat.request",
      "BrokerRegistration.request",
      "AlterPartition.request",
    );
    trial.disrupt(50, "any(brokers)");
  },
  "requests wait in the controller's queue": (trial) => {
    restartBroker(trial, 0);
    trial.fault(100, { slow: LEADER, by: trial.ms(15, 50), for: trial.ms(1_000, 2_000) });
  },
  "a broker returns with an empty disk over a narrow link": (trial) => {
    trial.throttle(LEADER);
    // A combined node would also lose its vote and its metadata log.
    const kind = trial.cluster["combined"] === true ? "kill" : "wipe-disk";
    trial.fault(0, { [kind]: "any(followers(orders-0))", for: trial.ms(200, 1_000) });
  },
  "a controller's disk fails": (trial) => {
    trial.fault(0, { [trial.pick("disk-full", "io-error")]: "any(controllers)", for: "800ms" });
    restartBroker(trial, 100);
  },
  "an ISR proposal outlives its broker": (trial) => {
    const partition = trial.partition();
    const delay = { type: "AlterPartition.request", by: trial.ms(1_200, 2_000), for: "1s" };
    trial.fault(0, { "delay-messages": "controllers", ...delay });
    trial.fault(0, { stop: `any(followers(${partition}))`, for: "300ms" });
    trial.fault(900, { stop: `leader(${partition})`, for: "300ms" });
  },
  "a stopped broker is unregistered": (trial) => {
    const broker = `b${trial.brokers}`;
    trial.fault(0, { kill: broker, for: trial.ms(1_200, 2_400) });
    trial.operate(300, { unregister: broker });
    // A late request unregisters the broker after it has returned, and only a restart registers it again.
    trial.fault(trial.period - 100, { kill: broker, for: "100ms" });
  },
};

const VOTER_CHANGES: Situations = {
  "a voter leaves and returns": (trial) => {
    const voter = `ctl${trial.random.between(1, trial.servers)}`;
    trial.operate(100, { "remove-voter": voter });
    trial.operate(1_800, { "add-voter": voter });
    if (trial.oneIn(2)) trial.disrupt(trial.pick(110, 1_810), LEADER, { for: trial.ms(200, 900) });
  },
  "voter changes overlap on a leader that cannot commit them": (trial) => {
    const voters = trial.random.sample([1, 2, 3], 2).map((id) => `ctl${id}`);
    const cut = trial.pick(95, 1_795);
    trial.fault(cut, { partition: LEADER, peers: "controllers", for: trial.ms(200, 1_200) });
    for (const voter of voters) {
      trial.operate(100, { "remove-voter": voter });
      for (const offset of [1_800, 2_800]) trial.operate(offset, { "add-voter": voter });
    }
  },
};

/**
 * Controllers delete old metadata a minute after they start. A broker and a controller are cut off at
 * that time, and learn of the changes from a snapshot. The rounds start as they fetch it.
 */
function fallBehindLogStart(trial: Draft): void {
  trial.config["metadata.log.max.record.bytes.between.snapshots"] = 300;
  trial.config[trial.pick("metadata.max.retention.bytes", "metadata.max.retention.ms")] = 1;
  trial.operate(55_000, { "create-topic": "former" });
  trial.fault(56_500, {
    [trial.pick("pause", "partition")]: `${FOLLOWER}, any(brokers)`,
    for: "3600ms",
  });
  trial.operate(58_200, { "delete-topic": "former" });
  trial.operate(58_400, { "create-topic": trial.pick("former", "latter") });
  probe(trial, 55_000, "settings");
  const delay = { type: "FetchSnapshot.request", by: trial.ms(1, 400), for: "2s" };
  trial.fault(60_000, { "delay-messages": "controllers", ...delay });
  if (trial.oneIn(2))
    trial.fault(trial.random.between(60_100, 60_500), { stop: LEADER, for: "300ms" });
  trial.start = trial.random.between(60_200, 61_000);
}

/** The other voters ask the new disk for its vote. The rounds start once it has replaced the old one. */
function replaceDisk(trial: Draft): void {
  const voter = `ctl${trial.random.between(1, 3)}`;
  trial.fault(0, { "wipe-disk": voter, for: "100ms" });
  trial.fault(200, { stop: LEADER, for: "100ms" });
  trial.operate(1_500, { "remove-voter": voter });
  trial.operate(2_500, { "add-voter": voter });
  trial.start = 3_000;
}

/** Changes the voters before the first fault, so that nothing excuses a change that fails. */
export function changeVotersFirst(trial: Draft): void {
  trial.config["kraft.version"] = 1;
  const voter = `ctl${trial.random.between(1, 3)}`;
  trial.operate(100, { "remove-voter": voter });
  trial.operate(1_500, { "add-voter": voter });
  trial.start = 4_000;
}

export const QUORUM: Focus = {
  mode: "kraft",
  prepare(trial) {
    trial.servers = trial.pick(3, 3, 3, 5);
    if (trial.servers === 3 && trial.oneIn(4)) trial.cluster["combined"] = true;
    const isDynamic = trial.oneIn(2);
    // The other controllers are observers until they are added.
    if (isDynamic && trial.servers === 5 && !trial.setting.isReal) trial.cluster["voters"] = 3;
    Object.assign(trial.config, {
      "kraft.version": isDynamic ? 1 : 0,
      "auto.create.topics.enable": trial.oneIn(2),
      "delete.topic.enable": !trial.oneIn(8),
      "metadata.log.max.record.bytes.between.snapshots": trial.pick(300, 2_000),
      ...trial.pick<Draft["config"]>(
        { "metadata.max.retention.bytes": 1 },
        { "metadata.max.retention.ms": 1_000 },
        {},
      ),
    });
    trial.topic("orders", trial.pick(1, 3));
    if (!trial.setting.isReal) {
      if (trial.oneIn(4)) fallBehindLogStart(trial);
      else if (isDynamic && !trial.cluster["combined"] && trial.oneIn(2)) replaceDisk(trial);
      else if (isDynamic) changeVotersFirst(trial);
    }
    trial.producers.push({ rate: 3, start: `${Math.max(0, trial.start - 6_000)}ms` });
    probeMeanwhile(trial, "topics", "settings", "cluster");
    return { ...ELECTIONS, ...REASSIGNMENTS, ...TOPIC_CHANGES, ...(isDynamic && VOTER_CHANGES) };
  },
};
