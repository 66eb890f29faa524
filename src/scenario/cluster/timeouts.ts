/**
 * Timeout presets. `default` is Kafka 3.9 as shipped, and the others scale it down proportionally.
 *
 * Shorter timeouts find more bugs per CPU second, because elections and ISR changes happen sooner.
 * The defaults match production. A scenario's explicit settings take precedence.
 */

import type { ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import { brokerConfig } from "../../model/kafka/config.ts";
import type { ZooKeeperConfig } from "../../model/zookeeper/config.ts";

/** The timeout presets, from the shortest to the longest. */
export const TIMEOUT_NAMES = ["fast", "medium", "default"] as const;
/** A timeout preset. `default` has the timeouts that Kafka ships with. */
export type TimeoutName = (typeof TIMEOUT_NAMES)[number];

export interface Timeouts {
  readonly zookeeper: Partial<ZooKeeperConfig>;
  readonly broker: Partial<BrokerConfig>;
  readonly producer: Partial<ProducerConfig>;
  readonly consumer: Partial<ConsumerConfig>;
}

export const TIMEOUTS: { readonly [K in TimeoutName]: Timeouts } = {
  default: { zookeeper: {}, broker: {}, producer: {}, consumer: {} },
  medium: {
    zookeeper: { tickTime: 1_000 },
    broker: {
      "zookeeper.session.timeout.ms": 6_000,
      "broker.session.timeout.ms": 4_500,
      "broker.heartbeat.interval.ms": 1_000,
      "controller.quorum.election.timeout.ms": 500,
      "controller.quorum.election.backoff.max.ms": 500,
      "controller.quorum.fetch.timeout.ms": 1_000,
      "controller.quorum.request.timeout.ms": 1_000,
      "metadata.max.idle.interval.ms": 250,
      "replica.lag.time.max.ms": 10_000,
      "replica.socket.timeout.ms": 10_000,
      "controller.socket.timeout.ms": 10_000,
      "request.timeout.ms": 10_000,
      "replica.fetch.backoff.ms": 500,
      "group.min.session.timeout.ms": 2_000,
      "group.initial.rebalance.delay.ms": 1_000,
      "group.consumer.session.timeout.ms": 15_000,
      "group.consumer.min.session.timeout.ms": 2_000,
      "group.consumer.heartbeat.interval.ms": 1_000,
      "group.consumer.min.heartbeat.interval.ms": 200,
    },
    producer: { "request.timeout.ms": 10_000, "delivery.timeout.ms": 40_000 },
    consumer: {
      "request.timeout.ms": 10_000,
      "default.api.timeout.ms": 20_000,
      "session.timeout.ms": 15_000,
      "heartbeat.interval.ms": 1_000,
      "max.poll.interval.ms": 100_000,
      "auto.commit.interval.ms": 1_500,
    },
  },
  fast: {
    zookeeper: { tickTime: 200 },
    broker: {
      "zookeeper.session.timeout.ms": 1_500,
      "broker.session.timeout.ms": 1_500,
      "broker.heartbeat.interval.ms": 350,
      "controller.quorum.election.timeout.ms": 250,
      "controller.quorum.election.backoff.max.ms": 250,
      "controller.quorum.fetch.timeout.ms": 500,
      "controller.quorum.request.timeout.ms": 500,
      "metadata.max.idle.interval.ms": 200,
      "replica.lag.time.max.ms": 2_000,
      "replica.socket.timeout.ms": 3_000,
      "controller.socket.timeout.ms": 3_000,
      "request.timeout.ms": 3_000,
      "replica.fetch.backoff.ms": 200,
      "replica.high.watermark.checkpoint.interval.ms": 1_000,
      "controlled.shutdown.retry.backoff.ms": 500,
      "offsets.commit.timeout.ms": 500,
      "group.min.session.timeout.ms": 500,
      "group.initial.rebalance.delay.ms": 250,
      "group.consumer.session.timeout.ms": 4_000,
      "group.consumer.min.session.timeout.ms": 500,
      "group.consumer.heartbeat.interval.ms": 250,
      "group.consumer.min.heartbeat.interval.ms": 50,
    },
    producer: {
      "request.timeout.ms": 3_000,
      "delivery.timeout.ms": 12_000,
      "max.block.ms": 6_000,
      "socket.connection.setup.timeout.ms": 1_000,
      "socket.connection.setup.timeout.max.ms": 3_000,
    },
    consumer: {
      "request.timeout.ms": 3_000,
      "default.api.timeout.ms": 6_000,
      "socket.connection.setup.timeout.ms": 1_000,
      "socket.connection.setup.timeout.max.ms": 3_000,
      "session.timeout.ms": 4_000,
      "heartbeat.interval.ms": 250,
      "max.poll.interval.ms": 25_000,
      "auto.commit.interval.ms": 400,
    },
  },
};

/** A preset shortens all timeouts by similar factors. This is the factor of the slowest failover. */
export function scaleOf(timeouts: TimeoutName): number {
  const sessionOf = (name: TimeoutName): number =>
    brokerConfig(TIMEOUTS[name].broker)["zookeeper.session.timeout.ms"];
  return sessionOf(timeouts) / sessionOf("fast");
}
