/** Finds the fixed bugs that the catalog has, but that no waiver recognizes. */
import { isOlder, minorOf } from "../../util/versions.ts";
import { type KnownBug, knownBug } from "./catalog.ts";
import type { BugEntries } from "./entry.ts";
import { FIXED_BUGS } from "./fixed.ts";
import { areOfZooKeeper } from "./releases.ts";
import { STANDALONE_BUGS } from "./standalone.ts";

type Violates = NonNullable<BugEntries[string]["violates"]>;

/** The releases of a trial's unmodified servers, such as `3.6.2`. */
export interface RealReleases {
  readonly kafka?: string | undefined;
  readonly zooKeeper?: string | undefined;
}

/** Returns the bugs that violate a check on these releases. A failed check alone proves none of them. */
export function bugsThatViolate(check: string, { kafka, zooKeeper }: RealReleases): KnownBug[] {
  const entries: BugEntries = { ...STANDALONE_BUGS, ...FIXED_BUGS };
  return Object.entries(entries).flatMap(([name, { violates }]) => {
    if (violates === undefined || !violates.checks.includes(check)) return [];
    const bug = knownBug(name);
    const release = areOfZooKeeper([bug]) ? zooKeeper : kafka;
    return release !== undefined && lacksFix(release, violates) ? bug : [];
  });
}

function lacksFix(release: string, { from = "0", to, backportedTo }: Violates): boolean {
  if (isOlder(release, from) || isOlder(to, release)) return false;
  if (backportedTo === undefined || minorOf(backportedTo) !== minorOf(release)) return true;
  return isOlder(release, backportedTo);
}
