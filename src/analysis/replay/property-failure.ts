/**
 * The failure of a property, as its failure file records it. A file cannot store the user's code, so a replay
 * of the same trial shows this record and does not run that code again.
 */

import type { PropertyFailure } from "../../trial/failure/property.ts";
import type { Summary } from "../summary/summary.ts";

/** `live` is the property's own run. A replay is `identical` to it, or `different` after a change. */
export type Repetition = "live" | "identical" | "different";

/** Puts the property's failure first, because the built-in checks alone may well have passed. */
export function withPropertyFailure(
  summary: Summary,
  { message, invariant, isInconclusive }: PropertyFailure,
  repetition: Repetition,
): Summary {
  const code = invariant === undefined ? "predicate" : "invariant";
  const notes = {
    live: [],
    identical: [`This result is from the recording. The ${code} itself is not run again.`],
    different: [
      `This trial differs from the recording, and the ${code} itself is not run again. Rerun the property to see whether it still fails.`,
    ],
  }[repetition];
  const rows = [
    { label: "Property", role: "property" as const, lines: notes },
    { label: "Trial", lines: summary.status === "violated" && invariant ? [] : [summary.headline] },
  ];
  const isUnproven =
    repetition === "different" ? summary.status !== "violated" : isInconclusive === true;
  return {
    status: isUnproven ? "inconclusive" : "violated",
    headline: `the property failed${repetition === "different" ? " when recorded" : ""}. ${message}`,
    rows: [...rows.filter(({ lines }) => lines.length > 0), ...summary.rows],
  };
}
