/** Focused trials of the ZooKeeper ensemble and the controller that depends on it. */
import type { Draft, Focus, Situations } from "./draft.ts";
import { REASSIGNMENTS, TOPIC_CHANGES } from "./operators.ts";

/** Makes the ensemble log transactions that matter. */
function write(trial: Draft, offset: number): void {
  if (trial.oneIn(2)) trial.fault(offset, { stop: "any(brokers)", for: trial.ms(100, 600) });
  else trial.operate(offset, { configure: "orders", set: { "retention.ms": 600_000 + trial.now } });
}

const ENSEMBLE: Situations = {
  "the ZooKeeper leader is cut off with uncommitted proposals": (trial) => {
    trial.fault(0, { partition: "zk-leader", peers: "zookeeper", for: trial.ms(1_100, 2_200) });
    write(trial, 20);
    if (trial.oneIn(2)) trial.fault(600, { kill: "zk-leader", for: trial.ms(100, 1_500) });
  },
  "a server fails while it synchronizes": (trial) => {
    trial.fault(0, { kill: trial.pick("zk-leader", "any(zk-followers)"), for: "800ms" });
    write(trial, 300);
    const failure = {
      [trial.pick("kill", "power-off")]: trial.pick("any(zookeeper)", "zookeeper"),
    };
    trial.fault(700, { ...failure, when: "zk-server joins", after: trial.ms(0, 12), for: "200ms" });
  },
  "servers lose power": (trial) => {
    trial.fault(0, { "slow-disk": "zookeeper", by: trial.ms(10, 120), for: "1s" });
    write(trial, 300);
    const target = trial.pick("zookeeper", "majority(zookeeper)", "zk-leader");
    trial.fault(trial.random.between(300, 700), { "power-off": target, for: trial.ms(50, 500) });
  },
  "a server dies between two disk operations": (trial) => {
    const point = { step: trial.pick("write", "sync"), nth: trial.random.between(1, 6) };
    trial.fault(0, { "crash-point": "any(zookeeper)", ...point, by: "power-off", for: "1s" });
    write(trial, 10);
    trial.disrupt(200, "zk-leader");
  },
  "a server catches up over a narrow link": (trial) => {
    trial.throttle("zk-leader");
    trial.disrupt(0, "any(zk-followers)", { for: trial.ms(200, 1_000) });
    write(trial, 100);
  },
  "a server's disk fails": (trial) => {
    trial.fault(0, { [trial.pick("disk-full", "io-error")]: "any(zookeeper)", for: "800ms" });
    write(trial, 100);
  },
};

const CONTROLLER: Situations = {
  "two controllers in a row fail": (trial) => {
    trial.disrupt(0, "any(brokers)");
    trial.disrupt(trial.random.between(0, 100), "controller");
    const when = trial.pick("controller is chosen", "controller changes");
    trial.disrupt(100, "controller", { when, after: trial.ms(0, 20) });
  },
  "a session expires": (trial) => {
    trial.fault(0, { "session-expiry": trial.pick("controller", "any(brokers)") });
    trial.disrupt(0, "any(brokers)", { when: "session expires", for: trial.ms(100, 800) });
  },
  "responses from ZooKeeper are lost": (trial) => {
    write(trial, 100);
    const link = { peers: "zookeeper" };
    trial.fault(100, { clog: "brokers", ...link, direction: "in", for: "300ms" });
    trial.fault(350, { reset: "brokers", ...link });
  },
};

export const ZOOKEEPER: Focus = {
  mode: "zookeeper",
  prepare(trial) {
    trial.servers = trial.pick(3, 3, 3, 5);
    trial.cluster["zookeeperConfig"] = { snapCount: trial.pick(6, 30, 100_000) };
    trial.config["leader.imbalance.check.interval.seconds"] = trial.pick(1, 300);
    if (trial.oneIn(3)) trial.config["feature.alterPartition"] = false;
    trial.topic("orders", trial.pick(1, 3));
    trial.producers.push({ rate: 3 });
    return { ...ENSEMBLE, ...CONTROLLER, ...REASSIGNMENTS, ...TOPIC_CHANGES };
  },
};
