/** The scope of a trial's result. */
import type { TrialResult } from "../../trial/result.ts";
import { notRehearsedLines } from "./format-runbook.ts";

/** Returns what a pass does not cover, or what it tolerates. */
export function limitsOf({
  runbook,
  limits = [],
}: Pick<TrialResult, "runbook" | "limits">): string[] {
  return [...notRehearsedLines(runbook), ...limits];
}
