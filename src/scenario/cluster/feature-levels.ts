/** Translates between Kafka's feature levels and the settings that stand for them in a scenario. */
import { BROKER_DEFAULTS, type BrokerConfig } from "../../model/kafka/config.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { type ChosenKafka, DEFAULT_KAFKA, isBefore } from "./kafka-release.ts";

/** The feature behind each setting. */
export const FEATURES = {
  "transaction.version": "transaction.version",
  "group.version": "group.version",
  "eligible.leader.replicas.enable": "eligible.leader.replicas.version",
} as const;

export const LEVEL_SETTINGS = Object.keys(FEATURES) as readonly (keyof typeof FEATURES)[];

/** The `metadata.version` with which each release formats a cluster. */
const METADATA_VERSIONS: { readonly [release: string]: number } = {
  "4.0": 25,
  "4.1": 27,
  "4.2": 29,
  "4.3": 30,
};
/** An older cluster has reached KRaft through 3.9. */
const METADATA_VERSION_OF_3_9 = 21;

export function settingsOfLevels(levels: ReadonlyMap<string, number>): Partial<BrokerConfig> {
  const entries = LEVEL_SETTINGS.map((key) => {
    const level = levels.get(FEATURES[key]) ?? 0;
    return [key, typeof BROKER_DEFAULTS[key] === "boolean" ? level > 0 : level];
  });
  return Object.fromEntries(entries);
}

/**
 * Adds the levels that `kafka.from` and the user's settings ask for to `cluster.features`. Real Kafka reads
 * only that field, so a failure file without it repeats as it was recorded.
 */
export function withFeatureLevels(
  scenario: ParsedScenario,
  kafka: ChosenKafka | null,
  isWritten: (key: string) => boolean,
): ParsedScenario {
  const { cluster } = scenario;
  const { release = DEFAULT_KAFKA, from = null } = kafka ?? {};
  if (isBefore(release, "4.0")) return scenario;
  const levels: { [feature: string]: number } = {};
  const isUpgraded = from !== null && isBefore(from, release.name);
  if (isUpgraded) {
    const minor = from.name.split(".", 2).join(".");
    levels["metadata.version"] = METADATA_VERSIONS[minor] ?? METADATA_VERSION_OF_3_9;
    if (isBefore(from, "4.2")) Object.assign(levels, { "share.version": 0, "streams.version": 0 });
  }
  for (const key of LEVEL_SETTINGS) {
    const wanted = cluster.config[key] ?? BROKER_DEFAULTS[key];
    const isDefault = wanted === (release.levels[key] ?? BROKER_DEFAULTS[key]);
    if (!isDefault && (isUpgraded || isWritten(key))) levels[FEATURES[key]] = Number(wanted);
  }
  if (Object.keys(levels).length === 0) return scenario;
  return { ...scenario, cluster: { ...cluster, features: { ...levels, ...cluster.features } } };
}
