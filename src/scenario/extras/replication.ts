/** Extras that concern replicas and those who fetch from them. */
import type { ConsumerConfig } from "../../model/clients/config.ts";
import {
  type BrokerConfig,
  RACK_AWARE_SELECTOR,
  THROTTLE_SIDES,
  THROTTLED_RATES,
  THROTTLED_REPLICAS,
} from "../../model/kafka/config.ts";
import type { Extras, Host } from "./extra.ts";

function readFromFollowers(trial: Host): void {
  const { cluster } = trial.scenario;
  // With two racks, a leader has to choose among followers.
  cluster.racks ??= ["a", "b", "c"].slice(0, trial.pick(2, 3));
  const { racks } = cluster;
  trial.setBrokers({ "replica.selector.class": RACK_AWARE_SELECTOR });
  trial.setClients("consumers", () => ({
    "client.rack": trial.pick(...racks),
    "metadata.max.age.ms": trial.pick(1_000, 5_000),
  }));
}

/** The rates are near that of the load, so a replica that falls behind has to wait. */
function throttle(trial: Host): void {
  const sides = trial.pick(["leader"] as const, ["follower"] as const, THROTTLE_SIDES);
  const rates = (): Partial<BrokerConfig> =>
    Object.fromEntries(sides.map((side) => [THROTTLED_RATES[side], trial.pick(300, 1_000, 5_000)]));
  const some = trial.sample(trial.brokerIds, 2).map((id) => `0:${id}`);
  for (const side of sides)
    trial.topic.config[THROTTLED_REPLICAS[side]] ??= trial.pick("*", "*", some.join());
  trial.setBrokers({
    ...rates(),
    "replication.quota.window.num": trial.pick(2, 3, 11),
    "replication.quota.window.size.seconds": trial.pick(1, 1, 2),
  });
  const broker = trial.pick("brokers", `b${trial.pick(...trial.brokerIds)}`);
  const change = trial.oneIn(2) ? { set: rates() } : { unset: Object.keys(rates()) };
  if (trial.oneIn(2)) trial.operate(trial.sometime(), { "configure-broker": broker, ...change });
}

export const REPLICATION: Extras = {
  "follower-reads": {
    oneIn: 3,
    isHarmless: true,
    description: "Racks, and consumers that fetch from the replica in theirs",
    applies: ({ hasReaders }) => hasReaders,
    add: readFromFollowers,
  },
  throttles: {
    oneIn: 6,
    isHarmless: true,
    description: "Replication throttles, which an operator may change or remove",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add: throttle,
  },
  capacity: {
    oneIn: 12,
    isHarmless: true,
    description: "Brokers with a limited network",
    applies: ({ isOpenEnded, scenario }) => isOpenEnded && scenario.capacity === undefined,
    add(trial) {
      const rate = (): number => trial.pick(100_000, 1_000_000);
      trial.scenario.capacity = { brokers: { in: rate(), out: rate() } };
    },
  },
  "replica-fetches": {
    oneIn: 4,
    isHarmless: true,
    description:
      "Other sizes, waits and numbers of threads and sessions for the followers' fetches",
    applies: () => true,
    add(trial) {
      trial.setBrokers(
        trial.some<BrokerConfig>({
          // Above the limit on a response, every fetch would wait, and followers would never catch up.
          "replica.fetch.min.bytes": [100, 200],
          "replica.fetch.wait.max.ms": [250, 400],
          "replica.fetch.response.max.bytes": [200, 500],
          "replica.fetch.backoff.ms": [50, 100],
          "num.replica.fetchers": [2, 3],
          "max.incremental.fetch.session.cache.slots": [0, 1, 2],
        }),
      );
    },
  },
  "consumer-fetches": {
    oneIn: 5,
    isHarmless: true,
    description: "Other sizes and waits for the consumers' fetches",
    applies: ({ hasReaders, isOpenEnded }) => hasReaders && isOpenEnded,
    add(trial) {
      trial.setClients("consumers", () =>
        trial.some<ConsumerConfig>({
          "fetch.min.bytes": [150, 300],
          "fetch.max.wait.ms": [250, 900],
          "fetch.max.bytes": [300, 1_000],
          "max.partition.fetch.bytes": [300, 500],
          "max.poll.records": [3, 20],
        }),
      );
    },
  },
  "unclean-elections": {
    oneIn: 10,
    description: "Unclean leader elections, as a topic's setting or as the brokers' default",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      trial.setTopic({ "unclean.leader.election.enable": true }, trial.oneIn(2));
      if (trial.isKRaft) trial.setBrokers({ "unclean.leader.election.interval.ms": 700 });
    },
  },
  "leader-moves": {
    oneIn: 6,
    isHarmless: true,
    description: "Other rules for preferred elections and controlled shutdowns",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      trial.setBrokers({
        "leader.imbalance.check.interval.seconds": 1,
        ...trial.sometimes(4, { "controlled.shutdown.enable": false }),
        ...trial.sometimes(4, { "auto.leader.rebalance.enable": false }),
      });
      if (trial.isKRaft) return;
      trial.setBrokers({
        "leader.imbalance.per.broker.percentage": trial.pick(0, 50, 100),
        "controlled.shutdown.max.retries": trial.pick(1, 5),
      });
    },
  },
  "older-protocols": {
    oneIn: 6,
    isHarmless: true,
    description:
      "With ZooKeeper, leaders that write the ISR themselves, followers that truncate before they fetch, or no fetch sessions",
    applies: ({ isKRaft, isOpenEnded }) => !isKRaft && isOpenEnded,
    add(trial) {
      trial.setBrokers(
        trial.some<BrokerConfig>({
          "feature.alterPartition": [false],
          "feature.truncationOnFetch": [false],
          "feature.fetchSessions": [false],
        }),
      );
    },
  },
  "high-watermark-truncation": {
    oneIn: 25,
    description: "Followers that truncate to their high watermark, as before Kafka 0.11",
    applies: ({ isKRaft, mayReshape }) => !isKRaft && mayReshape,
    add(trial) {
      trial.setBrokers({ "feature.truncation": "hw", "feature.truncationOnFetch": false });
    },
  },
  "eligible-leaders": {
    oneIn: 5,
    isHarmless: true,
    description: "Eligible leader replicas in a release that lacks them by default, or the reverse",
    applies: ({ isKRaft, isOpenEnded, config }) =>
      isKRaft && isOpenEnded && config["feature.hwGatedByMinIsr"],
    add(trial) {
      const key = "eligible.leader.replicas.enable";
      trial.setBrokers({ [key]: !trial.config[key] });
    },
  },
  "proposed-fixes": {
    oneIn: 20,
    isHarmless: true,
    description: "The model's fixes for known bugs, which no release has",
    applies: () => true,
    add(trial) {
      trial.setBrokers(
        trial.some<BrokerConfig>({
          "feature.missedElectionsCount": [true],
          "feature.knownStateIsNoNews": [true],
          "feature.onlyReplicasAreEligible": [true],
        }),
      );
    },
  },
};
