/**
 * The Kafka bugs that we know of. If a waiver recognizes one, its findings are reported as a known bug,
 * not as expected behavior, and only on clusters that have the bug.
 */
import { CAUSES } from "../causes/index.ts";
import { bugsOf } from "../waivers/description.ts";
import { BUG_HARMS, type HarmKind } from "./bug-harms.ts";
import type { BugEntries, BugEntry, Releases, ZooKeeperReleases } from "./entry.ts";
import { FIXED_BUGS } from "./fixed.ts";
import { STANDALONE_BUGS } from "./standalone.ts";

/** A known bug as results report it. */
export interface KnownBug {
  /** For example `former-replica-eligible`. */
  readonly name: string;
  /** One sentence. */
  readonly summary: string;
  /** The affected Kafka versions, for example "4.1 to 4.4", or ZooKeeper's, as in "ZooKeeper 3.8.4". */
  readonly versions: string;
  /** A URL in Apache's JIRA, or the path of a page in this package's `docs` folder. */
  readonly report: string;
  /**
   * How we know that Kafka has the bug.
   * - `upstream`: others have reported it.
   * - `real`: we have reproduced it on unmodified Kafka.
   * - `model`: only the model has shown it, so it is a suspicion.
   */
  readonly evidence: BugEntry["evidence"];
  /**
   * The release that the model imitated, such as `2.8`, if it is outside `versions`. On that release, the bug
   * is only a suspicion.
   */
  readonly onlyInModelOf?: string | undefined;
  /** Set if the trial shows a form of the bug that has not been reproduced. It is a suspicion too. */
  readonly isUnconfirmedForm?: true | undefined;
}

/** A known bug with the details that `trial list bugs` and docs/finds.md add. */
export interface CatalogedBug extends KnownBug, Pick<BugEntry, "scenario"> {
  /** The worst consequence, as a short phrase that starts with a verb, such as "skips records". */
  readonly harm: string;
  readonly command?: string;
}

export const EVIDENCE_DESCRIPTIONS: { readonly [E in KnownBug["evidence"]]: string } = {
  real: "reproduced on unmodified Kafka",
  upstream: "reported by others",
  model: "suspected Kafka bugs, seen only in the model",
};

const BUGS: BugEntries = {
  ...Object.fromEntries(CAUSES.flatMap(bugsOf)),
  ...STANDALONE_BUGS,
  ...FIXED_BUGS,
};

export function isBugName(name: string): boolean {
  return Object.hasOwn(BUGS, name);
}

/** The bugs that do one of these kinds of harm, with their names. */
export function bugsThatDo(harms: readonly HarmKind[]): [name: string, bug: BugEntry][] {
  return Object.entries(BUGS).filter(([, { harm }]) =>
    BUG_HARMS[harm].some((kind) => harms.includes(kind)),
  );
}

/** The Kafka releases on which we have reproduced a bug. Null for other evidence, and for ZooKeeper's bugs. */
export function reproducedOn(name: string): Releases | null {
  const entry = BUGS[name];
  return entry?.evidence === "real" && !("zooKeeper" in entry.versions) ? entry.versions : null;
}

function formatReleases(releases: Releases | ZooKeeperReleases): string {
  if ("zooKeeper" in releases) return `ZooKeeper ${releases.zooKeeper.join(" and ")}`;
  const list = "on" in releases ? releases.on.join(" and ") : `${releases.from} to ${releases.to}`;
  return releases.with === undefined ? list : `${list} with ${releases.with}`;
}

export function bugEntry(name: string): BugEntry {
  const entry = BUGS[name];
  if (entry === undefined) throw new Error(`unknown bug ${name}`);
  return entry;
}

export function knownBug(name: string): KnownBug {
  const entry = bugEntry(name);
  const { summary, evidence } = entry;
  const versions = entry.evidence === "real" ? formatReleases(entry.versions) : entry.versions;
  const report =
    entry.evidence === "upstream"
      ? `https://issues.apache.org/jira/browse/${entry.ticket}`
      : `docs/finds/${name}.md`;
  return { name, summary, versions, report, evidence };
}

function cataloged([name, entry]: [string, BugEntry]): CatalogedBug {
  const { harm, scenario, command } = entry;
  return {
    ...knownBug(name),
    harm,
    ...(scenario && { scenario }),
    ...(command && { command }),
  };
}

export const KNOWN_BUGS: readonly CatalogedBug[] = Object.entries(BUGS).map(cataloged);

export function findBug(word: string): CatalogedBug | undefined {
  return KNOWN_BUGS.find(({ name }) => name === word);
}
