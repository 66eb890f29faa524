/** Decides whether a replayed failure remains, is fixed, or was not tested. */

import {
  mayBeFixedByCode,
  mayDifferByModel,
  NO_LONGER_OCCURS,
} from "../../analysis/replay/earlier-model.ts";
import { Exposure } from "../../analysis/replay/exposure.ts";
import { whyLighterLoad } from "../../analysis/replay/lighter-load.ts";
import { withPropertyFailure } from "../../analysis/replay/property-failure.ts";
import { RecordTimes } from "../../analysis/replay/record-times.ts";
import {
  isOfStoredRecords,
  whyDecisionUnreached,
  whyHiddenBySettings,
  whyStillAllowed,
} from "../../analysis/replay/recorded-situation.ts";
import { withDecision } from "../../analysis/summary/decided-summary.ts";
import { type Summary, summarize } from "../../analysis/summary/summary.ts";
import { assertChecksHeld } from "../../api/assert-checks.ts";
import { assertedChecks, recheckProperty } from "../../campaign/twins/property-recheck.ts";
import { failedConditions, failureUnder } from "../../campaign/twins/twin-job.ts";
import { locateVariant } from "../../campaign/variants/variant-files.ts";
import { TOOL } from "../../campaign/version.ts";
import {
  failed,
  type Requirement,
  untested as untestedRequirement,
} from "../../scenario/requirement.ts";
import { type Decision, decide } from "../../trial/gate/decide.ts";
import { conditionFigures } from "../../trial/gate/figures.ts";
import { conditionsOf, requirementsOf } from "../../trial/gate/question.ts";
import type { TrialResult, Verdict } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { runTrial } from "../../trial/trial.ts";
import type { Variant } from "../../trial/variant/variant.ts";
import { firstLineOf } from "../../util/first-line.ts";
import type { Io } from "../io.ts";
import type { Output } from "../output.ts";
import type { ReplayRequest } from "./replay-request.ts";
import {
  describeVariations,
  runVariations,
  type VariationLimits,
  type Variations,
} from "./replay-variations.ts";

export interface Replay extends ReplayRequest {
  readonly trial: TrialOptions;
  readonly result: TrialResult;
  /** It has watched the trial only if a setting has changed. */
  readonly exposure: Exposure;
}

type Control = Pick<Replay, "trial" | "result" | "exposure"> & { readonly times: RecordTimes };

export interface ReplayVerdict {
  readonly decision: Decision;
  /** It shows the decision. */
  readonly summary: Summary;
  readonly variations: Variations | null;
}

const FIX = { kind: "check", name: "the fix" } as const;

export async function judgeReplay(
  replay: Replay,
  limits: VariationLimits,
  { io, verbose }: Output,
): Promise<ReplayVerdict> {
  const { file, result, conditions, hasFailed } = replay;
  const failures = failedConditions(conditions, result);
  const untested = requirementsOf(conditions, result).filter(({ state }) => state === "untested");
  const figures = conditionFigures(conditionsOf(conditions, result), result);
  const verdictOn = (
    summary: Summary,
    variations: Variations | null = null,
    more: readonly Requirement[] = [],
  ): ReplayVerdict => {
    const requirements = [...failures, ...more, ...untested];
    const decision = decide({ status: summary.status, requirements, figures });
    return { decision, summary: withDecision(summary, decision), variations };
  };
  const summary = summaryOf(replay, verbose);
  const unvaried = verdictOn(summary);
  if (unvaried.decision.exitCode !== 0 || failureUnder(conditions, result) !== null)
    return unvaried;
  if (!hasFailed && replay.addedConditions.length === 0) return unvaried;
  const control = controlOf(replay);
  if (!hasFailed && !mayFailAsRecorded(replay, control)) return unvaried;
  const variations = await runVariations(replay, control?.times ?? null, limits, io);
  if (variations?.failed?.isAllowed)
    return verdictOn(
      { ...summary, status: "known-bug", headline: describeVariations(variations) },
      variations,
    );
  if (variations?.failed) {
    const own = { ...summary, headline: `with the recorded timing: ${summary.headline}` };
    return verdictOn(own, variations, [failed(FIX, describeVariations(variations))]);
  }
  const doubt = variations?.isInterrupted
    ? "it was interrupted"
    : (whyUntested(replay, control) ?? whyTooFew(variations, file.verdict));
  if (doubt !== null) return verdictOn(inDoubt(summary, doubt), variations);
  if (!hasFailed || !(await isGoneByItself(replay, control, limits, io)))
    return verdictOn(summary, variations);
  return verdictOn(inDoubt(summary, NO_LONGER_OCCURS.reason), variations, [
    untestedRequirement(FIX, NO_LONGER_OCCURS),
  ]);
}

