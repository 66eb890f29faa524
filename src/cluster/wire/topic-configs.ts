/**
 * Topic configs as each release presents them to clients. The model itself accepts those of 3.9 on
 * any release, so that scenarios can use small segments.
 */
import { BROKER_DEFAULTS, NO_LIMIT, TOPIC_KEYS } from "../../model/kafka/config.ts";
import {
  REMOVED_IN_4,
  UNFOLLOWED_DEFAULTS,
  UNFOLLOWED_SYNONYMS,
  wrongSince4,
} from "../../model/kafka/topic-settings.ts";
import {
  DEFAULT_CONFIG,
  DYNAMIC_TOPIC_CONFIG,
  STATIC_BROKER_CONFIG,
} from "../../protocol/constants.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import { isKafka4, type Surroundings } from "./bridge.ts";

type Given = readonly { readonly name: string; readonly value: string | null }[];

/** Kafka's value for "no limit". */
const LONGEST = "9223372036854775807";

export const withKafkaNoLimit = <V extends { readonly value: string }>(one: V): V =>
  one.value === `${NO_LIMIT}` ? { ...one, value: LONGEST } : one;

/** Returns the error if the cluster's release rejects a config that the model would accept. */
export function releaseRefusal(configs: Given, cluster: Surroundings) {
  if (!isKafka4(cluster)) return null;
  const [errorMessage] = configs.flatMap(({ name, value }) => wrongSince4(name, value ?? "") ?? []);
  return errorMessage === undefined ? null : { errorCode: ErrorCode.INVALID_CONFIG, errorMessage };
}

/** The defaults of the topic configs that the model ignores. */
export function unmodeledSettings(cluster: Surroundings) {
  return Object.entries(UNFOLLOWED_DEFAULTS)
    .filter(([name]) => !isKafka4(cluster) || !REMOVED_IN_4.includes(name))
    .map(([name, value]) => {
      const ofBroker = UNFOLLOWED_SYNONYMS[name];
      const source = DEFAULT_CONFIG;
      const synonyms = ofBroker === undefined ? [] : [{ name: ofBroker, value, source }];
      return { name, value, configSource: source, synonyms };
    });
}

/** All configs of a new topic, based on the brokers' static configuration. */
export function newTopicSettings(own: Given, cluster: Surroundings) {
  const modeled = Object.entries(TOPIC_KEYS).map(([name, key]) => {
    const value = cluster.config[key];
    const configSource = value === BROKER_DEFAULTS[key] ? DEFAULT_CONFIG : STATIC_BROKER_CONFIG;
    return withKafkaNoLimit({ name, value: String(value), configSource });
  });
  return [...modeled, ...unmodeledSettings(cluster)]
    .map((setting) => {
      const given = own.find(({ name }) => name === setting.name);
      return given === undefined ? setting : { ...given, configSource: DYNAMIC_TOPIC_CONFIG };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
