/** Finds the failures of the trial that a command names, so that other trials can be tested for them. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { propertyCopy } from "../../campaign/code/named-code.ts";
import {
  loadProperty,
  type PropertyFile,
  propertyPathOf,
} from "../../campaign/files/property-file.ts";
import { MAY_NOT_RUN } from "../../campaign/twins/property-recheck.ts";
import { parseFailOn } from "../../trial/failure/conditions.ts";
import {
  findingsOf,
  harmFindings,
  ofCheck,
  ofDemand,
  type TrialFinding,
} from "../../trial/failure/findings.ts";
import { failedInvariant, type PropertyFailure } from "../../trial/failure/property.ts";
import { predicateFailure, predicateSignature } from "../../trial/failure/property-code.ts";
import { conditionsIn, type Demands, metCondition } from "../../trial/failure/requirements.ts";
import { untestedConditions } from "../../trial/gate/conditions.ts";
import { conditionFigures } from "../../trial/gate/figures.ts";
import { HARM_NAMES } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { runTrial } from "../../trial/trial.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { Io } from "../io.ts";
import { gateOf } from "../stored-code.ts";
import { runAndWarn } from "./named-trial.ts";

export interface NamedFailure {
  readonly result: TrialResult;
  readonly demands: Demands;
  /** The findings that need none of a property's code. */
  readonly findings: readonly TrialFinding[];
  /** The headline's finding. Undefined if there is none, or if it cannot be sought in another trial. */
  readonly main: TrialFinding | undefined;
  /** The code that `main` needs. */
  readonly code?: PropertyFile;
  /** Set if the copy of a property's code does not repeat its failure. `main` is then only a substitute. */
  readonly isUnrepeatable?: true;
  /** For a counterexample, this says what `main` has to do with the property. */
  readonly note?: string;
}

/** Runs the trial. `file` is the failure file at `argument`, or null if that names a scenario. */
export function readFailure(
  trial: TrialOptions,
  file: FailureFile | null,
  argument: string,
  io: Io,
): NamedFailure {
  const result = file === null ? runAndWarn(trial, io) : runTrial(trial);
  // The conditions that a file has recorded come first, so that its failure is the one to follow.
  const failOn = conditionsIn([...(file?.failOn ?? []), ...(result.scenario.failOn ?? [])]);
  const demands = { failOn, expected: (file ?? trial.scenario).expected };
  // Any trial that is cut short would miss an expectation in the same way as an inconclusive one.
  const findings = findingsOf(result, demands).filter(
    ({ kind, figure }) =>
      figure !== "unsent" && (kind !== "expect" || result.verdict !== "unknown"),
  );
  const failure = { result, demands, findings, main: findings[0] };
  if (file?.property === undefined) return failure;
  const { property } = file;
  const followed = followProperty(property, { trial, result }, argument, io);
  return { ...failure, ...followed, note: `${formatPropertyFailure(property)} ${followed.note}` };
}

/** For a question about a named finding or harm, which needs none of the property's code. */
export function withoutProperty(file: FailureFile | null): FailureFile | null {
  if (file === null) return null;
  const { property: _, ...rest } = file;
  return rest;
}

export function formatPropertyFailure({ message }: PropertyFailure): string {
  return `The property failed (${message.replace(/\.$/, "")}).`;
}

/** Returns the finding of a harm. Of outages, the longest one comes before a client that is stuck. */
export function findingOfHarm(
  name: string,
  findings: readonly TrialFinding[],
): TrialFinding | undefined {
  const named = findings.filter(({ kind, harm }) => kind === "harm" && harm === name);
  return named.find(({ stuck }) => stuck === undefined) ?? named[0];
}

/** True for the conditions that no harm's name stands for. */
export function isCondition(text: string): boolean {
  return !HARM_NAMES.some((name) => name === text) && parseFailOn(text) !== null;
}

/** Throws UsageError, which names the flag, unless the trial meets the condition. */
export function findingOfCondition(
  flag: string,
  condition: string,
  result: TrialResult,
): TrialFinding {
  const unmet = metCondition(condition, result);
  if (unmet !== null) return ofDemand(unmet, result)[0] as TrialFinding;
  const [untested] = untestedConditions([condition], result);
  if (untested !== undefined)
    throw new UsageError(`${flag}: ${untested.reason}. ${untested.remedy}`);
  const [{ figure = "none" } = {}] = conditionFigures([condition], result);
  throw new UsageError(`${flag}: this trial does not meet ${condition} (${figure})`);
}

interface Replayed {
  readonly trial: TrialOptions;
  readonly result: TrialResult;
}

function followProperty(
  property: PropertyFailure,
  replayed: Replayed,
  argument: string,
  io: Io,
): Pick<NamedFailure, "main" | "code" | "isUnrepeatable" | "note"> {
  const { result } = replayed;
  const path = propertyPathOf(argument);
  const asserted = property.check;
  if (asserted !== undefined) {
    const reported = findingsOf(result, { property })[0]?.reported;
    return reported === undefined
      ? { main: undefined, note: `The trial no longer has a finding of ${asserted}.` }
      : { main: ofCheck(reported), note: `This follows the finding of ${asserted}.` };
  }
  const harm = property.harm && harmFindings(property.harm, result)[0];
  // `assertChecksHeld` failed, so no code was saved.
  if (property.unevaluated !== undefined) {
    const checks = property.unevaluated.join(", ");
    return harm
      ? { main: harm, note: `This follows the harm that ${checks} would rule out (${harm.check}).` }
      : { main: undefined, note: `The trial has no harm that ${checks} would rule out.` };
  }
  const code = { path: resolve(io.cwd, path), invariant: property.invariant };
  const copy = existsSync(code.path) ? [propertyCopy(path)] : [];
  const missing = "the property was not evaluated";
  // Without a harm, there is nothing to follow in the property's place.
  if (!harm) gateOf(io).require(argument, copy, missing, [formatPropertyFailure(property)]);
  const repeated = gateOf(io).admits(argument, copy, missing)
    ? repeatProperty(property, code, replayed)
    : MAY_NOT_RUN;
  if (typeof repeated !== "string")
    return { main: repeated, code, note: `This runs the copy of its ${repeated.kind} in ${path}.` };
  const problem = `Its code cannot run again, because ${path} ${repeated}.`;
  if (!harm) return { main: undefined, isUnrepeatable: true, note: problem };
  return {
    main: harm,
    isUnrepeatable: true,
    note: `${problem} This follows the harm that the predicate read (${harm.check}), which may not always refute the property.`,
  };
}

/** Returns the finding if the copy fails as the property did. Otherwise, it says what is wrong. */
function repeatProperty(
  recorded: PropertyFailure,
  code: PropertyFile,
  replayed: Replayed,
): TrialFinding | string {
  if (!existsSync(code.path)) return "does not exist";
  try {
    const { own, predicate, missingName } = loadProperty(code);
    const result = predicate ? replayed.result : runTrial({ ...replayed.trial, own });
    const violation = result.violations.find(({ check }) => check === code.invariant);
    const failure = violation ? failedInvariant(violation) : predicateFailure(predicate, result);
    const name = missingName?.();
    if (failure === undefined && name !== undefined) return `fails (${name} is not defined)`;
    if (failure === undefined) return "does not fail in this trial";
    if (predicateSignature(failure) !== predicateSignature(recorded))
      return `fails in another way (${failure.message})`;
    return findingsOf(result, { property: recorded })[0] as TrialFinding;
  } catch (error) {
    return `cannot be loaded (${firstLineOf(error)})`;
  }
}
