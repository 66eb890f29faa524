/** Extras that change the shape of a dense trial, which otherwise has three brokers and one small topic. */
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { Extras, Host } from "./extra.ts";

const isOfBrokers = ({ mayReshape, scenario }: Host): boolean =>
  mayReshape && scenario.nemesis?.dense !== "quorum";

export const SHAPES: Extras = {
  "long-trial": {
    oneIn: 12,
    description:
      "Kafka's own timeouts, a light load and more than two minutes, after which idle fetch sessions and old metadata are removed",
    applies: ({ mayReshape, scenario }) => mayReshape && scenario.nemesis?.dense === "partition",
    add(trial) {
      const { scenario } = trial;
      Object.assign(scenario, { timeouts: "default", duration: "150s", converge: "6m" });
      const { "replica.lag.time.max.ms": lag } = TIMEOUTS.medium.broker;
      scenario.cluster.config["replica.lag.time.max.ms"] = lag;
      for (const producer of scenario.producers) producer.rate = 0.5;
      trial.setBrokers({
        "max.incremental.fetch.session.cache.slots": trial.pick(1, 2),
        "metadata.max.retention.bytes": 1,
        "metadata.log.max.snapshot.interval.ms": 20_000,
        "replica.fetch.wait.max.ms": 2_000,
      });
      trial.setClients("consumers", () => ({ "fetch.max.wait.ms": 2_000 }));
    },
  },
  "other-replication": {
    oneIn: 4,
    description: "Two to four replicas with any `min.insync.replicas`, and a spare broker",
    applies: isOfBrokers,
    add(trial) {
      const replicas = trial.pick(2, 3, 3, 4);
      trial.scenario.cluster.brokers = trial.pick(Math.max(3, replicas), 4);
      trial.topic.replicationFactor = replicas;
      trial.topic.config["min.insync.replicas"] = trial.between(1, Math.min(3, replicas));
    },
  },
  "broker-zero": {
    oneIn: 6,
    description: "Broker IDs that start at 0",
    applies: ({ mayReshape }) => mayReshape,
    add({ scenario }) {
      scenario.cluster.firstBroker = 0;
    },
  },
  "combined-roles": {
    oneIn: 6,
    description: "KRaft's controllers in the processes of the brokers",
    applies: ({ mayReshape, scenario }) =>
      mayReshape && scenario.cluster.controllers === 3 && scenario.cluster.firstBroker !== 0,
    add({ scenario }) {
      scenario.cluster.combined = true;
    },
  },
  "weak-producer": {
    oneIn: 4,
    description: "A further producer with `acks=1`, whose records make logs diverge",
    applies: ({ mayReshape, scenario }) => mayReshape && scenario.nemesis?.dense === "partition",
    add({ scenario: { producers } }) {
      for (const first of producers.slice(0, 1))
        producers.push({ ...first, rate: first.rate / 2, config: { ...first.config, acks: "1" } });
    },
  },
};
