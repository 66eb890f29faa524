/** Migrates a stored scenario that lacks settings which its Kafka release now has. */
import { reliesOnInFlightFallback } from "../../model/clients/producer/producer-config.ts";
import { releaseOfScenario } from "../../scenario/cluster/kafka-release.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { javaDefaults } from "../../scenario/validation/setting-conflicts.ts";

const ADDED_FEATURES: readonly string[] = [
  "feature.epochsSyncLater",
  "feature.fetchBeyondEndReturns",
  "feature.flushesIdleLogs",
  "feature.quotaKeepsOverlap",
  "feature.roundRobinSkipsNone",
  "feature.snapshotSyncsLater",
  "feature.sticksByBytes",
  "feature.syncsIndexFiles",
  "num.recovery.threads.per.data.dir",
];
const REJECTS = "feature.rejectsManyInFlight";

export function withReleaseFeatures(scenario: Scenario): Scenario {
  const { cluster, clients } = scenario;
  const release = releaseOfScenario(scenario);
  const defaults = clients === undefined ? release.producer : javaDefaults(clients);
  const producers = scenario.producers.map((producer) => {
    const { config } = producer;
    // This producer ran without idempotence, and would now be rejected.
    const isRejected =
      REJECTS in defaults && !(REJECTS in config) && reliesOnInFlightFallback(config);
    const added = clients === undefined && addedIn(defaults);
    return {
      ...producer,
      config: { ...added, ...config, ...(isRejected && { "enable.idempotence": false }) },
    };
  });
  return {
    ...scenario,
    cluster: { ...cluster, config: { ...addedIn(release.broker), ...cluster.config } },
    producers,
  };
}

function addedIn(defaults: object): object {
  return Object.fromEntries(
    Object.entries(defaults).filter(([key]) => ADDED_FEATURES.includes(key)),
  );
}
