/** Warns of the feature levels that real Kafka does not get, because its disks have its release's defaults. */
import { BROKER_DEFAULTS } from "../../model/kafka/config.ts";
import { findRelease } from "../../scenario/kafka-release.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";

const LEVELS = ["transaction.version", "group.version", "eligible.leader.replicas.enable"] as const;

/** `real` is a release or a folder of jars, and undefined for the model. */
export function unusedFeatureLevels(
  { scenario, drawn, isShipped }: ResolvedScenario,
  real: string | undefined,
): string[] {
  if (real === undefined) return [];
  const release = findRelease(real) ?? findRelease(String(scenario.kafka));
  const actual = { ...BROKER_DEFAULTS, ...release?.levels };
  return LEVELS.flatMap((key) => {
    const wanted = scenario.cluster.config[key] ?? actual[key];
    const isOurChoice = isShipped && drawn.some(({ path }) => path === `cluster.config.${key}`);
    if (wanted === actual[key] || isOurChoice) return [];
    const effect =
      key === "transaction.version" && actual[key] > 0
        ? "only selects the protocol of the built-in producers"
        : "is not used";
    return `${key}=${wanted} ${effect}: real Kafka keeps its release's default, ${actual[key]}`;
  });
}
