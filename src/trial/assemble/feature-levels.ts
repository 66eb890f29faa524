/** Warns of the release, feature levels and settings that a trial's backend does not get. */

import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import { FEATURES, LEVEL_SETTINGS } from "../../scenario/cluster/feature-levels.ts";
import { findRelease, releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import { propertyNames } from "../../scenario/real/real-settings.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";

/** Names the release that the model runs in place of one that it lacks. */
export function imitatedRelease({ scenario }: ResolvedScenario): string[] {
  const { name, imitates } = releaseOfScenario(scenario);
  if (imitates === undefined) return [];
  return [
    `the model does not have Kafka ${name}, and imitates ${imitates}. Add --real to run ${name} itself`,
  ];
}

/** `real` is a release or a folder of jars, and undefined for the model. */
export function unusedFeatureLevels(
  { scenario, drawn, isShipped }: ResolvedScenario,
  real: string | undefined,
): string[] {
  const { features = {} } = scenario.cluster;
  if (real === undefined) {
    const isSimulated = (name: string): boolean =>
      LEVEL_SETTINGS.some(
        (key) =>
          FEATURES[key] === name && Number(scenario.cluster.config[key] ?? 0) === features[name],
      );
    const names = [
      ...propertyNames(scenario.cluster),
      ...new Set(scenario.topics.flatMap(({ properties = {} }) => Object.keys(properties))),
      ...Object.keys(features).filter((name) => !isSimulated(name)),
    ];
    return names.length === 0 ? [] : [`applied only with --real: ${names.join(", ")}`];
  }
  const release = findRelease(real) ?? findRelease(String(scenario.kafka));
  const actual = { ...BROKER_DEFAULTS, ...release?.levels };
  return LEVEL_SETTINGS.flatMap((key) => {
    const wanted = scenario.cluster.config[key] ?? actual[key];
    const isOurChoice = isShipped && drawn.some(({ path }) => path === `cluster.config.${key}`);
    if (wanted === actual[key] || isOurChoice || FEATURES[key] in features) return [];
    const effect =
      key === "transaction.version" && actual[key] > 0
        ? "only selects the protocol of the built-in producers"
        : "is not used";
    return `${key}=${wanted} ${effect}: real Kafka keeps its release's default, ${actual[key]}`;
  });
}
