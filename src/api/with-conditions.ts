/** Applies a scenario's `failOn` for callers that get a result and no decision. */
import { decideTrial } from "../trial/gate/question.ts";
import type { TrialResult } from "../trial/result.ts";
import { lazyCopy } from "../util/lazy-copy.ts";

export function withConditions(result: TrialResult): TrialResult {
  if (result.scenario.failOn === undefined) return result;
  const { failed, untested } = decideTrial({}, result);
  const open = [...failed, ...untested].filter(({ kind }) => kind === "condition");
  if (open.length === 0) return result;
  const hasFailed = result.status === "violated" || open.some(({ state }) => state === "failed");
  return lazyCopy(result, {
    status: hasFailed ? "violated" : "inconclusive",
    requirements: [...open, ...result.requirements],
  });
}
