/** Summarizes a recorded trial under the user's question. The command line and the page's reruns share this. */
import { withPropertyFailure } from "../../../analysis/replay/property-failure.ts";
import { withDecision } from "../../../analysis/summary/decided-summary.ts";
import { type Summary, summarize } from "../../../analysis/summary/summary.ts";
import { findingsOf, type TrialFinding } from "../../../trial/failure/findings.ts";
import type { Decision } from "../../../trial/gate/decide.ts";
import { decideTrial, demandsOn } from "../../../trial/gate/question.ts";
import type { RecordedQuestion, RecordedTrial } from "./format.ts";

/** Returns the trial's summary, headed by whatever else it fails. `decision` is the command's, if it has one. */
export function decidedSummary(
  question: RecordedQuestion,
  result: RecordedTrial,
  decision?: Decision,
): Summary {
  const { property, fingerprint } = question.stored ?? {};
  const summary = summarize(result, false, { ...demandsOn(question, result), property });
  if (property === undefined)
    return withDecision(summary, decision ?? decideTrial(question, result));
  const repetition = result.fingerprint === fingerprint ? "identical" : "different";
  return withPropertyFailure(summary, property, repetition);
}

/** Returns the finding that the headline is about. */
export function leadingFinding(
  question: RecordedQuestion,
  result: RecordedTrial,
): TrialFinding | undefined {
  // What a property found says nothing about a trial that now runs differently.
  const stored = question.stored?.fingerprint === result.fingerprint ? question.stored : {};
  return findingsOf(result, { ...demandsOn(question, result), ...stored })[0];
}
