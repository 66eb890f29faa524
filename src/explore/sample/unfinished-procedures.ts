/** A trial whose procedure did not finish has not tried the whole scenario. */
import { type UntestedRequirement, untested } from "../../scenario/requirement.ts";
import { hasWaits } from "../../scenario/validation/waits.ts";
import { PATIENCE } from "../../trial/failure/conditions.ts";
import type { TrialResult } from "../../trial/result.ts";

export function givenUp(result: TrialResult): UntestedRequirement[] {
  if (!hasWaits(result.scenario)) return [];
  return (result.outcome.stuckProcedures ?? []).map(({ description }) =>
    untested(
      { kind: "action", name: PATIENCE },
      { reason: description, remedy: "Raise its patience" },
    ),
  );
}

/** Call it for a trial without written input, in which only a procedure can leave an action untested. */
export function unfinishedProcedures(result: TrialResult): UntestedRequirement[] {
  const cutShort = result.requirements
    .filter((requirement) => requirement.state === "untested")
    .filter(({ kind }) => kind === "action" && hasWaits(result.scenario));
  return [...givenUp(result), ...cutShort];
}
