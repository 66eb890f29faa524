/** Names the fixed bugs that could explain a violation on real servers. */
import type { KnownBug } from "../../checks/bugs/catalog.ts";
import { bugsThatViolate } from "../../checks/bugs/unwaived.ts";
import type { TrialResult } from "../result.ts";
import { realKafkaReleaseOf, realZooKeeperOf } from "./real-releases.ts";

/** No waiver recognizes these bugs, so they are only candidates for the first violation. */
export function possibleBugsOf(
  result: Pick<TrialResult, "violations" | "real" | "patch" | "zookeeper" | "scenario">,
): KnownBug[] {
  const check = result.violations[0]?.check;
  if (check === undefined) return [];
  const releases = { kafka: realKafkaReleaseOf(result), zooKeeper: realZooKeeperOf(result) };
  return bugsThatViolate(check, releases);
}
