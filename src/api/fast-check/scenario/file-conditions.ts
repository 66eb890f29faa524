/** Applies the conditions in the `failOn` of a property's scenario. */
import { type Requirement, untested } from "../../../scenario/requirement.ts";
import { conditionsFor, type Unmet, unmetDemands } from "../../../trial/failure/requirements.ts";
import { asWritten, untestedConditions } from "../../../trial/gate/conditions.ts";
import { undividedConditions } from "../../../trial/gate/known-bugs.ts";
import { demandsOn } from "../../../trial/gate/question.ts";
import { knownBugsOf } from "../../../trial/judge/status-rules.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { type AllowedBugs, bugsIn } from "../known-bugs.ts";

/** The harm of known bugs is excused only if all of the trial's bugs are allowed. */
export function brokenConditions(result: TrialResult, allowed: AllowedBugs | undefined): Unmet[] {
  if (result.scenario.failOn === undefined) return [];
  const allowKnownBugs = bugsIn(result, allowed).length === knownBugsOf(result).length;
  return unmetDemands(demandsOn({ allowKnownBugs }, result), result);
}

/** A property needs each condition measured in only one of its runs, but no run may leave one in doubt. */
export function unmeasuredConditions(result: TrialResult): Requirement[] {
  if (result.scenario.failOn === undefined) return [];
  const lacks = untestedConditions(conditionsFor(result.scenario), asWritten(result));
  const unmeasured = lacks.map((lack) => untested(lack, { ...lack, isOnceEnough: true }));
  // The run has passed, so any bug that broke a condition is allowed.
  return [...unmeasured, ...undividedConditions(result)];
}
