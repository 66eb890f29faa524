/** Leaves out the work that cannot change whether an attempt at shrinking has the original failure. */

import type { PublicFinding } from "../../checks/finding.ts";
import { signatureOf } from "../../trial/failure/signature.ts";
import type { TrialResult } from "../../trial/result.ts";
import { mayBeViolatedOnReview } from "../../trial/variant/participant.ts";
import type { Run, Shortcuts } from "./trial-runner.ts";

interface Original {
  readonly run: Pick<Run, "result">;
}

/** A `step` that has the failure may be reported, so it must be whole. A `probe`'s result is discarded. */
export function shortcutsFor(original: Original, purpose: "step" | "probe"): Shortcuts {
  const { violations, variantReport } = original.run.result;
  const [sought] = violations;
  if (sought === undefined) {
    // The predicate does not run after a violation, so any violation is another failure.
    return { stopAt: (_, clause) => clause === null, needsReview: () => true };
  }
  const isSought = (finding: PublicFinding): boolean => isSame(finding, sought);
  let isFound = false;
  return {
    stopAt(finding, clause) {
      if (clause !== null) return false;
      isFound ||= isSought(finding);
      // The first violation is the main one, except that a variant's are ranked at the end.
      return isFound ? purpose === "probe" : variantReport === undefined;
    },
    needsReview: (result) => mayBeViolatedOnReview(sought.check, result),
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
