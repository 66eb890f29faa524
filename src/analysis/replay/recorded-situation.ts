/** Decides whether a replay that did no harm has reached the situation in which the recording failed. */
import { waiversOf } from "../../checks/waivers/table.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import { type Micros, parseDuration } from "../../sim/index.ts";
import { expectationName, type Unmet, unmetDemands } from "../../trial/failure/requirements.ts";
import { firedFaults } from "../../trial/judge/warnings.ts";
import { HARM_OF_FIGURE, type HarmName } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";
import { listed } from "../summary/format-outcome.ts";
import type { FailureFile } from "./failure-file.ts";

/**
 * Returns null if the variant was called for each recorded decision that it still replaces. If none is
 * known, as in a file of an earlier release, a call for any decision is enough.
 */
export function whyDecisionUnreached(
  recorded: readonly string[],
  { variantReport }: Pick<TrialResult, "variantReport">,
): string | null {
  if (variantReport === undefined) return null;
  const { decisions } = variantReport;
  const uncalled = decisions.filter(({ calls }) => calls === 0).map(({ decision }) => decision);
  const missed =
    uncalled.length === decisions.length
      ? uncalled
      : uncalled.filter((decision) => recorded.includes(decision));
  return missed.length === 0 ? null : `your variant was never called for ${missed.join(", ")}`;
}

/**
 * Returns why new settings only hide the failure, or null. `control` is the same replay with the recorded
 * settings.
 */
export function whyHiddenBySettings(
  { violations, failOn = [], inputs }: FailureFile,
  result: TrialResult,
  control: TrialResult,
): string | null {
  if (inputs !== undefined) return "the recorded clients cannot react to other settings";
  const [fired, expected] = [firedFaults(result).length, firedFaults(control).length];
  if (fired < expected) return `with these settings, ${fired} of ${expected} recorded faults fired`;
  if (expected > 0 && healedAfter(result) < healedAfter(control))
    return "with these settings, the faults are healed earlier";
  if (control.outcome.endlessCopy !== undefined && outlastsLoad(result))
    return "with these settings, the recorded load is too short to show whether the copy ends";
  if (result.outcome.deleted > 0 && control.outcome.deleted === 0)
    return "with these settings, records are deleted before the final reads";
  const needsRecords = failOn.includes("reorder") || failOn.includes("duplicate");
  if (needsRecords && result.outcome.lost > 0 && control.outcome.lost === 0)
    return "with these settings, records are lost, which could hide the harm";
  for (const { check } of violations) {
    const isOwn = (entry: { readonly check: string }): boolean => entry.check === check;
    const waived = result.outside.find(isOwn);
    if (waived !== undefined && control.violations.some(isOwn))
      return `${check} still fails, but these settings waive it (${waived.waiver})`;
    // Some checks count as evaluated only when they fail, so their absence from that list says nothing.
    if (control.coverage.evaluated.includes(check) && result.coverage.skipped.some(isOwn))
      return `with these settings, ${check} was not evaluated`;
  }
  for (const { figure, cause } of control.harmedRecords) {
    const isNamed = failOn.includes("known-bug") || failOn.includes(cause?.name ?? "");
    const allowed = result.harmedRecords.find((part) => part.figure === figure)?.cause;
    if (cause?.status === "known-bug" && isNamed && allowed?.status === "expected")
      return `the same harm remains, and these settings only allow it (${allowed.name})`;
  }
  return null;
}

/** True if a move, or a restarted broker, was still copying when the load ended. */
function outlastsLoad({ outcome: { procedures = [], resync } }: TrialResult): boolean {
  return procedures.some(({ state }) => state === "unfinished") || resync?.underLoad !== undefined;
}

function healedAfter({ scenario: { duration, healAfter = "0s" } }: TrialResult): Micros {
  return (parseDuration(duration) ?? 0) + (parseDuration(healAfter) ?? 0);
}

/** If a producer's own settings caused the harm, and every such producer keeps them, only the timing differs. */
export function whyStillAllowed(
  file: FailureFile,
  result: TrialResult,
  control: TrialResult,
): string | null {
  const unmet = unmetDemands(file, control);
  for (const { figure, cause } of control.harmedRecords) {
    const isForbidden = ({ harm, check, forbidden = [] }: Unmet): boolean =>
      harm === HARM_OF_FIGURE[figure] ||
      check === expectationName("status") ||
      control.outside.some((found) => found.waiver === cause?.name && forbidden.includes(found));
    if (cause === null || !unmet.some(isForbidden)) continue;
    const settings = waiversOf(cause.name)[0]?.producerSettings;
    if (settings === undefined) continue;
    const exposedIn = ({ scenario }: TrialResult): string[] =>
      clusterFacts(scenario)
        .producers.filter(settings.applyTo)
        .map(({ name }) => name);
    const [before, now] = [exposedIn(control), exposedIn(result)];
    if (before.length === 0 || !before.every((name) => now.includes(name))) continue;
    const subject = `${listed(before, "producers")} still ${before.length === 1 ? "has" : "have"}`;
    return `${subject} ${settings.phrase}, which caused the harm (${cause.name})`;
  }
  return null;
}

const HARMS_OF_WRITES: readonly HarmName[] = ["loss", "duplicate", "reorder", "failed-send"];

/** True if the recording fails only for what happened to its writes, whenever consumers began to read. */
export function isOfStoredRecords(file: FailureFile, control: TrialResult): boolean {
  const unmet = unmetDemands(file, control);
  if (unmet.length === 0 || control.verdict !== "held" || file.property !== undefined) return false;
  return unmet.every(({ harm }) => harm !== undefined && HARMS_OF_WRITES.includes(harm));
}
