/** The change to a newer release of Kafka. */

import { applyOverrides } from "../../analysis/replay/changed-scenario.ts";
import { withoutReleaseDefaults } from "../../analysis/shrink/settings.ts";
import { reliesOnInFlightFallback } from "../../model/clients/producer/producer-config.ts";
import { historicalRelease } from "../../scenario/cluster/historical.ts";
import {
  isBefore,
  type KafkaRelease,
  NEWEST_KAFKA,
  newestWith,
  releaseOfScenario,
} from "../../scenario/cluster/kafka-release.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { type ChangedScenario, listed, OWNERS, type ScenarioChange } from "./change.ts";

/** The newest release with the same control plane, and the newest of all for a cluster with ZooKeeper. */
export const UPGRADES: readonly ScenarioChange[] = [
  {
    risk: "an upgrade takes a rolling restart, and changes some defaults of brokers and clients",
    apply: (scenario) =>
      upgraded(scenario, newestWith(scenario.cluster.zookeeper > 0 ? "zookeeper" : "kraft")),
  },
  {
    risk: "the cluster must first migrate from ZooKeeper to KRaft",
    apply: (scenario) =>
      scenario.cluster.zookeeper > 0
        ? upgraded(scenario, NEWEST_KAFKA)
        : { scenario, settings: [] },
  },
];

function upgraded(before: Scenario, { name, producer }: KafkaRelease): ChangedScenario {
  const isOlder = isBefore(releaseOfScenario(before), name) || historicalRelease(before) !== null;
  if (!isOlder || before.cluster.brokers === 0) return { scenario: before, settings: [] };
  // A scenario imitates a release that the model lacks with these switches.
  const switches = Object.keys(withoutReleaseDefaults(before).cluster.config).filter((key) =>
    key.startsWith("feature."),
  );
  const started = producer["feature.rejectsManyInFlight"]
    ? withoutFallback(before)
    : { scenario: before, settings: [] };
  const plain = OWNERS.cluster.edit(started.scenario, (config) =>
    Object.fromEntries(Object.entries(config).filter(([key]) => !switches.includes(key))),
  );
  const defaults = Object.fromEntries(switches.map((key) => [key, "default"]));
  const settings = [...listed("cluster", { kafka: name, ...defaults }), ...started.settings];
  try {
    const { scenario } = applyOverrides(
      { scenario: plain, seed: "1" },
      [{ key: "kafka", value: name }],
      { file: before.name },
    );
    return { scenario, settings };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    return { scenario: before, settings, obstacle: error.message };
  }
}

/** Keeps idempotence off where too many requests in flight turned it off, because 4.0 rejects that. */
function withoutFallback(scenario: Scenario): ChangedScenario {
  const off = { "enable.idempotence": false };
  const only = scenario.producers.flatMap(({ config }, i) =>
    reliesOnInFlightFallback(config) ? [`producers[${i}]`] : [],
  );
  const isAll = only.length === scenario.producers.length;
  return {
    scenario: OWNERS.producer.edit(scenario, (config) =>
      reliesOnInFlightFallback(config) ? { ...config, ...off } : config,
    ),
    settings: only.length === 0 ? [] : listed("producer", off, isAll ? undefined : only),
  };
}
