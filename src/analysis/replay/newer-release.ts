/** Chooses the releases that show whether Kafka or ZooKeeper has fixed a violation since. */
import { ZNODE_CHECKS } from "../../checks/znodes/guarantees.ts";
import { findRelease, newestWith } from "../../scenario/cluster/kafka-release.ts";
import { realZooKeeperOf } from "../../trial/judge/real-releases.ts";
import type { TrialResult } from "../../trial/result.ts";
import { isOlder } from "../../util/versions.ts";

const NEWEST_ZOOKEEPER = "3.9.6";

type Ran = Pick<TrialResult, "verdict" | "real" | "patch" | "zookeeper" | "scenario">;

/** Returns undefined unless unmodified Kafka violated a check, on one release that is not the newest. */
export function newerReleaseFor({ verdict, real = "", patch, scenario }: Ran): string | undefined {
  const isRelease = findRelease(real) !== undefined && patch === undefined;
  if (verdict !== "violated" || !isRelease) return undefined;
  const { cluster, rollout } = scenario;
  if (rollout !== undefined || cluster.brokers === 0) return undefined;
  const newest = newestWith(cluster.zookeeper > 0 ? "zookeeper" : "kraft").patch;
  return isOlder(real, newest) ? newest : undefined;
}

/** Returns undefined unless an older ZooKeeper violated its own checks, or was chosen by the user. */
export function newerZooKeeperFor(
  result: Ran & Pick<TrialResult, "violations">,
): string | undefined {
  const { verdict, violations, zookeeper, scenario } = result;
  const used = realZooKeeperOf(result);
  if (verdict !== "violated" || used === undefined || scenario.rollout !== undefined)
    return undefined;
  const isSuspect = zookeeper !== undefined || violations.some(({ check }) => isOfZooKeeper(check));
  return isSuspect && isOlder(used, NEWEST_ZOOKEEPER) ? NEWEST_ZOOKEEPER : undefined;
}

function isOfZooKeeper(check: string): boolean {
  return check.startsWith("Zab") || check in ZNODE_CHECKS;
}
