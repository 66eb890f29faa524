/**
 * Hunts for one variant by running seed after seed of a scenario until a check fails.
 *
 * A hunt without a variant is the control: it runs to the end and reports the seeds that failed.
 * Seeds are consecutive integers from `base`.
 */

import { performance } from "node:perf_hooks";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial } from "../../trial/trial.ts";
import type { Extension } from "../extension.ts";
import { parseOnce, type ScenarioSource } from "../library.ts";
import { prepare } from "../trial-request.ts";
import { type SearchName, searchedScenario } from "./searches.ts";

export interface HuntTask {
  readonly source: ScenarioSource;
  /** null means the unmodified model. */
  readonly variant: string | null;
  readonly base: number;
  /** The maximum number of trials. */
  readonly trials: number;
  readonly search: SearchName;
  /** The event limit per trial, because a variant may keep a cluster busy forever. */
  readonly maxEvents: number;
  /** The wall time limit in milliseconds, or null for none. */
  readonly budgetMs: number | null;
}

/** A trial with a violation. */
export interface Catch {
  readonly seed: string;
  /** The number of trials up to and including this one. */
  readonly trials: number;
  /** The violated checks, in order of their first violation. */
  readonly by: readonly string[];
  /** The kinds of faults that had started before the first violation, in order. */
  readonly faults: readonly string[];
}

/** A trial in which the unmodified model has a violation. */
export interface ControlFailure extends Catch {
  /** The variant for which the trial was generated, if any. The seed alone may give another trial. */
  readonly generatedFor?: string;
}

export interface HuntResult {
  readonly variant: string | null;
  readonly base: number;
  readonly search: SearchName;
  /** The number of trials that ran. */
  readonly trials: number;
  readonly caught: Catch | null;
  /** Trials in which the unmodified model fails too. They do not count as a catch. */
  readonly loud: readonly ControlFailure[];
  /** The messages of exceptions that the model threw. A variant may break an assertion. */
  readonly crashes: readonly string[];
  readonly events: number;
  readonly wallMs: number;
  /** Whether the time ran out before the trials did. */
  readonly cut: boolean;
}

/** Throws ScenarioError when the scenario itself cannot be used. */
export function hunt(task: HuntTask, extensions: readonly Extension[] = []): HuntResult {
  const { source, variant, base, search, maxEvents, budgetMs } = task;
  const { trialFor } = prepare({ source, variant, extensions }, parseOnce(source, extensions));
  const from = performance.now();
  const loud: ControlFailure[] = [];
  const crashes: string[] = [];
  let caught: Catch | null = null;
  let events = 0;
  let trials = 0;
  let cut = false;
  while (trials < task.trials && caught === null) {
    if (budgetMs !== null && performance.now() - from >= budgetMs) {
      cut = true;
      break;
    }
    const seed = String(base + trials);
    trials++;
    const scenario = searchedScenario(search, trialFor(seed).scenario);
    const limits = { maxEvents };
    let result: TrialResult;
    try {
      result = runTrial({ scenario, seed, variant, limits, extensions });
    } catch (error) {
      crashes.push(error instanceof Error ? error.message : String(error));
      continue;
    }
    events += result.events;
    if (result.verdict !== "violated") continue;
    const found = describe(result, trials);
    if (variant === null) loud.push(found);
    else {
      // A violation counts only if the unmodified model passes the same trial.
      const control = runTrial({ scenario, seed, limits, extensions });
      if (control.verdict === "violated")
        loud.push({ ...describe(control, trials), generatedFor: variant });
      else caught = found;
    }
  }
  const wallMs = performance.now() - from;
  return { variant, base, search, trials, caught, loud, crashes, events, wallMs, cut };
}

function describe(result: TrialResult, trials: number): Catch {
  const by = [...new Set(result.violations.map(({ check }) => check))];
  const first = Math.min(...result.violations.map(({ at }) => at));
  const before = result.plan.faults.filter(({ at }) => at <= first);
  const faults = [...new Set(before.map(({ kind }) => kind))];
  return { seed: result.seed, trials, by, faults };
}
