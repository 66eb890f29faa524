/** Formats the coverage of a trial or campaign. */

import type { Coverage } from "../../trial/judge/coverage.ts";
import type { Status } from "../../trial/status.ts";
import { plural } from "../../util/numbers.ts";

/** A pass says little if at least this share of the run was exempt. */
const UNDERMINING_SHARE = 0.5;

/**
 * For example `41 of 110 checks; a loss would have been waived 73% of the time`. A brief screen passes its
 * `status`, and gets only the exempt shares that undermine a pass.
 */
export function formatCoverage(coverage: Coverage, status?: Status): string {
  const { evaluated, partial, skipped } = coverage;
  const inPart = partial.length === 0 ? "" : `, ${partial.length} of them in part`;
  const checks = `${evaluated.length} of ${plural(evaluated.length + skipped.length, "check")}${inPart}`;
  const exemptions = formatExemptions(coverage, status);
  return exemptions === "" ? checks : `${checks}; ${exemptions}`;
}

/** The part of `formatCoverage` after the count. Empty if there is none. */
export function formatExemptions({ exempt }: Coverage, status?: Status): string {
  const exemptions = [
    ["a loss", exempt.loss, "", "of the time"],
    ["a stall", exempt.stall, "", "of the time"],
    ["a duplicate", exempt.duplicate, "in ", "of retries"],
  ] as const;
  const phrases = exemptions
    .filter(([, share]) =>
      status === undefined ? share > 0 : status === "passed" && share >= UNDERMINING_SHARE,
    )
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
