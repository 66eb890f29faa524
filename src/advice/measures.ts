/** The figures by which advice compares two outcomes. */
import type { Micros } from "../sim/index.ts";
import { failedSends } from "../trial/failure/harms.ts";
import type { Outcome } from "../trial/outcome/outcome.ts";

/** The measures, most serious first. */
export const MEASURES = {
  lost: (outcome: Outcome) => outcome.lost,
  unreadable: (outcome: Outcome) => outcome.unreadable,
  skipped: (outcome: Outcome) => outcome.skipped,
  duplicated: (outcome: Outcome) => outcome.duplicated,
  outOfOrder: (outcome: Outcome) => outcome.outOfOrder,
  failedSends,
  noWrites: (outcome: Outcome): Micros => outcome.downtime.writes,
  noReads: (outcome: Outcome): Micros => outcome.downtime.reads,
  reprocessed: (outcome: Outcome) => outcome.reprocessed,
};

export type Measure = keyof typeof MEASURES;
export type Measures = { readonly [M in Measure]: number };
export const MEASURE_NAMES = Object.keys(MEASURES) as Measure[];

export function isDuration(measure: Measure): boolean {
  return measure === "noWrites" || measure === "noReads";
}
