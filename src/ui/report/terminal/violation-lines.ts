/** What failed: by check, with the servers at the moment of the first violation. */
import type { Finding } from "../../../checks/finding.ts";
import { formatTime } from "../../../sim/index.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { field } from "./fields.ts";
import { grouped, type Paint } from "./text.ts";

/** With `verbose`, so many findings of a check follow its first; the rest is in --json. */
const FURTHER_FINDINGS = 2;

/**
 * The first violation is told in full: others mostly follow from it, and are told in short unless
 * `verbose`.
 */
export function violationLines(
  result: TrialResult,
  picture: readonly string[],
  colours: Paint,
  verbose: boolean,
): string[] {
  const byCheck = new Map<string, Finding[]>();
  for (const finding of result.violations) {
    const same = byCheck.get(finding.check);
    if (same === undefined) byCheck.set(finding.check, [finding]);
    else same.push(finding);
  }
  const lines: string[] = [];
  for (const [check, [first, ...others]] of byCheck as Map<string, [Finding, ...Finding[]]>) {
    const isFirst = first === result.violations[0];
    const count = result.findings[check] ?? 1;
    const more = count > 1 ? `  (${grouped(count)} findings)` : "";
    const fail = colours.red(colours.bold("FAIL"));
    lines.push(`${fail}  ${colours.bold(check)}  at ${formatTime(first.at, 6)}${more}`);
    if (isFirst || verbose) lines.push(field("must hold", first.description));
    lines.push(field("observed", first.observed));
    if (isFirst && picture.length > 0) lines.push("", ...picture);
    if (verbose) {
      if (isFirst && picture.length > 0 && others.length > 0) lines.push("");
      for (const { at, observed } of others.slice(0, FURTHER_FINDINGS)) {
        lines.push(field("also", `${formatTime(at)}  ${observed}`));
      }
    }
    if (isFirst || verbose) lines.push("");
  }
  if (lines.length > 0 && lines.at(-1) !== "") lines.push("");
  return lines;
}