/** True if the trial has the failure that the file is about, or another one. */
export function failsAgain(replay: Replay): boolean {
  const { conditions, result } = replay;
  return (
    failureUnder(conditions, result) !== null || summaryOf(replay, false).status === "violated"
  );
}

/**
 * Call it if neither the replay nor a variation has failed. For a file of another model, that shows a fix
 * only if the failure still occurs without the user's changes. An edit of their code cannot be undone here.
 */
async function isGoneByItself(
  replay: Replay,
  control: Control | null,
  limits: VariationLimits,
  io: Io,
): Promise<boolean> {
  const { file, trial, result, formerScenario, recordedVariant: variant } = replay;
  if (!mayDifferByModel(file, (control?.result ?? result).fingerprint, TOOL)) return false;
  if (replay.hasOtherCode || mayBeFixedByCode(file, result)) return false;
  if (replay.changes.length === 0) return true;
  const asRecorded = { ...(control?.trial ?? trial), variant };
  const unchanged = {
    ...replay,
    file: { ...file, scenario: formerScenario ?? file.scenario, variant },
    trial: asRecorded,
    result: control !== null && variant === file.variant ? control.result : runTrial(asRecorded),
  };
  if (failsAgain(unchanged)) return false;
  const variations = await runVariations(unchanged, null, limits, io, { isControl: true });
  return variations?.failed == null;
}

/** Variations are a sample. One that proves nothing is left out, unless the recording proved nothing too. */
function whyTooFew(variations: Variations | null, recorded: Verdict): string | null {
  if (variations === null) return null;
  const { passed, inconclusive } = variations;
  const isOpen = passed === 0 || (recorded === "unknown" && inconclusive > 0);
  return isOpen ? "too few variations were conclusive" : null;
}

/** `--fail-on` can make a failure of a recording that had none. Only changed settings can be undone here. */
function mayFailAsRecorded({ file, result, conditions }: Replay, control: Control | null): boolean {
  if (control?.result.fingerprint !== file.fingerprint)
    return result.fingerprint !== file.fingerprint;
  return failedConditions(conditions, control.result).length > 0;
}

function inDoubt({ headline, rows }: Summary, doubt: string): Summary {
  return {
    status: "inconclusive",
    headline: `the replay does not show a fix: ${doubt}`,
    rows: [{ label: "Trial", lines: [headline] }, ...rows],
  };
}

