/** The followers of a new topic can take a second to start fetching. That is no part of the load's latency. */
import type { Cluster } from "../cluster/cluster.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { MILLISECOND, type Micros } from "../sim/index.ts";

/** Call this before the boot. The result says how long after it a follower may still not be fetching. */
export function watchFirstFetches(cluster: Cluster, scenario: Scenario): () => Micros {
  if (cluster.brokers.length < 2) return () => 0;
  // A real leader syncs a new topic's files, so it is always later than its followers.
  let hasRejected = cluster.real !== undefined;
  cluster.world.observers.onStep("FollowerRejected", () => {
    hasRejected = true;
  });
  const backoff = cluster.config["replica.fetch.backoff.ms"] * MILLISECOND;
  // A partition joins a fetcher only when the fetch for its other partitions has returned.
  const wait = cluster.config["replica.fetch.wait.max.ms"] * MILLISECOND;
  return () => {
    if (hasRejected) return backoff + wait;
    return scenario.topics.length > 1 ? wait : 0;
  };
}
