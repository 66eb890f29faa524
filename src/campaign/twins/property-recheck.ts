/** Evaluates a failed property on another trial than the recorded one. */
import { existsSync } from "node:fs";
import { harmFindings } from "../../trial/failure/findings.ts";
import {
  FailedCheck,
  failedInvariant,
  type PropertyFailure,
} from "../../trial/failure/property.ts";
import { predicateFailure } from "../../trial/failure/property-code.ts";
import type { OwnParts } from "../../trial/own-parts.ts";
import type { TrialResult } from "../../trial/result.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { loadProperty, NEEDS_PARTS } from "../files/property-file.ts";

/** Completes a sentence about the copy of a property. The gate has said why. */
export const MAY_NOT_RUN: string = "is not trusted";

export interface RecordedProperty {
  readonly failure: PropertyFailure;
  /** The absolute path at which the copy of its code should be. */
  readonly path: string;
}

export interface Recheck {
  /** Set if the property still fails. */
  readonly failure?: PropertyFailure | undefined;
  /** True if only the harm that the predicate read was evaluated. */
  readonly isOfHarm?: true;
  /** True if nothing could be evaluated. */
  readonly isUnknown?: true;
  /** Says what was evaluated, or why nothing was. */
  readonly note: string;
}

/** The checks for which `assertChecksHeld` failed. The list is empty if the property's own code failed. */
export function assertedChecks(failure: PropertyFailure): string[] {
  const { check, unevaluated = [] } = failure;
  return check === undefined ? [...unevaluated] : [check, ...unevaluated];
}

/**
 * `runWith` runs the trial of `result` again, with an invariant attached. `admitsCopy` is called only if
 * the answer needs the copy of the property's code, which runs only if it returns true.
 */
export function recheckProperty(
  property: RecordedProperty,
  result: TrialResult,
  runWith: (own: OwnParts) => TrialResult,
  admitsCopy: () => boolean,
): Recheck {
  const recorded = property.failure;
  const found = recorded.harm && harmFindings(recorded.harm, result)[0];
  const harmed = found && { ...recorded, message: `Its harm remains: ${found.observed}` };
  const checks = assertedChecks(recorded);
  if (checks.length > 0) {
    const finding = result.outside.find(({ check }) => checks.includes(check));
    const failure = finding ? new FailedCheck(finding).failure : recorded.unevaluated && harmed;
    return { failure, note: `It requires ${checks.join(", ")}. Any other assertion was not run.` };
  }
  if (recorded.isInconclusive)
    return { isUnknown: true, note: "The recording refuted nothing. Rerun the property." };
  const isWithheld = existsSync(property.path) && !admitsCopy();
  const rechecked = isWithheld ? MAY_NOT_RUN : runCopy(property, result, runWith);
  if (typeof rechecked !== "string") return rechecked;
  const problem = `Its code cannot run again, because its copy (*.property.mjs) ${rechecked}.`;
  const { mustBeZero = "" } = recorded;
  const count: unknown = Reflect.get(result.outcome, mustBeZero);
  // Only the file says that the predicate required nothing else, and it is not trusted.
  if (typeof count !== "number" || (isWithheld && count === 0))
    return { isUnknown: true, note: problem };
  const note = `${problem} It required only that outcome.${mustBeZero} is 0, which was checked.`;
  const failure = { ...recorded, message: `Its harm remains: outcome.${mustBeZero} is ${count}` };
  return { failure: count === 0 ? undefined : (harmed ?? failure), isOfHarm: true, note };
}

/** Returns a phrase if the copy cannot run. */
function runCopy(
  { failure: { invariant, harm }, path }: RecordedProperty,
  result: TrialResult,
  runWith: (own: OwnParts) => TrialResult,
): Recheck | string {
  if (!existsSync(path)) return "is not next to the failure file";
  try {
    const { own, predicate, missingName } = loadProperty({ path, invariant });
    const violation = predicate ? undefined : runWith(own).violations[0];
    const failure = violation ? failedInvariant(violation) : predicateFailure(predicate, result);
    const name = missingName?.();
    if (name !== undefined) return `does not define ${name}`;
    if (failure?.message.endsWith(NEEDS_PARTS)) return `fails: ${NEEDS_PARTS}`;
    return {
      failure: failure && { ...failure, ...(harm && { harm }) },
      note: `The copy of its ${predicate ? "predicate" : "invariant"} ran again.`,
    };
  } catch (error) {
    return `cannot be loaded (${firstLineOf(error)})`;
  }
}
