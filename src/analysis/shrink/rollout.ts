/** Shrinks a rollout from its end. Leaving out an earlier step would turn it into an operator's mistake. */
import { withScenario } from "./case.ts";
import { type Best, type Search, tryCase } from "./search.ts";

/** Drops the steps that had not started by the time of the finding, and then one more at a time. */
export function* cutSteps(best: Best): Search {
  const { rollout } = best.case.scenario;
  if (rollout === undefined) return false;
  const { steps } = rollout;
  const { trial, finding } = best.outcome;
  const started = trial.cluster.rollout?.steps.filter(
    ({ from }) => from !== null && from <= finding.at,
  );
  const first = Math.min(Math.max(1, started?.length ?? Infinity), steps.length - 1);
  for (let count = first; count > 0; count--) {
    const shorter = { rollout: { ...rollout, steps: steps.slice(0, count) } };
    if (!(yield* tryCase(withScenario(best.case, shorter)))) return count < first;
  }
  return first > 0;
}
