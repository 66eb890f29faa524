/** Decides which smaller trials count as the same failure. */

import { ScenarioError } from "../../scenario/scenario-error.ts";
import { FIRST_TIMING, READABLE_PLAN } from "../../trial/shrink/timings.ts";
import type { Timing } from "../../trial/twins/twin.ts";
import { disablesFault } from "./effectiveness.ts";
import type { Failure, FailureFinder } from "./failure-finder.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import type { TrialPropertyOptions } from "./property-options.ts";
import type { Run, TrialRunner } from "./trial-runner.ts";
import { type VariantBlame, WEAK } from "./variant-blame.ts";
import { isReducedLoad } from "./workloads.ts";

/** Once a counterexample also fails under these timings, every smaller one has to. */
const OTHER_TIMINGS = [FIRST_TIMING, FIRST_TIMING + 1];

export interface FailedRun {
  readonly run: Run;
  readonly failure: Failure;
}

/** The objects that run and check the trials of one property. */
export interface PropertyContext {
  readonly options: TrialPropertyOptions;
  readonly runner: TrialRunner;
  readonly finder: FailureFinder;
  readonly blame: VariantBlame;
}

/** The search for the smallest form of one failure. */
export class Shrinking {
  readonly #context: PropertyContext;
  readonly #first: FailedRun;
  #needsFaults: boolean | undefined;
  #smallest: Run;
  /** Whether the smallest failure also fails under other timings, if they were tried. */
  #isReliable: boolean | undefined;

  constructor(context: PropertyContext, first: FailedRun) {
    this.#context = context;
    this.#first = first;
    this.#smallest = first.run;
  }

  /** Returns null unless the trial fails in the same way as the original did. */
  attempt(generated: GeneratedTrial): FailedRun | null {
    const repeated = this.#repeat(generated);
    if (repeated === null || disablesFault(this.#smallest.attempts, repeated.run.attempts))
      return null;
    // A tiny load can fail a predicate all by itself, as with one that expects 30 acknowledged records.
    if (
      isReducedLoad(generated.workload) &&
      generated.faults.length + (generated.ownFaults?.length ?? 0) > 0
    ) {
      const isFaultless = (trial: GeneratedTrial) =>
        this.#repeat({ ...trial, faults: [], ownFaults: [] }) !== null;
      this.#needsFaults ??= !isFaultless(this.#first.run.generated);
      if (this.#needsFaults && isFaultless(generated)) return null;
    }
    if (this.#context.blame.acquittalOf(repeated.run, repeated.failure, WEAK) !== null) return null;
    const isReliable = this.#failsReliably(repeated.run);
    if (!isReliable && (this.#isReliable ??= this.#failsReliably(this.#smallest))) return null;
    this.#smallest = repeated.run;
    this.#isReliable = isReliable;
    return repeated;
  }

  /** Spends no runs on a long plan, which has to shrink in any case, or on real programs. */
  #failsReliably({ generated, result }: Run): boolean {
    const { real, clients } = this.#context.options;
    if (real || clients !== undefined || generated.faults.length > READABLE_PLAN) return false;
    const from = result.phases[0]?.to ?? 0;
    return OTHER_TIMINGS.every((number) => this.#repeat(generated, { from, number }) !== null);
  }

  /** Returns null unless the trial has the failure that is being shrunk. */
  #repeat(generated: GeneratedTrial, timing?: Timing): FailedRun | null {
    try {
      const run = this.#context.runner.run(generated, timing);
      const failure = this.#context.finder.failureOf(run);
      return failure?.signature === this.#first.failure.signature ? { run, failure } : null;
    } catch (error) {
      // A smaller cluster or workload may lack a node that a fault names.
      if (error instanceof ScenarioError) return null;
      throw error;
    }
  }
}
