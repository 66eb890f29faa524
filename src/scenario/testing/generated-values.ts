/** Finds the settings that a sample of scenarios never varies. */
import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import {
  BROKER_DEFAULTS,
  THROTTLED_REPLICAS,
  TOPIC_KEYS,
  topicDefaults,
} from "../../model/kafka/config.ts";
import { ZOOKEEPER_DEFAULTS } from "../../model/zookeeper/config.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import { brokerConfigs } from "../facts.ts";
import type { Scenario } from "../scenario.ts";

const KEYS = {
  broker: Object.keys(BROKER_DEFAULTS),
  topic: [...Object.keys(TOPIC_KEYS), ...Object.values(THROTTLED_REPLICAS)],
  producer: Object.keys(PRODUCER_DEFAULTS),
  consumer: Object.keys(CONSUMER_DEFAULTS),
  zookeeper: Object.keys(ZOOKEEPER_DEFAULTS),
};

/** Every setting that the model implements, with its owner, as in `topic retention.ms`. */
export const SETTINGS: readonly string[] = Object.entries(KEYS).flatMap(([owner, keys]) =>
  keys.map((key) => `${owner} ${key}`),
);

/** A topic's setting counts only if the topic has it itself. */
function configsOf(scenario: Scenario): { readonly [Owner in keyof typeof KEYS]: object[] } {
  const { cluster, topics, producers, consumers, transfers } = scenario;
  const preset = TIMEOUTS[scenario.timeouts];
  const ensemble = { ...ZOOKEEPER_DEFAULTS, ...preset.zookeeper, ...cluster.zookeeperConfig };
  return {
    broker: brokerConfigs(scenario),
    topic: topics.map(({ config }) => ({ ...topicDefaults(BROKER_DEFAULTS), ...config })),
    producer: [...producers, ...(transfers ? [transfers] : [])].map(({ config }) => ({
      ...PRODUCER_DEFAULTS,
      ...preset.producer,
      ...config,
    })),
    consumer: consumers
      .filter(({ count }) => count > 0)
      .map(({ config }) => ({ ...CONSUMER_DEFAULTS, ...preset.consumer, ...config })),
    zookeeper: cluster.zookeeper > 0 ? [ensemble] : [],
  };
}

/** Returns those of `SETTINGS` that have the same value in all scenarios. */
export function constantSettings(scenarios: readonly Scenario[]): string[] {
  const values = new Map(SETTINGS.map((name) => [name, new Set<unknown>()]));
  for (const scenario of scenarios) {
    for (const [owner, configs] of Object.entries(configsOf(scenario))) {
      for (const [key, value] of configs.flatMap(Object.entries))
        values.get(`${owner} ${key}`)?.add(value);
    }
  }
  return SETTINGS.filter((name) => (values.get(name)?.size ?? 0) < 2);
}
