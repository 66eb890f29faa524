/** Formats the measures of an audit, and how a change affects them. */

import { isDuration, type Measure } from "../../../src/advice/measures.ts";
import { briefly } from "../../../src/trial/phrases.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import { grouped } from "../../../src/util/numbers.ts";
import { type Difference, differences, type Tested } from "../audit.ts";
import { type Impact, steadyImprovements } from "../impact.ts";
import type { Incident } from "../incidents.ts";

export const LABELS: { readonly [M in Measure]: string } = {
  lost: "lost",
  unreadable: "unreadable",
  skipped: "skipped",
  duplicated: "duplicated",
  outOfOrder: "reordered",
  failedSends: "failed sends",
  noWrites: "no writes",
  noReads: "no reads",
  reprocessed: "reprocessed",
};

/** `impact` is undefined for an incident that cannot happen. */
export function formatAmount(measure: Measure, impact: Impact | undefined): string {
  if (impact === undefined) return "not run";
  const amount = impact[measure];
  // A trial that could not be checked must not show a reassuring zero.
  if (impact.status === "inconclusive" && amount === 0) return "?";
  if (impact.untilRepair.includes(measure)) return "until repair";
  return isDuration(measure) && amount > 0 ? briefly(amount) : grouped(amount);
}

type Compared = Pick<Tested, "before" | "after">;

export function gainsOf({ before, after }: Compared): Difference[] {
  return differences(before, after, steadyImprovements);
}

export function costsOf({ before, after }: Compared): Difference[] {
  return differences(after, before, steadyImprovements);
}

/** For example `lost 120 -> 0, no reads 30.0s -> 8.4s`. */
function formatDifferences(some: readonly Difference[], { before, after }: Compared): string {
  const format = ({ incident, measure }: Difference): string => {
    const [from, to] = [before, after].map((one) => formatAmount(measure, one.get(incident)));
    return before.has(incident)
      ? `${LABELS[measure]} ${from} -> ${to}`
      : `${LABELS[measure]} ${to}`;
  };
  return some.map(format).join(", ");
}

/** Words what gets better and what gets worse, in one incident or in all that were compared. */
export function effectsOf(compared: Compared, only?: Incident): { gains: string; costs: string } {
  const format = (all: readonly Difference[]): string =>
    formatDifferences(
      all.filter(({ incident }) => only === undefined || incident === only),
      compared,
    );
  return { gains: format(gainsOf(compared)), costs: format(costsOf(compared)) };
}

/** Returns one line for each incident. */
export function differenceLines(some: readonly Difference[], tested: Tested): string[] {
  return [...groupBy(some, ({ incident }) => incident)].map(([incident, own]) => {
    const isNew = !tested.before.has(incident);
    return `${incident.title}${isNew ? ", which could not happen before" : ""}: ${formatDifferences(own, tested)}`;
  });
}
