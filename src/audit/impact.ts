/** What an incident did to the audited system, as the worst value of each measure over the seeds. */

import { compareSeeds } from "../campaign/summary.ts";
import type { TrialSummary } from "../campaign/task.ts";
import { type Micros, SECOND } from "../sim/index.ts";
import type { Outcome } from "../trial/outcome/outcome.ts";
import { STATUSES, type Status } from "../trial/status.ts";

/** The measures, most serious first. */
const MEASURES = {
  lost: (outcome: Outcome) => outcome.lost,
  unreadable: (outcome: Outcome) => outcome.unreadable,
  skipped: (outcome: Outcome) => outcome.skipped,
  duplicated: (outcome: Outcome) => outcome.duplicated,
  outOfOrder: (outcome: Outcome) => outcome.outOfOrder,
  failedSends: (outcome: Outcome) => outcome.refused + outcome.indeterminate,
  noWrites: (outcome: Outcome): Micros => outcome.downtime?.writes ?? 0,
  noReads: (outcome: Outcome): Micros => outcome.downtime?.reads ?? 0,
  reprocessed: (outcome: Outcome) => outcome.reprocessed,
};

export type Measure = keyof typeof MEASURES;
export type Measures = { readonly [M in Measure]: number };
export const MEASURE_NAMES = Object.keys(MEASURES) as Measure[];

export interface Impact extends Measures {
  readonly status: Status;
  /** The trial with the worst status, and among those with the most serious damage. */
  readonly worst: TrialSummary;
  readonly trials: readonly TrialSummary[];
}

export function isDuration(measure: Measure): boolean {
  return measure === "noWrites" || measure === "noReads";
}

/** `trials` must not be empty. */
export function impactOf(trials: readonly TrialSummary[]): Impact {
  const amount = ({ outcome }: TrialSummary, name: Measure) =>
    outcome ? MEASURES[name](outcome) : 0;
  const [worst] = trials.toSorted(
    (a, b) =>
      STATUSES.indexOf(a.status) - STATUSES.indexOf(b.status) ||
      MEASURE_NAMES.map((name) => amount(b, name) - amount(a, name)).find(Boolean) ||
      compareSeeds(a.seed, b.seed),
  ) as [TrialSummary];
  const maxima = MEASURE_NAMES.map((name) => [
    name,
    Math.max(...trials.map((one) => amount(one, name))),
  ]);
  return { ...(Object.fromEntries(maxima) as Measures), status: worst.status, worst, trials };
}

/** A smaller change than this share, or than this time, could be chance. */
const NOTABLE = { share: 0.3, time: 3 * SECOND };

/** Returns the measures that are notably lower in `after`, most serious first. */
export function improvements(before: Measures, after: Measures): Measure[] {
  return MEASURE_NAMES.filter((name) => {
    const least = Math.max(before[name] * NOTABLE.share, isDuration(name) ? NOTABLE.time : 1);
    return before[name] - after[name] >= least;
  });
}

/** True if the most serious notable change is for the better, and the trials prove something. */
export function isBetter(before: Impact, after: Impact): boolean {
  if (after.status === "violated" || after.status === "inconclusive") return false;
  const rank = ([name]: Measure[]) => (name === undefined ? Infinity : MEASURE_NAMES.indexOf(name));
  return rank(improvements(before, after)) < rank(improvements(after, before));
}
