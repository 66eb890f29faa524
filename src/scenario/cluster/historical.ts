/** Recognizes scenarios whose `feature.*` settings bring back the behavior of an older Kafka. */
import type { BrokerConfig } from "../../model/kafka/config.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import { findRelease } from "./kafka-release.ts";

/** Each former value, with the release that replaced it. Oldest first. */
const FORMER_BEHAVIORS = [
  { key: "feature.truncation", value: "hw", until: "0.11" },
  { key: "feature.alterPartition", value: false, until: "2.7" },
  { key: "feature.hwGatedByMinIsr", value: false, until: "3.7" },
] as const satisfies readonly { key: keyof BrokerConfig; value: unknown; until: string }[];

/**
 * For example `Kafka before 0.11 (feature.truncation=hw)`. Null if the brokers behave like the release that
 * the scenario names.
 */
export function historicalRelease({ kafka, cluster }: Scenario): string | null {
  const release = findRelease((typeof kafka === "string" ? kafka : kafka?.version) ?? "");
  const configs = [cluster.config, ...Object.values(cluster.brokerConfig)];
  // Without ZooKeeper, a leader cannot write its own ISR.
  const possible = FORMER_BEHAVIORS.filter(
    ({ key }) => key !== "feature.alterPartition" || cluster.controllers === undefined,
  );
  const former = possible.find(
    ({ key, value }) =>
      release?.broker[key] !== value && configs.some((config) => config[key] === value),
  );
  if (former === undefined) return null;
  return `Kafka before ${former.until} (${former.key}=${former.value})`;
}
