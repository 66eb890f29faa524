/** Leaves out the work that cannot change whether an attempt at shrinking has the original failure. */

import type { PublicFinding } from "../../checks/finding.ts";
import { signatureOf } from "../../trial/failure/signature.ts";
import type { TrialResult } from "../../trial/result.ts";
import { mayBeViolatedOnReview } from "../../trial/variant/participant.ts";
import type { Run, Shortcuts } from "./trial-runner.ts";

interface Original {
  readonly run: Pick<Run, "result">;
}

/** An attempt ends at the violation that decides it, and needs Kafka's twin only to find that violation. */
export function shortcutsFor(original: Original): Shortcuts {
  const { violations, variantReport } = original.run.result;
  const [sought] = violations;
  // The first violation is the main one, except that a variant's are ranked at the end.
  const decides = (finding: PublicFinding): boolean =>
    sought === undefined || variantReport === undefined || isSame(finding, sought);
  return {
    stopAt: (finding, clause) => clause === null && decides(finding),
    needsReview: (result) => sought === undefined || mayBeViolatedOnReview(sought.check, result),
  };
}

/** Ignores the cause of the violation, so it also works for a trial that ended early. */
export function hasSoughtViolation({ violations }: TrialResult, original: Original): boolean {
  const [sought] = original.run.result.violations;
  return sought !== undefined && violations[0] !== undefined && isSame(violations[0], sought);
}

function isSame(finding: PublicFinding, other: PublicFinding): boolean {
  return signatureOf(finding, null) === signatureOf(other, null);
}
