/** Rules for single settings. An audit applies them to a system, and `explain --why` to a scenario. */

import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../model/clients/config.ts";
import type { TOPIC_KEYS } from "../model/kafka/config.ts";
import { TIMEOUTS } from "../scenario/cluster/timeouts.ts";
import {
  COPIES,
  type Config,
  MIN_ISR,
  OFFSETS_FACTOR,
  type Settings,
  type SettingValue,
  TRANSACTIONS_FACTOR,
  TRANSACTIONS_MIN_ISR,
  UNCLEAN,
} from "./settings.ts";

const FEW_RETRIES = 100;
const SHORT_TIMEOUT_MS = 10_000;
export const IN_FLIGHT = "max.in.flight.requests.per.connection";
const DELIVERY_TIMEOUT = "delivery.timeout.ms";

export interface TopicRule {
  readonly key: keyof typeof TOPIC_KEYS;
  readonly value: SettingValue;
  /** The cost that a trial may not show. */
  readonly risk: string;
  isWrong(current: unknown, replicationFactor: number): boolean;
}

export const TOPIC_RULES = {
  twoInSync: {
    key: MIN_ISR,
    value: 2,
    risk: "a partition with only one replica in sync rejects writes with acks=all",
    // One replica in sync risks a loss, and all of them leave none to spare.
    isWrong: (least, replicas) => Number(least) < 2 || Number(least) >= Math.max(3, replicas),
  },
  oneInSync: {
    key: MIN_ISR,
    value: 1,
    risk: "acknowledged records can be lost with a single broker",
    isWrong: (least) => Number(least) > 1,
  },
  cleanElections: {
    key: UNCLEAN,
    value: false,
    risk: "a partition stays offline until a replica that was in sync returns",
    isWrong: (isEnabled) => isEnabled === true,
  },
  flushEachWrite: {
    key: "flush.messages",
    value: 1,
    risk: "every write waits for the disk",
    isWrong: (messages) => messages !== 1,
  },
} satisfies Record<string, TopicRule>;

export interface ClientRule {
  readonly name: string;
  readonly owner: "producer" | "consumer";
  readonly risk?: string;
  /** Gets a client's settings with their defaults, and returns those to change. */
  settingsFor(config: Config): Settings;
}

export const CLIENT_RULES = {
  acksAll: {
    name: "acknowledgment by all replicas",
    owner: "producer",
    risk: "each send waits for the followers, which adds latency",
    settingsFor: ({ acks }) => (acks === "all" ? {} : { acks: "all" }),
  },
  retries: {
    name: "retries",
    owner: "producer",
    risk: "a send can take up to delivery.timeout.ms to fail",
    settingsFor: ({ retries }) =>
      Number(retries) < FEW_RETRIES ? { retries: PRODUCER_DEFAULTS.retries } : {},
  },
  idempotence: { name: "idempotence", owner: "producer", settingsFor: idempotence },
  deliveryTimeout: {
    name: "Kafka's delivery timeout",
    owner: "producer",
    risk: "a send can take that long to fail, and waiting records fill the buffer",
    settingsFor(config) {
      const usual = PRODUCER_DEFAULTS[DELIVERY_TIMEOUT];
      return Number(config[DELIVERY_TIMEOUT]) < usual ? { [DELIVERY_TIMEOUT]: usual } : {};
    },
  },
  producerTimeout: {
    name: "shorter request timeout",
    owner: "producer",
    risk: "requests to a broker that is only slow are sent again",
    settingsFor: (config) => shortened(config, "request.timeout.ms"),
  },
  consumerTimeout: {
    name: "shorter request timeout for the consumer",
    owner: "consumer",
    risk: "a library that also applies it to joining the group gives up on a rebalance that takes longer",
    settingsFor: usualRequestTimeout,
  },
  sessionTimeout: {
    name: "shorter session timeout",
    owner: "consumer",
    risk: "any pause that long starts a rebalance",
    settingsFor: shorterSession,
  },
} satisfies Record<string, ClientRule>;

/** Returns the settings that a rule changes for a client with this configuration. */
export function clientSettings(
  { owner, settingsFor }: Omit<ClientRule, "name">,
  config: Config,
  timeouts: keyof typeof TIMEOUTS,
): Settings {
  const defaults = owner === "producer" ? PRODUCER_DEFAULTS : CONSUMER_DEFAULTS;
  return settingsFor({ ...defaults, ...TIMEOUTS[timeouts][owner], ...config });
}

/** Returns the broker settings that give the internal topics enough replicas. */
export function internalReplication(config: Config): Settings {
  const isBelow = (key: string, least: number): boolean => Number(config[key] ?? least) < least;
  return {
    ...(isBelow(OFFSETS_FACTOR, COPIES) && { [OFFSETS_FACTOR]: COPIES }),
    ...(isBelow(TRANSACTIONS_FACTOR, COPIES) && {
      [TRANSACTIONS_FACTOR]: COPIES,
    }),
    ...(isBelow(TRANSACTIONS_MIN_ISR, 2) && { [TRANSACTIONS_MIN_ISR]: 2 }),
  };
}

/** Idempotence needs `acks=all` and retries. With those, Java's producer has it unless it is turned off. */
function idempotence(config: Config): Settings {
  if (config["acks"] !== "all" || config["retries"] === 0) return {};
  return {
    ...(config["enable.idempotence"] === false && { "enable.idempotence": true }),
    ...(Number(config[IN_FLIGHT]) > PRODUCER_DEFAULTS[IN_FLIGHT] && {
      [IN_FLIGHT]: PRODUCER_DEFAULTS[IN_FLIGHT],
    }),
  };
}

function shortened(config: Config, key: string): Settings {
  return Number(config[key]) >= 2 * SHORT_TIMEOUT_MS ? { [key]: SHORT_TIMEOUT_MS } : {};
}

/** Some libraries wait for minutes, and require a request to outlast the session. */
function usualRequestTimeout(config: Config): Settings {
  const key = "request.timeout.ms";
  const usual = Math.max(
    CONSUMER_DEFAULTS[key],
    Number(config["session.timeout.ms"]) + SHORT_TIMEOUT_MS,
  );
  return Number(config[key]) >= 2 * usual ? { [key]: usual } : {};
}

/** With the consumer protocol, the broker sets the timeout. A session must also last three heartbeats. */
function shorterSession(config: Config): Settings {
  const isFree =
    config["group.protocol"] === "classic" &&
    3 * Number(config["heartbeat.interval.ms"]) <= SHORT_TIMEOUT_MS;
  return isFree ? shortened(config, "session.timeout.ms") : {};
}