/** A property's code runs only if the trial has changed. Otherwise its recorded failure stands. */
function summaryOf(replay: Replay, verbose: boolean): Summary {
  const { file, trial, result, conditions, formerScenario } = replay;
  const { property } = conditions;
  if (property === undefined) return summarize(result, verbose, file);
  const isIdentical = formerScenario === null && result.fingerprint === file.fingerprint;
  const repetition = isIdentical ? "identical" : "different";
  if (repetition !== "different" || result.verdict !== "held")
    return withPropertyFailure(summarize(result, verbose, file), property.failure, repetition);
  const { failure, isUnknown, isOfHarm, note } = recheckProperty(
    property,
    result,
    (own) => runTrial({ ...trial, own }),
    replay.admitsCopy,
  );
  const plain = summarize(result, verbose, { property: failure });
  const row = { label: "Property", role: "property" as const, lines: [note] };
  const summary = { ...plain, rows: [row, ...plain.rows] };
  if (failure !== undefined && isOfHarm)
    return {
      ...summary,
      status: "violated",
      headline: `the property failed when recorded. ${failure.message}`,
    };
  if (failure !== undefined) return withPropertyFailure(summary, failure, "live");
  if (isUnknown) return inDoubt(summary, "the property could not be evaluated");
  try {
    for (const check of assertedChecks(property.failure)) assertChecksHeld(result, check);
    return summary;
  } catch (error) {
    return inDoubt(summary, firstLineOf(error));
  }
}

/** Runs the recording with its own settings. Returns null if the replay has those too. */
function controlOf({ file, trial, formerScenario }: Replay): Control | null {
  if (formerScenario === null) return null;
  const unchanged = { ...trial, scenario: { scenario: formerScenario, drawn: file.drawn } };
  const [exposure, times] = [new Exposure(), new RecordTimes()];
  const result = runTrial(times.watching(exposure.watching(unchanged)));
  return { trial: unchanged, result, exposure, times };
}

/** Returns null if the replay has reached the recorded situation. */
function whyUntested(replay: Replay, recorded: Control | null): string | null {
  const { file, result } = replay;
  const unreached =
    whyDecisionUnreached(file.variantDecisions ?? [], result) ?? whyBugAvoided(replay);
  if (unreached !== null || recorded === null) return unreached;
  const control = recorded.result;
  const { property } = replay.conditions;
  if (property && control.verdict === "held" && control.fingerprint === file.fingerprint) {
    const { status } = summaryOf({ ...replay, ...recorded }, false);
    if (status !== "violated" && status !== "inconclusive")
      return "the property's copy does not fail on the recorded trial either";
  }
  return (
    whyHiddenBySettings(file, result, control) ??
    replay.exposure.whyLessThan(recorded.exposure, !isOfStoredRecords(file, control)) ??
    whyLighterLoad(conditionsOf(replay.conditions, result), result, control) ??
    whyStillAllowed(file, result, control)
  );
}

/**
 * Other settings, or another of the variant's decisions, may only have kept a faulty decision away from its
 * situation. A run without those changes shows whether that decision itself has been repaired.
 */
function whyBugAvoided(replay: Replay): string | null {
  const { file, trial, result, formerScenario, conditions } = replay;
  const counts = result.variantReport?.decisions ?? [];
  const recorded = file.variantDecisions ?? counts.map(({ decision }) => decision);
  const added = counts.filter(({ decision }) => !recorded.includes(decision));
  const agreeing = counts.filter((count) => !added.includes(count) && count.differed === 0);
  const isChanged = formerScenario !== null || added.some(({ differed }) => differed > 0);
  if (agreeing.length === 0 || !isChanged || trial.variant == null) return null;
  const kept = Object.entries(locateVariant(trial.variant).variant).filter(
    ([name]) => !added.some(({ decision }) => decision === name),
  );
  const unchanged = {
    ...trial,
    scenario:
      formerScenario === null ? trial.scenario : { scenario: formerScenario, drawn: file.drawn },
    variant: Object.fromEntries(kept) as unknown as Variant,
  };
  const control = runTrial(unchanged);
  const faulty = agreeing.find(({ decision }) =>
    control.variantReport?.decisions.some((own) => own.decision === decision && own.differed > 0),
  );
  if (faulty === undefined) return null;
  const { status } = summaryOf({ ...replay, trial: unchanged, result: control }, false);
  if (status !== "violated" && failedConditions(conditions, control).length === 0) return null;
  return `your ${faulty.decision} never decided differently from Kafka here, and still fails without the other changes`;
}
