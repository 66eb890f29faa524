/** Extras in which an operator works during the faults. */
import { THROTTLED_RATES } from "../../model/kafka/config.ts";
import type { Fields } from "../fields.ts";
import type { Extras, Host } from "./extra.ts";

type Operation = (trial: Host) => Fields | null;

const reassign: Operation = (trial) => {
  const count = Math.max(2, trial.topic.replicationFactor + trial.pick(-1, 0, 0, 1));
  const routes = [{}, {}, { throttle: 2_000 }, trial.isKRaft ? {} : { via: "zookeeper" }];
  const to = trial.sample(trial.brokerIds, count);
  return { reassign: trial.partition(), to, ...trial.pick<Fields>(...routes) };
};

const OPERATIONS: readonly Operation[] = [
  reassign,
  reassign,
  (trial) => ({ "cancel-reassignment": trial.partition() }),
  () => ({ elect: "preferred" }),
  (trial) => ({ "delete-records": trial.partition() }),
  (trial) => {
    const value = trial.between(1, Math.min(3, trial.topic.replicationFactor));
    return { configure: trial.topic.name, set: { "min.insync.replicas": value } };
  },
  (trial) => {
    const key = trial.pick("segment.ms", "flush.ms");
    const change = trial.oneIn(3) ? { unset: [key] } : { set: { [key]: trial.pick(300, 2_000) } };
    return { configure: trial.topic.name, ...change };
  },
  (trial) =>
    trial.pick<Fields>(
      { "create-topic": "scratch", replicationFactor: Math.min(2, trial.brokerIds.length) },
      { "delete-topic": "scratch" },
      { "add-partitions": "scratch", count: trial.between(2, 3) },
    ),
  (trial) => (trial.isKRaft || !trial.oneIn(3) ? null : { depose: "controller" }),
];

/** The operator uses a few kinds of operation, and does not wait for one to finish. */
function operateBusily(trial: Host): void {
  const { cluster } = trial.scenario;
  if (trial.mayReshape) cluster.brokers = Math.max(4, cluster.brokers);
  const chosen = trial.sample(OPERATIONS, trial.between(2, 5));
  const gap = Math.ceil(trial.millis / 10);
  for (let at = trial.between(1, gap); at < trial.millis; at += trial.between(1, gap)) {
    const operation = trial.pick(...chosen)(trial);
    if (operation !== null) trial.operate(at, operation);
  }
  const mentions = (text: string): boolean => JSON.stringify(trial.admin).includes(text);
  if (mentions("scratch")) trial.operate(0, { "create-topic": "scratch", replicationFactor: 1 });
  if (!mentions("throttle")) return;
  const unset = Object.values(THROTTLED_RATES);
  trial.operate(trial.millis - 1, { "configure-broker": "brokers", unset });
}

/** The topic comes back with at least as many partitions, because consumers without a group keep theirs. */
function recreateTopic(trial: Host): void {
  const { name, partitions, replicationFactor, config } = trial.topic;
  const at = Math.ceil(trial.sometime() / 2);
  // The final reads come too late for the records of the deleted topic.
  if (trial.mayReshape && !trial.hasReaders) trial.addReader();
  // A group must learn of the new topic within the time allowed for convergence.
  trial.setClients("consumers", () => ({ "metadata.max.age.ms": 5_000 }));
  trial.operate(at, { "delete-topic": name });
  const again = { "create-topic": name, partitions, replicationFactor, config };
  trial.operate(at + trial.between(100, Math.ceil(trial.millis / 8)), again);
  if (!trial.mayReshape || trial.oneIn(2)) return;
  // The clients' requests for metadata may create it first.
  Object.assign(trial.scenario.cluster.config, { "auto.create.topics.enable": true });
  trial.setBrokers({
    "num.partitions": partitions + trial.below(2),
    "default.replication.factor": replicationFactor,
  });
  trial.setClients("consumers", () => ({ "allow.auto.create.topics": trial.oneIn(2) }));
}

function changeVoters(trial: Host): void {
  trial.setBrokers({ "kraft.version": 1 });
  const gap = Math.ceil(trial.millis / 5);
  for (let at = trial.between(1, gap); at < trial.millis - gap; at += trial.between(1, gap)) {
    const voter = `ctl${trial.between(1, trial.scenario.cluster.controllers ?? 1)}`;
    trial.operate(at, { "remove-voter": voter });
    at += trial.between(1, gap);
    trial.operate(at, { "add-voter": voter });
  }
}

export const OPERATORS: Extras = {
  "busy-operator": {
    oneIn: 4,
    description:
      "About twenty operations: reassignments with and without throttles, elections, deletions and changes of settings",
    applies: ({ scenario }) => Boolean(scenario.nemesis?.dense),
    add: operateBusily,
  },
  "recreated-topic": {
    oneIn: 10,
    description: "A topic that is deleted, and created again by an operator or by its clients",
    applies: ({ isOpenEnded, scenario }) =>
      isOpenEnded &&
      scenario.maintenance === undefined &&
      !scenario.admin.some((entry) => entry["add-partitions"] === scenario.topics[0]?.name),
    add: recreateTopic,
  },
  "forced-elections": {
    oneIn: 14,
    description: "An operator who keeps asking for unclean elections",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      const of = [`${trial.topic.name}-0`];
      for (let i = 0; i < 8; i++) trial.operate(trial.sometime(), { elect: "unclean", of });
    },
  },
  "voter-changes": {
    oneIn: 3,
    isHarmless: true,
    description: "KRaft's voters, which leave and return one after another",
    applies: (trial) =>
      trial.isOpenEnded &&
      (trial.scenario.cluster.controllers ?? 0) >= 3 &&
      !trial.isWritten("cluster", "config", "kraft.version"),
    add: changeVoters,
  },
  "reconfigured-broker": {
    oneIn: 10,
    description: "A broker that restarts with other settings than the rest",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      const broker = `b${trial.pick(...trial.brokerIds)}`;
      const set = trial.pick<Fields>(
        { "num.replica.fetchers": 2, "replica.fetch.max.bytes": 150 },
        { "log.roll.ms": 400, "log.flush.interval.messages": 1 },
      );
      const at = trial.sometime();
      trial.operate(at, { reconfigure: broker, set });
      trial.fault(at + 1, { stop: broker, for: trial.span(100, 1_000) });
    },
  },
};
