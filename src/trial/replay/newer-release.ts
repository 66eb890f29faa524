/** Chooses the release that shows whether Kafka has fixed a violation since. */
import { findRelease, newestWith } from "../../scenario/cluster/kafka-release.ts";
import { isOlder } from "../../util/versions.ts";
import type { TrialResult } from "../result.ts";

/** Returns undefined unless unmodified Kafka violated a check, on one release that is not the newest. */
export function newerReleaseFor({
  verdict,
  real = "",
  patch,
  scenario,
}: TrialResult): string | undefined {
  const isRelease = findRelease(real) !== undefined && patch === undefined;
  if (verdict !== "violated" || !isRelease) return undefined;
  const { cluster, rollout } = scenario;
  if (rollout !== undefined || cluster.brokers === 0) return undefined;
  const newest = newestWith(cluster.zookeeper > 0 ? "zookeeper" : "kraft").patch;
  return isOlder(real, newest) ? newest : undefined;
}
