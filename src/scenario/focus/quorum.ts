/** Focused trials of KRaft's metadata quorum and its active controller. */
import type { Draft, Focus, Situations } from "./draft.ts";
import { REASSIGNMENTS, TOPIC_CHANGES } from "./operators.ts";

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
    trial.disturb("servers", "BrokerHeartbeat.request", "BrokerRegistration.request");
    trial.disrupt(50, "any(brokers)");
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
  "a stopped broker is unregistered": (trial) => {
    const broker = `b${trial.brokers}`;
    trial.fault(0, { kill: broker, for: trial.ms(1_200, 2_400) });
    trial.operate(300, { unregister: broker });
  },
};

const VOTER_CHANGES: Situations = {
  "a voter leaves and returns": (trial) => {
    const voter = `ctl${trial.random.between(1, trial.servers)}`;
    trial.operate(100, { "remove-voter": voter });
    trial.operate(1_800, { "add-voter": voter });
    if (trial.oneIn(2)) trial.disrupt(trial.pick(110, 1_810), LEADER, { for: trial.ms(200, 900) });
  },
};

export const QUORUM: Focus = {
  mode: "kraft",
  prepare(trial) {
    trial.servers = trial.pick(3, 3, 3, 5);
    if (trial.servers === 3 && trial.oneIn(4)) trial.cluster["combined"] = true;
    const isDynamic = trial.oneIn(2);
    Object.assign(trial.config, {
      "kraft.version": isDynamic ? 1 : 0,
      "metadata.log.max.record.bytes.between.snapshots": trial.pick(300, 2_000),
      ...trial.pick<Draft["config"]>(
        { "metadata.max.retention.bytes": 1 },
        { "metadata.max.retention.ms": 1_000 },
        {},
      ),
    });
    trial.topic("orders", trial.pick(1, 3));
    // Old metadata is deleted once a minute, so some trials have their rounds around that time.
    if (trial.oneIn(4) && !trial.setting.isReal) trial.start = 54_500;
    trial.producers.push({ rate: 3, start: `${trial.start - 1_500}ms` });
    return { ...ELECTIONS, ...(isDynamic && VOTER_CHANGES), ...REASSIGNMENTS, ...TOPIC_CHANGES };
  },
};
