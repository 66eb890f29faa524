/** Describes the steps of a rollout. */
import { formatTime } from "../../sim/index.ts";
import type { StepResult } from "../../trial/outcome/health/rollout-steps.ts";
import { grouped } from "../../util/numbers.ts";

export function stepLines(steps: readonly StepResult[] = []): string[] {
  return steps.map((step, i) => {
    const { description, from, to, acknowledged, unacknowledged, slowestWrite, readOutage } = step;
    const title = `${i + 1}. ${description}`;
    if (from === null) return `${title}: not reached`;
    const facts = [
      to === null ? `unfinished since ${formatTime(from)}` : formatTime(to - from),
      acknowledged > 0 && `slowest write ${formatTime(slowestWrite)}`,
      unacknowledged > 0 && `${grouped(unacknowledged)} failed or aborted`,
      readOutage > 0 && `no reads for ${formatTime(readOutage)}`,
    ];
    return `${title}: ${facts.filter(Boolean).join(", ")}`;
  });
}
