/** Describes the feature levels and settings that a trial's backend does not get. */

import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import { FEATURES, LEVEL_SETTINGS } from "../../scenario/cluster/feature-levels.ts";
import { findRelease } from "../../scenario/cluster/kafka-release.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { bearingOf } from "../../scenario/settings/names/bearing.ts";
import { harmless, type SettingNote, warningNote } from "../../scenario/settings/read-settings.ts";

/** `real` is a release or a folder of jars, and undefined for the model. */
export function unusedFeatureLevels(
  { scenario, drawn, isShipped }: ResolvedScenario,
  real: string | undefined,
): SettingNote[] {
  const { features = {} } = scenario.cluster;
  if (real === undefined) {
    const isSimulated = (name: string): boolean =>
      LEVEL_SETTINGS.some(
        (key) =>
          FEATURES[key] === name && Number(scenario.cluster.config[key] ?? 0) === features[name],
      );
    const { properties, brokerProperties = {} } = scenario.cluster;
    const sections = [
      properties,
      ...Object.values(brokerProperties),
      ...scenario.topics.map((topic) => topic.properties),
    ];
    return [
      ...sections.flatMap((section = {}) => Object.entries(section)),
      ...Object.entries(features).filter(([name]) => !isSimulated(name)),
    ].map(([name, value]) =>
      warningNote(name, `${name} is applied only with --real`, {
        bearsOn: bearingOf(name, value),
        remedy: "Add --real",
      }),
    );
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
    const text = `${key}=${wanted} ${effect}: real Kafka keeps its release's default, ${actual[key]}`;
    return warningNote(key, text, isShipped ? harmless("outside") : { remedy: `Remove ${key}` });
  });
}
