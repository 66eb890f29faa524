/** What the two shrinkers make of a loss. Both steer toward the smallest trial that seems to have one. */
import fc from "fast-check";
import { clusters, faultPlans, trialProperty, workloads } from "../../entries/fast-check.ts";
import { shrink } from "../../src/analysis/shrink/shrink.ts";
import { isLoss } from "../../src/trial/judge/losses.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { runTrial, type TrialOptions } from "../../src/trial/trial.ts";
import { type Generated, resolved } from "../recount/scenarios.ts";

/** Small scenarios are close to their minimum after this many attempts. */
const ATTEMPTS = 40;

/** Shrinks as `trial shrink` does. Returns null if the trial loses nothing. */
export function shrunkTrial(generated: Generated): TrialOptions | null {
  const trial = { scenario: resolved(generated), seed: generated.seed, variant: null, plan: null };
  const { outcome, outside } = runTrial(trial);
  const target = outside.findLast(isLoss);
  if (outcome.lost === 0 || target === undefined) return null;
  const { scenario, seed } = shrink({ ...trial, target, budget: { attempts: ATTEMPTS } });
  return { scenario: { scenario, drawn: [] }, seed };
}

/** The counterexample to "power losses lose nothing", or null. The property stores its failure below `cwd`. */
export function shrunkCounterexample(seed: number, cwd: string): TrialOptions | null {
  const failures: TrialResult[] = [];
  const parts = {
    cluster: clusters({ brokers: 3, partitions: 1 }),
    workload: workloads({ producers: 1, rate: 2, duration: "5s" }),
    faults: faultPlans({
      kinds: ["power-off", "wipe-disk"],
      targets: ["leader(orders-0)", "brokers"],
    }),
  };
  const losesNothing = (result: TrialResult): boolean => {
    if (result.outcome.lost > 0) failures.push(result);
    return result.outcome.lost === 0;
  };
  fc.check(trialProperty(parts, losesNothing, { cwd }), { seed, numRuns: 10 });
  const last = failures.at(-1);
  return last === undefined
    ? null
    : { scenario: { scenario: last.scenario, drawn: [] }, seed: last.seed };
}
