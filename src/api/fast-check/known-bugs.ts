/**
 * Lets a property tell a known bug of Kafka from other harm. A bug is the only reason for a failure if the
 * predicate passes on the same result without that bug's findings and harmed records.
 */

import { KNOWN_BUGS } from "../../checks/bugs/catalog.ts";
import { isCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { UNREAD_LOG, withoutGap } from "../../trial/judge/coverage.ts";
import type { HarmedRecords } from "../../trial/judge/lost-records.ts";
import { knownBugsOf, statusOf } from "../../trial/judge/status-rules.ts";
import { RECORD_FIGURES } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";
import { lazyCopy } from "../../util/lazy-copy.ts";
import { suggestion } from "../../util/nearest.ts";

/** The value of the option `allowKnownBugs`. */
export type AllowedBugs = boolean | readonly string[];

/** Throws TypeError or RangeError. */
export function checkAllowedBugs(allowed: AllowedBugs | undefined): void {
  if (allowed === undefined || typeof allowed === "boolean") return;
  if (!Array.isArray(allowed))
    throw new TypeError(
      `allowKnownBugs: expected true or a list of names, not ${JSON.stringify(allowed)}`,
    );
  const names = KNOWN_BUGS.map(({ name }) => name);
  for (const name of allowed) {
    if (names.includes(name)) continue;
    const hint = suggestion(String(name), names) || " See docs/finds.md.";
    throw new RangeError(`allowKnownBugs: unknown bug ${JSON.stringify(name)}.${hint}`);
  }
}

/** The names of a trial's known bugs that are allowed. */
export function bugsIn(result: TrialResult, allowed: AllowedBugs = false): string[] {
  return knownBugsOf(result)
    .map(({ name }) => name)
    .filter((name) => (typeof allowed === "boolean" ? allowed : allowed.includes(name)));
}

/** The history and the outages stay as they are, because no record of theirs names its cause. */
export function withoutBugs(result: TrialResult, bugs: readonly string[]): TrialResult {
  const isOfBug = (name = ""): boolean => bugs.includes(name);
  const { harmedRecords } = result;
  const removed = harmedRecords.filter(({ cause }) => isOfBug(cause?.name));
  const partitions = result.outcome.partitions.map((counts) =>
    minus(
      counts,
      removed.filter(({ partition }) => partition === counts.partition),
    ),
  );
  const outcome = lazyCopy(minus(result.outcome, removed), { partitions });
  const outside = result.outside.filter(({ bug }) => !isOfBug(bug?.name));
  const unread = removed.filter(({ figure }) => figure === "unreadable");
  const isOnlyObstacle =
    unread.length > 0 &&
    outcome.unreadable === 0 &&
    !outside.some((finding) => unread.some((records) => stalls(finding, records)));
  const rest = lazyCopy(result, {
    coverage: isOnlyObstacle ? withoutGap(result.coverage, UNREAD_LOG) : result.coverage,
    outcome,
    outside,
    harmedRecords: harmedRecords.filter(({ cause }) => !isOfBug(cause?.name)),
  });
  return lazyCopy(rest, { status: statusOf(rest) });
}

/** A record has only one cause in the result, although several may keep it from being read. */
function stalls(finding: PublicFinding, { first }: HarmedRecords): boolean {
  const { check, topic = first.topic, partition = first.partition } = finding;
  const isStall = isCheck(check, "Convergence") || isCheck(check, "unseen");
  return isStall && topic === first.topic && partition === first.partition;
}

function minus<Counts extends object>(counts: Counts, removed: readonly HarmedRecords[]): Counts {
  const lower = RECORD_FIGURES.flatMap((figure) => {
    const count: unknown = Reflect.get(counts, figure);
    const own = removed.filter((harmed) => harmed.figure === figure);
    return typeof count === "number"
      ? [[figure, own.reduce((left, { records }) => left - records, count)]]
      : [];
  });
  return lazyCopy(counts, Object.fromEntries(lower));
}

/** Such as `Kafka's known bug gap-between-segments`. */
export function describeBugs(bugs: readonly string[]): string {
  return `Kafka's known ${bugs.length === 1 ? "bug" : "bugs"} ${bugs.join(" and ")}`;
}

/** Continues a first line that says that the property failed. */
export function blameBugs(bugs: readonly string[]): string {
  const them = bugs.length === 1 ? "it" : "them";
  return `because of ${describeBugs(bugs)} (add ${them} to allowKnownBugs to go on)`;
}
