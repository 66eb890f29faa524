/**
 * Prefers a shrunk trial that fails under most timings. The smallest one often fails only by luck, and then
 * no experiment can show what it needs.
 *
 * This usually costs four runs. Only if the smallest trial rarely fails does the search return to an earlier
 * step that does, and shrink that one again with a test of each reduction.
 */
import type { Outcome } from "./attempt.ts";
import type { Case } from "./case.ts";
import type { Best, Search } from "./search.ts";

/** A reliable trial is preferred unless it has more faults than this, and than the smallest one. */
export const READABLE_PLAN = 6;
/** Experiments count their timings from 1. They must not get the ones that a trial was selected for. */
export const FIRST_TIMING = 1000;
const FAILURES_NEEDED = 4;
const PASSES_ALLOWED = 1;

interface Step extends Pick<Outcome, "loadFrom" | "phase"> {
  readonly case: Case;
}

export function* preferReliable(best: Best, passes: (best: Best) => Search): Search {
  const steps = [stepOf(best)];
  yield* intercept(passes(best), function* (candidate) {
    const fails = yield candidate;
    if (fails) steps.push(stepOf(best));
    return fails;
  });
  const smallest = { case: best.case, outcome: best.outcome };
  best.finished = smallest;
  if (yield* failsReliably(stepOf(best))) return false;
  const start = yield* earlierReliable(steps);
  if (start === undefined) return false;
  // An attempt ends with the phase in which the best case fails.
  best.outcome = { ...best.outcome, phase: start.phase };
  if (!(yield start.case)) return false;
  yield* intercept(passes(best), function* (candidate) {
    const before = { ...best };
    // A reduction that needs another seed is unlikely to be reliable.
    if (candidate.seed !== best.case.seed || !(yield candidate)) return false;
    if (yield* failsReliably(stepOf(best))) return true;
    Object.assign(best, before);
    return false;
  });
  const fewest = smallest.case.scenario.faults.length;
  const { length } = best.case.scenario.faults;
  if (length > Math.max(fewest, READABLE_PLAN)) return false;
  best.finished = { case: best.case, outcome: best.outcome };
  if (fewest < length) best.fewestFaults = fewest;
  return true;
}

function stepOf({ case: current, outcome: { loadFrom, phase } }: Best): Step {
  return { case: current, loadFrom, phase };
}

/** Runs a search, and lets `attempt` decide whether each of its candidates counts as failing. */
function* intercept(search: Search, attempt: (candidate: Case) => Search): Search {
  let next = search.next();
  while (next.done !== true) next = search.next(yield* attempt(next.value));
  return next.value;
}

function* failsReliably(step: Step): Search {
  let failures = 0;
  for (let runs = 0; runs - failures <= PASSES_ALLOWED; runs++) {
    const timing = { from: step.loadFrom, number: FIRST_TIMING + runs };
    if (yield { ...step.case, timing }) failures++;
    if (failures === FAILURES_NEEDED) return true;
  }
  return false;
}

/** Goes back in ever longer strides, as far as the original trial. */
function* earlierReliable(steps: readonly Step[]): Search<Step | undefined> {
  for (let index = steps.length - 1, stride = 1; index > 0; stride *= 2) {
    index = Math.max(0, index - stride);
    if (yield* failsReliably(steps[index] as Step)) return steps[index];
  }
  return undefined;
}
