/**
 * Determines which losses of data Kafka promises to survive in a scenario. Mixed plans destroy no other
 * data.
 */
import { zooKeeperConfig } from "../../model/zookeeper/config.ts";
import { scaleOf, TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { brokerConfigs, clusterFacts } from "../../scenario/facts.ts";
import { coordinatorsOf } from "../../scenario/random/dense.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SESSION } from "../../scenario/situations/pattern.ts";
import { shapeOf } from "../../scenario/situations/shape.ts";
import { MILLISECOND } from "../../sim/index.ts";

/**
 * - `quorum`: any servers of the quorum lose power. They sync before they acknowledge.
 * - `flushed`: any brokers lose power, and they flush every record.
 * - `alone`: one broker loses its disk, and has left the ISRs before anything else happens.
 * - `eligible`: one broker loses its disk at any time, and no other broker shuts down uncleanly (KIP-966).
 */
export type SurvivableLoss = "quorum" | "flushed" | "alone" | "eligible";

export function survivableLosses(scenario: Scenario): ReadonlySet<SurvivableLoss> {
  const { topics, features } = clusterFacts(scenario);
  const { isCombined, isKRaft, servers, config } = shapeOf(scenario, false);
  const session = isKRaft
    ? config["broker.session.timeout.ms"]
    : Math.max(config["zookeeper.session.timeout.ms"], shortestSession(scenario));
  const flushes =
    topics.every(({ flushMessages }) => flushMessages === 1) &&
    (coordinatorsOf(scenario).length === 0 ||
      brokerConfigs(scenario).every((own) => own["log.flush.interval.messages"] === 1));
  // The internal topics have settings of their own, and so may a cluster that an operator changes.
  const isReplicated =
    topics.length > 0 &&
    topics.every(({ replicationFactor }) => replicationFactor > 1) &&
    coordinatorsOf(scenario).length === 0 &&
    scenario.admin.length + scenario.faults.length === 0 &&
    scenario.nemesis === undefined &&
    !isCombined;
  const premises: { readonly [Loss in SurvivableLoss]: boolean } = {
    // A controller commits before it syncs if it is the only one.
    quorum: !isCombined && (servers > 1 || !isKRaft),
    flushed: flushes,
    // With a longer session timeout, the broker would still be in the ISRs when the other faults start.
    alone: isReplicated && session * MILLISECOND <= SESSION * scaleOf(scenario.timeouts),
    eligible:
      isReplicated &&
      features.kraft === true &&
      features.eligibleLeaderReplicas === true &&
      topics.every(({ minInsyncReplicas }) => minInsyncReplicas > 1),
  };
  return new Set((Object.keys(premises) as SurvivableLoss[]).filter((loss) => premises[loss]));
}

/** ZooKeeper raises a shorter timeout to this many milliseconds. */
function shortestSession({ timeouts, cluster }: Scenario): number {
  const config = zooKeeperConfig({ ...TIMEOUTS[timeouts].zookeeper, ...cluster.zookeeperConfig });
  return config.minSessionTimeoutTicks * config.tickTime;
}
