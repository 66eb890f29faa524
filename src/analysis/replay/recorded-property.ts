/** Decides whether a replay repeats the trial in which a property failed. */
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";
import type { FailureFile } from "./failure-file.ts";
import type { Repetition } from "./property-failure.ts";

const COUNTS = ["acknowledged", "lost", "unreadable", "duplicated", "outOfOrder"] as const;

/**
 * Releases up to c79291e0 ended a trial earlier, so their fingerprints need a second run that ends as they
 * did. If settling then changes a count, the predicate saw a wrong result, and its failure proves nothing.
 */
export function repetitionOf(
  file: FailureFile,
  options: TrialOptions,
  replayed: Pick<TrialResult, "fingerprint" | "outcome">,
): Repetition {
  if (replayed.fingerprint === file.fingerprint) return "identical";
  const { fingerprint, outcome } = runTrial({ ...options, endsUnsettled: true });
  const hasSameCounts = COUNTS.every((count) => outcome[count] === replayed.outcome[count]);
  return fingerprint === file.fingerprint && hasSameCounts ? "longer" : "different";
}
