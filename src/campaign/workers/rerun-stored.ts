/** Runs a stored failure again in a campaign, and says what became of it. */

import { mayBeFixedByCode, mayDifferByModel } from "../../analysis/replay/earlier-model.ts";
import { type FailureFile, parseFailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { twinOptions } from "../../analysis/twins/twin.ts";
import { hasDemands, unmetDemands } from "../../trial/failure/requirements.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";
import { DEFAULT_VARIATIONS, planAsRun, variationsOf } from "../twins/variations.ts";
import { variantDigest } from "../variants/variant-files.ts";
import { TOOL } from "../version.ts";
import { isFailure, type Rerun, type StoredTrial, type TrialSummary } from "./task.ts";

export type Run = (optionsOf: () => TrialOptions) => TrialSummary;
export type RerunSummary = TrialSummary & { readonly rerun: Rerun };

/** `run` adds `backend` to a trial by itself. */
export function rerunStored(
  { file, text }: StoredTrial,
  run: Run,
  backend: Partial<TrialOptions>,
): RerunSummary {
  const recorded = parseFailureFile(text, file);
  const trial = run(() => recordedOptions(recorded));
  const failedAgain = isFailure(trial) || missesDemand(recorded, trial);
  const sameFingerprint = trial.fingerprint === recorded.fingerprint;
  const rerun = { file, failedAgain, sameFingerprint, isExtra: true };
  if (failedAgain || !isFailureOfEarlierModel(recorded, trial)) return { ...trial, rerun };
  // A summary lacks the plan, and what the applications did.
  const result = runTrial({ ...recordedOptions(recorded), ...backend });
  if (mayBeFixedByCode(recorded, result)) return { ...trial, rerun };
  const varied = failingVariation(recorded, result, run);
  return varied === null
    ? { ...trial, rerun: { ...rerun, isUnrepeatable: true } }
    : { ...varied, rerun: { ...rerun, failedAgain: true } };
}

function missesDemand(recorded: FailureFile, trial: TrialSummary): boolean {
  return (
    trial.requirements.some(({ state }) => state === "failed") ||
    unmetDemands(recorded, trial).some(({ condition = "" }) => !trial.excused?.includes(condition))
  );
}

/** A trial that passed when it was recorded, or was only inconclusive, has no failure to look for. */
function isFailureOfEarlierModel(file: FailureFile, { fingerprint }: TrialSummary): boolean {
  return (
    mayDifferByModel(file, fingerprint, TOOL) &&
    (file.verdict === "violated" || hasDemands(file)) &&
    variantDigest(file.variant) === file.variantDigest
  );
}

function failingVariation(file: FailureFile, result: TrialResult, run: Run): TrialSummary | null {
  const plan = planAsRun(file, result);
  const twins = variationsOf({ ...file, plan }, new Map(), []);
  for (let tried = 0; tried < DEFAULT_VARIATIONS; tried++) {
    const twin = twins.next().value;
    const trial = run(() => twinOptions(twin, {}));
    if (trial.verdict === "violated" || missesDemand(file, trial)) return trial;
  }
  return null;
}
