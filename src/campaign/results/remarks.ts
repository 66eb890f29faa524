/** What the screen of a trial says beside its result, in a form that a campaign can count. */
import { otherTrialLines, unexpectedErrorLines } from "../../analysis/summary/format-real.ts";
import { requiredEditLines } from "../../analysis/summary/format-runbook.ts";
import { limitsOf } from "../../analysis/summary/limits.ts";
import { otherTrialOf } from "../../trial/judge/change-coverage.ts";
import type { TrialResult } from "../../trial/result.ts";

export interface Remark {
  readonly kind: "requiredEdits" | "otherTrials" | "serverErrors" | "limits";
  readonly text: string;
}

/** The server errors of a trial that has failed are shown with its failure instead. */
export function remarksOfTrial(result: TrialResult, hasFailed: boolean): Remark[] {
  const ofKind = (kind: Remark["kind"], lines: readonly string[]): Remark[] =>
    [...new Set(lines)].map((text) => ({ kind, text }));
  return [
    ...ofKind("requiredEdits", requiredEditLines(result.runbook)),
    ...ofKind("otherTrials", otherTrialLines(otherTrialOf(result))),
    ...ofKind("serverErrors", hasFailed ? [] : unexpectedErrorLines(result.serverErrors)),
    ...ofKind("limits", limitsOf(result)),
  ];
}
