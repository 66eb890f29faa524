/** Extras that concern groups, transactions and their internal topics. */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import { scaleOf, TIMEOUTS } from "../cluster/timeouts.ts";
import type { Fields } from "../fields.ts";
import type { Extras, Host } from "./extra.ts";
import { startLogTasks } from "./logs.ts";

const hasCoordinators = (trial: Host): boolean =>
  trial.group !== undefined || trial.hasTransactions;

/** The brokers allow exactly the timeouts that the clients ask for. */
function tightenLimits(trial: Host): void {
  const { timeouts, consumers, transfers } = trial.scenario;
  const key = "session.timeout.ms";
  const usual = TIMEOUTS[timeouts].consumer[key] ?? CONSUMER_DEFAULTS[key];
  const sessions = [usual, ...consumers.map(({ config }) => Number(config[key] ?? usual))];
  // The final writes use the default timeout.
  const configs = [PRODUCER_DEFAULTS, { ...PRODUCER_DEFAULTS, ...transfers?.config }];
  const timeout = Math.max(...configs.map((config) => config["transaction.timeout.ms"]));
  trial.setBrokers({
    "group.min.session.timeout.ms": Math.min(...sessions),
    "group.max.session.timeout.ms": Math.max(...sessions),
    "transaction.max.timeout.ms": timeout,
  });
}

/** All members stop for a while, so that the coordinator accepts the operator's request. */
function editOffsets(trial: Host): void {
  const { group, scenario } = trial;
  const groups = scenario.consumers.flatMap((entry) => Array(entry.count).fill(entry.group));
  const members = groups.flatMap((name, i) => (name === group ? `c${i + 1}` : []));
  const reset = (to: Fields): Fields => ({ "reset-offsets": group, ...to });
  const operation = trial.pick<Fields>(
    reset({ position: trial.pick<string | number>("earliest", "latest", 5) }),
    reset({ shift: trial.pick(-3, 3) }),
    reset({ ago: "2s" }),
    { "delete-offsets": group, ...trial.sometimes(2, { of: [trial.partition()] }) },
    { "delete-group": group },
  );
  const at = trial.sometime();
  trial.fault(at, { stop: members.join(", "), for: "2s" });
  trial.operate(at + trial.between(300, 1_500), operation);
}

export const COORDINATORS: Extras = {
  "internal-cleanup": {
    oneIn: 3,
    description: "Internal topics that are compacted early, and transactional IDs that expire",
    applies: (trial) => trial.isOpenEnded && hasCoordinators(trial),
    add(trial) {
      const expiration = 1_500 * scaleOf(trial.scenario.timeouts);
      startLogTasks(trial);
      trial.setBrokers({
        "offsets.topic.segment.bytes": 4_000,
        "transaction.state.log.segment.bytes": 2_000,
        "transaction.remove.expired.transaction.cleanup.interval.ms": 500,
        ...trial.sometimes(2, { "transactional.id.expiration.ms": expiration }),
      });
    },
  },
  "internal-replication": {
    oneIn: 5,
    description: "Internal topics with two replicas, which an operator moves",
    applies: (trial) => trial.isOpenEnded && hasCoordinators(trial) && trial.brokerIds.length > 2,
    add(trial) {
      trial.setBrokers({
        "offsets.topic.replication.factor": 2,
        "transaction.state.log.replication.factor": 2,
        "transaction.state.log.min.isr": trial.pick(1, 2),
      });
      const topics = [
        ...(trial.group === undefined ? [] : ["__consumer_offsets"]),
        ...(trial.hasTransactions ? ["__transaction_state"] : []),
      ];
      for (const topic of [...topics, ...topics]) {
        const to = trial.sample(trial.brokerIds, 2);
        trial.operate(trial.sometime(), { reassign: `${topic}-0`, to });
      }
    },
  },
  "group-rules": {
    oneIn: 3,
    isHarmless: true,
    description: "Another initial delay and default assignor for groups",
    applies: ({ group }) => group !== undefined,
    add(trial) {
      trial.setBrokers(trial.some<BrokerConfig>({ "group.initial.rebalance.delay.ms": [0, 600] }));
      if (trial.config["group.version"] > 0)
        trial.setBrokers({ "group.consumer.assignors": "range,uniform" });
    },
  },
  "tight-limits": {
    oneIn: 6,
    description: "Limits on session and transaction timeouts that the clients just meet",
    applies: (trial) =>
      trial.isOpenEnded && hasCoordinators(trial) && trial.scenario.streams === undefined,
    add: tightenLimits,
  },
  "older-transactions": {
    oneIn: 4,
    description: "Kafka 4 with the `transaction.version` of an upgraded cluster",
    applies: ({ hasTransactions, isOpenEnded, config }) =>
      hasTransactions && isOpenEnded && config["transaction.version"] === 2,
    add(trial) {
      trial.setBrokers({ "transaction.version": trial.pick(0, 1) });
    },
  },
  "edited-offsets": {
    oneIn: 3,
    description: "A group that stops while an operator resets or deletes its offsets",
    applies: ({ group, isOpenEnded }) => group !== undefined && isOpenEnded,
    add: editOffsets,
  },
};
