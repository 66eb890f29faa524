/** Finds the bugs of ZooKeeper that the catalog has, but that no waiver recognizes. */
import { isOlder } from "../../util/versions.ts";
import { type KnownBug, knownBug } from "./catalog.ts";
import type { BugEntries } from "./entry.ts";
import { STANDALONE_BUGS } from "./standalone.ts";

/** Returns the bugs that violate a check on a release. A failed check alone does not prove any of them. */
export function bugsThatViolate(check: string, zooKeeper: string): KnownBug[] {
  return Object.entries<BugEntries[string]>(STANDALONE_BUGS).flatMap(([name, { violates }]) => {
    if (violates === undefined || !violates.checks.includes(check)) return [];
    const { from = "0", to } = violates;
    return isOlder(zooKeeper, from) || isOlder(to, zooKeeper) ? [] : knownBug(name);
  });
}
