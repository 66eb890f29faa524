/** Formats the coverage of a trial or campaign. */

import type { Coverage } from "../../trial/judge/coverage.ts";
import { plural } from "../../util/numbers.ts";

/** For example `41 of 110 checks; a loss would have been waived 73% of the time`. */
export function formatCoverage(coverage: Coverage): string {
  const { evaluated, partial, skipped } = coverage;
  const inPart = partial.length === 0 ? "" : `, ${partial.length} of them in part`;
  const checks = `${evaluated.length} of ${plural(evaluated.length + skipped.length, "check")}${inPart}`;
  const exemptions = formatExemptions(coverage);
  return exemptions === "" ? checks : `${checks}; ${exemptions}`;
}

/** The part of `formatCoverage` after the count. Empty if there is none. */
function formatExemptions({ exempt }: Coverage): string {
  const exemptions = [
    ["a loss", exempt.loss, "", "of the time"],
    ["a stall", exempt.stall, "", "of the time"],
    ["a duplicate", exempt.duplicate, "in ", "of retries"],
  ] as const;
  const phrases = exemptions
    .filter(([, share]) => share > 0)
    .map(([finding, share, before, after], i) => {
      // Round up, so that an exemption never shows as 0%.
      const amount = `${before}${Math.ceil(share * 100)}% ${after}`;
      return `${finding} ${i === 0 ? "would have been waived " : ""}${amount}`;
    });
  return phrases.join(", ");
}

/** Lists the skipped checks, one entry per reason. */
export function formatSkipped({ skipped }: Coverage): string[] {
  const reasons = new Set(skipped.map(({ reason }) => reason));
  return [...reasons].map((reason) => {
    const checks = skipped.filter((one) => one.reason === reason).map(({ check }) => check);
    return `${reason}: ${checks.join(", ")}`;
  });
}
