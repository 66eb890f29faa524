/** Formats the coverage of a trial or campaign. */
import { plural } from "../../util/numbers.ts";
import type { Coverage } from "../coverage.ts";

/** For example `41 of 110 checks; share of the run that was exempt: loss 23%`. */
export function formatCoverage({ evaluated, skipped, exempt }: Coverage): string {
  const checks = `${evaluated.length} of ${plural(evaluated.length + skipped.length, "check")}`;
  const shares = Object.entries(exempt).flatMap(([kind, share]) =>
    // Round up, so that an exemption never shows as 0%.
    share === 0 ? [] : [`${kind}\u00a0${Math.ceil(share * 100)}%`],
  );
  return shares.length === 0
    ? checks
    : `${checks}; share of the run that was exempt: ${shares.join(", ")}`;
}

/** Lists the skipped checks, one entry per reason. */
export function formatSkipped({ skipped }: Coverage): string[] {
  const reasons = new Set(skipped.map(({ reason }) => reason));
  return [...reasons].map((reason) => {
    const checks = skipped.filter((one) => one.reason === reason).map(({ check }) => check);
    return `${reason}: ${checks.join(", ")}`;
  });
}
