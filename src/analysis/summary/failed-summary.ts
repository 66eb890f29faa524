/** The summary of a trial that meets a `--fail-on` condition, or misses its `expect:`. */
import type { Summary } from "./summary.ts";

/** The failures decide the exit code, so they become the headline unless there is a violation. */
export function withFailures(summary: Summary, failures: readonly string[]): Summary {
  if (failures.length === 0) return summary;
  const { status, headline, rows } = summary;
  if (status === "violated")
    return { ...summary, rows: [{ label: "Unmet", lines: failures }, ...rows] };
  const isOrdinary = status === "passed" || status === "expected";
  // The trial's own headline starts with the figure that failed, and goes on with the other harms.
  if (summary.isAboutDemand && failures.length === 1) return { ...summary, hasFailed: true };
  const result = isOrdinary ? headline : `${headline} (${status.replace("-", " ")})`;
  return {
    ...summary,
    hasFailed: true,
    headline: failures.join("; "),
    rows: [{ label: "Result", lines: [result] }, ...rows],
  };
}
