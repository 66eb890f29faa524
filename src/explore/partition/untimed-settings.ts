/** The settings under which the full model follows any path, because no timer gets in its way. */

import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { SEARCHED } from "./configurations.ts";
import { isSearchedSetting, type Question } from "./question.ts";
import type { Claim } from "./rules/claim.ts";
import type { OtherSettings } from "./step-trial.ts";

const HOUR_MS = 3_600_000;
const SESSION_MS = 6_000;

/** No timer fires unless a step waits for it. All other steps take less than one period of the lag check. */
const BROKER_TIMERS: Partial<BrokerConfig> = {
  "replica.lag.time.max.ms": 240_000,
  "replica.fetch.backoff.ms": 20,
  "replica.socket.timeout.ms": HOUR_MS,
  "replica.high.watermark.checkpoint.interval.ms": HOUR_MS,
  "request.timeout.ms": HOUR_MS,
  "controller.socket.timeout.ms": HOUR_MS,
  "controlled.shutdown.retry.backoff.ms": 10,
  "auto.leader.rebalance.enable": false,
};
const ZOOKEEPER_TIMERS: Partial<BrokerConfig> = { "zookeeper.session.timeout.ms": SESSION_MS };
const KRAFT_TIMERS: Partial<BrokerConfig> = {
  "broker.session.timeout.ms": SESSION_MS,
  "metadata.max.idle.interval.ms": HOUR_MS,
  "controller.quorum.request.timeout.ms": HOUR_MS,
};
/**
 * Long fetches of metadata save events. Before Kafka 4.1, they would also delay a restarted broker's
 * roles.
 */
const IDLE_METADATA: Partial<BrokerConfig> = { "controller.quorum.fetch.timeout.ms": HOUR_MS };
const PRODUCER_TIMERS = {
  "request.timeout.ms": HOUR_MS,
  "delivery.timeout.ms": 2 * HOUR_MS,
  "metadata.max.age.ms": HOUR_MS,
  "retry.backoff.ms": 10,
  "retry.backoff.max.ms": 10,
  "reconnect.backoff.max.ms": 200,
};

/** With timeouts, every other step is far shorter than a request's timeout, and that than a batch's. */
const WITH_TIMEOUTS = {
  broker: {
    ...TIMEOUTS.medium.broker,
    "zookeeper.session.timeout.ms": SESSION_MS,
    "replica.lag.time.max.ms": 8_000,
    "replica.fetch.backoff.ms": 20,
    "replica.fetch.wait.max.ms": 1_000,
    "replica.high.watermark.checkpoint.interval.ms": 2_000,
    "metadata.max.idle.interval.ms": HOUR_MS,
    "auto.leader.rebalance.enable": false,
  },
  producer: {
    "request.timeout.ms": 20_000,
    "delivery.timeout.ms": 200_000,
    "metadata.max.idle.ms": HOUR_MS,
    // A producer that reaches no broker for a moment would otherwise forget a stale leader.
    "metadata.recovery.strategy": "none",
  },
};

/** The user's values for the searched settings and the voters, and the defaults of all timers. */
export function withDefaultTimers({ scenario, claim }: Question): OtherSettings {
  const own = Object.entries(scenario.cluster.config).filter(
    ([key]) => isSearchedSetting(key) || key === "kraft.version",
  );
  return {
    timeouts: "default",
    broker: Object.fromEntries(own),
    zookeeper: {},
    topic: Object.fromEntries(SEARCHED.topic.map((key) => [key, claim.topicConfig[key]])),
    producer: Object.fromEntries(SEARCHED.producer.map((key) => [key, claim.producer[key]])),
  };
}

export function untimedSettings(question: Question): OtherSettings {
  const { claim } = question;
  const { broker, topic, producer } = withDefaultTimers(question);
  return {
    broker: { ...broker, ...(claim.hasTimeouts ? WITH_TIMEOUTS.broker : brokerTimers(claim)) },
    zookeeper: claim.isKRaft ? {} : { tickTime: 1_000 },
    topic,
    producer: {
      ...producer,
      ...PRODUCER_TIMERS,
      retries: claim.producer.retries === 0 ? 0 : PRODUCER_DEFAULTS.retries,
      ...(claim.hasTimeouts && { ...WITH_TIMEOUTS.producer, retries: claim.producer.retries }),
    },
  };
}

function brokerTimers({ isKRaft, broker }: Claim): Partial<BrokerConfig> {
  return {
    ...BROKER_TIMERS,
    ...(isKRaft ? KRAFT_TIMERS : ZOOKEEPER_TIMERS),
    ...(broker["feature.tellsCommitted"] && IDLE_METADATA),
    "replica.fetch.wait.max.ms": Math.min(broker["replica.fetch.wait.max.ms"], 20),
  };
}
