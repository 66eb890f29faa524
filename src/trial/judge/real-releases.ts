/** Tells which releases of real ZooKeeper and Kafka a result is about. */
import { ZOOKEEPER_RELEASE } from "../../model/zookeeper/config.ts";
import { findRelease } from "../../scenario/cluster/kafka-release.ts";
import type { TrialResult } from "../result.ts";

type Ran = Pick<TrialResult, "real" | "patch" | "zookeeper" | "scenario">;

/**
 * Returns the release of a trial's unmodified ZooKeeper servers. For the one that comes with a release of Kafka,
 * it returns the newest that any of them has.
 */
export function realZooKeeperOf({ real, patch, zookeeper, scenario }: Ran): string | undefined {
  if (real === undefined || scenario.cluster.zookeeper === 0) return undefined;
  const isRelease = findRelease(real) !== undefined && patch === undefined;
  return zookeeper ?? (isRelease ? ZOOKEEPER_RELEASE : undefined);
}

/** Returns the release of a trial's unmodified brokers. In a rollout, it is the one on which they start. */
export function realKafkaReleaseOf({ real, patch, scenario }: Ran): string | undefined {
  if (real === undefined || patch !== undefined || scenario.cluster.brokers === 0) return undefined;
  return findRelease(real) === undefined ? undefined : real;
}
