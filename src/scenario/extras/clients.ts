/** Extras with other kinds of clients, and other ways to use them. */
import type { ProducerConfig } from "../../model/clients/config.ts";
import { STRATEGY_NAMES } from "../../model/clients/consumer/group/strategies.ts";
import { COMMIT_POLICIES } from "../../workloads/consume-in-group.ts";
import type { Extras, Host } from "./extra.ts";

function varyMembers(trial: Host): void {
  for (const entry of trial.scenario.consumers.filter(({ group }) => group !== undefined)) {
    entry.static = trial.oneIn(2);
    entry.commit = trial.pick(...COMMIT_POLICIES);
    entry.seeks = trial.oneIn(3);
    if (entry.config["group.protocol"] === "consumer") {
      entry.subscribe = trial.pick("names", "regex");
    } else entry.config["partition.assignment.strategy"] = trial.pick(...STRATEGY_NAMES);
  }
}

export const CLIENTS: Extras = {
  "producer-limits": {
    oneIn: 5,
    description: "Producers with few retries, small batches and buffers, or no idempotence",
    applies: ({ isOpenEnded, scenario }) => isOpenEnded && scenario.producers.length > 0,
    add(trial) {
      trial.setClients("producers", () => ({
        "batch.size": trial.pick(100, 300),
        ...trial.some<ProducerConfig>({
          retries: [1, 3],
          "max.in.flight.requests.per.connection": [1, 2],
          "buffer.memory": [1_000, 4_000],
          "max.request.size": [400],
        }),
        ...trial.sometimes(5, { "enable.idempotence": false }),
      }));
    },
  },
  "group-members": {
    oneIn: 2,
    description: "Members that may be static, with any assignor and any way to commit",
    applies: ({ mayReshape, group }) => mayReshape && group !== undefined,
    add: varyMembers,
  },
  "rereading-consumer": {
    oneIn: 5,
    description: "A consumer that keeps switching partitions, and may reset to the end of the log",
    applies: ({ mayReshape, hasReaders, group }) => mayReshape && hasReaders && group === undefined,
    add(trial) {
      for (const entry of trial.scenario.consumers) entry.reassignEvery = trial.span(700, 3_000);
      trial.setClients("consumers", () => trial.sometimes(2, { "auto.offset.reset": "latest" }));
    },
  },
  "at-least-once": {
    oneIn: 4,
    description: "Stream processing without transactions",
    applies: (trial) =>
      trial.isOpenEnded &&
      trial.scenario.streams !== undefined &&
      !trial.isWritten("streams", "config", "processing.guarantee"),
    add({ scenario }) {
      const { streams } = scenario;
      if (streams === undefined) return;
      const config = { "commit.interval.ms": 500, ...streams.config };
      scenario.streams = {
        ...streams,
        config: { ...config, "processing.guarantee": "at_least_once" },
      };
    },
  },
  "zookeeper-clients": {
    oneIn: 3,
    description: "Clients that write, read and watch znodes next to the brokers",
    applies: ({ mayReshape, isKRaft, scenario }) =>
      mayReshape && !isKRaft && scenario.nemesis?.dense === "quorum",
    add(trial) {
      // Only the higher rate fills a server's commit log.
      trial.scenario.zookeeperClients = { count: 2, rate: trial.pick(4, 4, 4, 40) };
      trial.setZooKeeper({ commitLogCount: trial.pick(500, 550) });
    },
  },
};
