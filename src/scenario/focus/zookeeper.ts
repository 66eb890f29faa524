/** Focused trials of the ZooKeeper ensemble and the controller that depends on it. */
import type { Fields } from "../fields.ts";
import type { Draft, Focus, Situations } from "./draft.ts";
import { probe, probeMeanwhile, REASSIGNMENTS, TOPIC_CHANGES } from "./operators.ts";

/** Makes the ensemble log transactions that matter. */
function write(trial: Draft, offset: number): void {
  if (trial.oneIn(2)) probe(trial, Math.max(0, offset - 30), "znodes");
  if (trial.oneIn(2)) trial.fault(offset, { stop: "any(brokers)", for: trial.ms(100, 600) });
  else trial.operate(offset, { configure: "orders", set: { "retention.ms": 600_000 + trial.now } });
}

/** Breaks the connection of a write, so that its client sends it again. */
function repeatWrite(trial: Draft, offset: number, op: string): void {
  const rule = { type: `${op}.request`, rate: "60%", times: 1, for: "600ms" };
  trial.fault(offset, { "duplicate-messages": "zookeeper", ...rule });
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
  "a controller is replaced in the middle of its work": (trial) => {
    const name = `busy${trial.now}`;
    trial.operate(0, { "create-topic": name, partitions: 2 });
    trial.fault(100, { latency: "controller", peers: "zookeeper", by: "20ms", for: "600ms" });
    write(trial, 200);
    const work = trial.pick<Fields>(
      { "add-partitions": name, count: 3 },
      { "delete-topic": name },
      { describe: "topics" },
    );
    trial.operate(200, work);
    const outage = trial.pick<Fields>(
      { pause: "controller" },
      { partition: "controller", peers: "zookeeper" },
    );
    trial.fault(trial.random.between(190, 400), { ...outage, for: "2200ms" });
    trial.operate(2_900, { "delete-topic": name });
  },
  "responses from ZooKeeper are lost": (trial) => {
    write(trial, 100);
    const link = { peers: "zookeeper" };
    trial.fault(100, { clog: "brokers", ...link, direction: "in", for: "300ms" });
    trial.fault(350, { reset: "brokers", ...link });
  },
};

/** Real ZooKeeper's messages have no types, and the operator cannot connect to it. */
const MODEL_ONLY: Situations = {
  "a deposed controller keeps writing": (trial) => {
    const link = { peers: "zookeeper", direction: "in" };
    trial.fault(0, { clog: "controller", ...link, for: trial.ms(400, 800) });
    trial.operate(20, { depose: "controller" });
    if (trial.oneIn(2)) trial.fault(100, { stop: "any(brokers)", for: trial.ms(100, 600) });
    else
      trial.operate(100, {
        reassign: trial.partition(),
        to: trial.random.sample(trial.brokerIds, 3),
      });
  },
  "watched znodes change while a broker reconnects": (trial) => {
    const broker = `b${trial.pick(...trial.brokerIds)}`;
    trial.fault(0, { clog: broker, peers: "zookeeper", direction: "in", for: "300ms" });
    trial.operate(20, { depose: "controller" });
    write(trial, 20);
    trial.fault(250, { reset: broker, peers: "zookeeper" });
  },
  "writes to ZooKeeper are carried out twice": (trial) => {
    const name = `new${trial.now}`;
    trial.fault(0, { stop: trial.pick("controller", "any(brokers)"), for: "500ms" });
    trial.operate(1_500, { "create-topic": name, replicationFactor: 2 });
    trial.operate(2_900, { "delete-topic": name });
    // These hit a controller's election, a broker's registration, and a partition's first state.
    for (const offset of [trial.pick(5, 20, 500), 1_500]) repeatWrite(trial, offset, "multi");
  },
  "a ZooKeeper leader returns with proposals that only it has": (trial) => {
    trial.fault(0, { "drop-messages": "zk-followers", type: "proposal", for: "200ms" });
    for (const offset of [0, 5, 10, 15]) probe(trial, offset, "znodes");
    write(trial, 10);
    // It is back before the next leader has committed anything.
    trial.fault(200, { kill: "zk-leader", for: trial.ms(220, 400) });
    trial.fault(200, { clog: "zookeeper", peers: "brokers, clients", for: "700ms" });
  },
};

export const ZOOKEEPER: Focus = {
  mode: "zookeeper",
  prepare(trial) {
    trial.servers = trial.pick(3, 3, 3, 5);
    trial.cluster["zookeeperConfig"] = { snapCount: trial.pick(6, 30, 100_000) };
    trial.config["auto.create.topics.enable"] = trial.oneIn(2);
    trial.config["delete.topic.enable"] = !trial.oneIn(6);
    trial.config["leader.imbalance.check.interval.seconds"] = trial.pick(1, 300);
    if (trial.oneIn(3)) trial.config["feature.alterPartition"] = false;
    trial.topic("orders", trial.pick(1, 3));
    trial.producers.push({ rate: 3 });
    // The first write reserves a block of producer IDs.
    if (trial.oneIn(2) && !trial.setting.isReal) repeatWrite(trial, 0, "setData");
    probeMeanwhile(trial, "topics", "settings", "znodes");
    return {
      ...ENSEMBLE,
      ...CONTROLLER,
      ...(!trial.setting.isReal && MODEL_ONLY),
      ...REASSIGNMENTS,
      ...TOPIC_CHANGES,
    };
  },
};
