/** Extras with other waits and limits than those of a preset of timeouts. */
import type { ConsumerConfig } from "../../model/clients/config.ts";
import type { BrokerConfig, BrokerConfigKey } from "../../model/kafka/config.ts";
import { metadataFetchWaitMs } from "../../model/kafka/quorum/fetch-wait.ts";
import type { ZooKeeperConfig } from "../../model/zookeeper/config.ts";
import type { Choices, Extras, Host } from "./extra.ts";

/** Producers have these settings too. */
const CONNECTIONS: Choices<ConsumerConfig> = {
  "retry.backoff.ms": [30, 250],
  "retry.backoff.max.ms": [250, 600],
  "reconnect.backoff.ms": [20, 200],
  "reconnect.backoff.max.ms": [200, 600],
  "metadata.max.age.ms": [1_500, 4_000],
  "metadata.recovery.strategy": ["rebootstrap"],
  "metadata.recovery.rebootstrap.trigger.ms": [1_000, 3_000],
};

/** Halves or doubles some of the settings, which the presets keep in proportion. */
function skew(trial: Host, keys: readonly BrokerConfigKey[]): void {
  const { config } = trial;
  const choices = keys.map((key) => [key, [Number(config[key]) / 2, Number(config[key]) * 2]]);
  trial.setBrokers(trial.some<BrokerConfig>(Object.fromEntries(choices)));
}

export const TIMING: Extras = {
  "uneven-timeouts": {
    oneIn: 5,
    isHarmless: true,
    description:
      "Timeouts of replication, of control requests and of KRaft's quorum that are out of proportion",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      skew(trial, [
        "replica.lag.time.max.ms",
        "replica.socket.timeout.ms",
        "controller.socket.timeout.ms",
        "request.timeout.ms",
      ]);
      if (!trial.isKRaft) return skew(trial, ["controlled.shutdown.retry.backoff.ms"]);
      skew(trial, [
        "controller.quorum.election.timeout.ms",
        "controller.quorum.election.backoff.max.ms",
        "controller.quorum.fetch.timeout.ms",
        "controller.quorum.request.timeout.ms",
      ]);
      // A quorum whose idle fetches all expire may never boot.
      const { config } = trial;
      const wait = metadataFetchWaitMs(config);
      if (config["controller.quorum.request.timeout.ms"] <= wait)
        trial.setBrokers({ "controller.quorum.request.timeout.ms": Math.ceil(wait * 1.5) });
    },
  },
  "quorum-timing": {
    oneIn: 3,
    isHarmless: true,
    description: "Other waits in KRaft's quorum, snapshots by time, and fetches of one batch",
    applies: ({ isKRaft, isOpenEnded }) => isKRaft && isOpenEnded,
    add(trial) {
      trial.setBrokers(
        trial.some<BrokerConfig>({
          "controller.quorum.append.linger.ms": [0, 5, 50],
          "controller.quorum.retry.backoff.ms": [10, 60],
          "metadata.log.max.snapshot.interval.ms": [Math.ceil(trial.millis / 8)],
          "metadata.max.idle.interval.ms": [0, 1_000],
          "initial.broker.registration.timeout.ms": [3 * trial.config["broker.session.timeout.ms"]],
          "feature.fetchesOneMetadataBatch": [true, false],
        }),
      );
    },
  },
  "zookeeper-timing": {
    oneIn: 3,
    isHarmless: true,
    description: "Other limits on ZooKeeper's elections, synchronization, sessions and requests",
    applies: ({ isKRaft, isOpenEnded }) => !isKRaft && isOpenEnded,
    add(trial) {
      trial.setBrokers(
        trial.some<BrokerConfig>({
          "zookeeper.max.in.flight.requests": [1, 2],
          "zookeeper.connection.timeout.ms": [3_000, 30_000],
        }),
      );
      trial.setZooKeeper({
        ...trial.some<ZooKeeperConfig>({
          initLimit: [5, 15],
          syncLimit: [3, 8],
          electionFinalizeWaitMs: [20, 400],
          electionNotificationTimeoutMs: [100, 400],
          electionNotificationTimeoutMaxMs: [800, 3_000],
          electionConnectTimeoutMs: [500, 2_000],
        }),
        // Both are near the brokers' session timeout, which ZooKeeper then changes.
        ...trial.pick<Partial<ZooKeeperConfig>>(
          { minSessionTimeoutTicks: 10 },
          { maxSessionTimeoutTicks: 7 },
          {},
        ),
      });
    },
  },
  "client-timing": {
    oneIn: 5,
    isHarmless: true,
    description:
      "Other backoffs in the clients, which also refresh their metadata and bootstrap again sooner",
    applies: ({ isOpenEnded }) => isOpenEnded,
    add(trial) {
      trial.setClients("producers", () => trial.some(CONNECTIONS));
      trial.setClients("consumers", () => trial.some(CONNECTIONS));
      trial.setTransfers(trial.some(CONNECTIONS));
    },
  },
};
