/**
 * Decides which smaller trials count as the same failure.
 *
 * A step needs only one failing run. The tests that take further runs wait until no move is left. If the
 * smallest trial does not meet them, the search returns to one that does, and then tests every step.
 */

import { ScenarioError } from "../../scenario/scenario-error.ts";
import { leadsOf } from "../../trial/shrink/leads.ts";
import { FIRST_TIMING, READABLE_PLAN } from "../../trial/shrink/timings.ts";
import type { Timing } from "../../trial/twins/twin.ts";
import { getOrCreate } from "../../util/maps.ts";
import { disablesFault } from "./effectiveness.ts";
import type { Failure, FailureFinder } from "./failure-finder.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { MoveFilter } from "./move-filter.ts";
import type { TrialPropertyOptions } from "./property-options.ts";
import { hasSoughtViolation, shortcutsFor } from "./shortcuts.ts";
import type { Move } from "./shrink-moves.ts";
import { keyOf } from "./trial-changes.ts";
import type { Run, Shortcuts, TrialRunner } from "./trial-runner.ts";
import { SAME_TIMING, type VariantBlame, WEAK } from "./variant-blame.ts";
import { isReducedLoad } from "./workloads.ts";

/** A counterexample is reliable if it also fails under these timings. */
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
  /** The failures from the first to the smallest. */
  readonly #steps: FailedRun[];
  /** The trials that were run and did not become a step. */
  readonly #rejected = new Set<string>();
  readonly #probes = new Map<string, boolean>();
  readonly #blamed = new Map<FailedRun, boolean>();
  #filter: MoveFilter | undefined;
  /** What every step has to meet at once, after the search has had to return. */
  #required: ((failed: FailedRun) => boolean) | null = null;

  constructor(context: PropertyContext, first: FailedRun) {
    this.#context = context;
    this.#first = first;
    this.#steps = [first];
  }

  get #smallest(): FailedRun {
    return this.#steps.at(-1) as FailedRun;
  }

  /** Returns null unless the move is worth a run, and its trial fails in the same way as the original did. */
  attempt(move: Move, generated: GeneratedTrial): FailedRun | null {
    if (move.kind === "return") return this.#return(move.steps);
    const filter = (this.#filter ??= new MoveFilter(...this.#startingPoint()));
    if (!filter.isWorthARun(move, generated)) return null;
    const key = keyOf(generated);
    if (this.#rejected.has(key)) return null;
    const failed = this.#repeat(generated);
    if (failed === null || !this.#isStep(failed)) {
      this.#rejected.add(key);
      filter.reject(move, generated);
      return null;
    }
    this.#steps.push(failed);
    filter.startFrom(...this.#startingPoint());
    return failed;
  }

  #startingPoint(): Parameters<MoveFilter["startFrom"]> {
    const { run, failure } = this.#smallest;
    const finding = this.#context.finder.findingOf(run, failure);
    return [run.generated, finding === undefined ? null : leadsOf(run.result, finding)];
  }

  #isStep(failed: FailedRun): boolean {
    const { run, failure } = failed;
    const { blame, finder } = this.#context;
    if (disablesFault(this.#smallest.run.attempts, run.attempts)) return false;
    if (this.#required !== null) return this.#required(failed);
    // Without a finding, nothing suggests that the faults still matter.
    if (finder.findingOf(run, failure) === undefined && this.#failsByLoadAlone(run)) return false;
    return blame.acquittalOf(run, failure, SAME_TIMING) === null;
  }

  /** Returns null unless the search should go back by this many steps. */
  #return(steps: number): FailedRun | null {
    const last = this.#steps.length - 1;
    const isSound = (failed: FailedRun): boolean => this.#isSound(failed);
    const isBest = (failed: FailedRun): boolean => this.#isReliable(failed) && isSound(failed);
    const best = this.#required === null ? this.#latest(isBest) : last;
    const index = best ?? this.#latest(isSound) ?? 0;
    if (steps !== last - index) return null;
    this.#required ??= best === undefined ? isSound : isBest;
    const [kept, next] = this.#steps.splice(index) as [FailedRun, FailedRun?];
    this.#steps.push(kept);
    if (next === undefined) return kept;
    this.#rejected.add(keyOf(next.run.generated));
    this.#filter?.startFrom(...this.#startingPoint());
    return kept;
  }

  /** Goes back in ever longer strides until a step meets the test, and then bisects. */
  #latest(meets: (failed: FailedRun) => boolean): number | undefined {
    const isMet = (index: number): boolean => meets(this.#steps[index] as FailedRun);
    let unmet = this.#steps.length;
    let met = unmet - 1;
    for (let stride = 1; !isMet(met); stride *= 2) {
      if (met === 0) return undefined;
      unmet = met;
      met = Math.max(0, met - stride);
    }
    while (unmet - met > 1) {
      const middle = (met + unmet) >> 1;
      if (isMet(middle)) met = middle;
      else unmet = middle;
    }
    return met;
  }

  /** True if the failure still has the causes that the first one had: its faults and the user's variant. */
  #isSound(failed: FailedRun): boolean {
    if (failed === this.#first) return true;
    if (this.#failsByLoadAlone(failed.run)) return false;
    const { blame } = this.#context;
    const isBlamed = (): boolean => blame.acquittalOf(failed.run, failed.failure, WEAK) === null;
    return getOrCreate(this.#blamed, failed, isBlamed);
  }

  /** A tiny load can fail a predicate all by itself, as with one that expects 30 acknowledged records. */
  #failsByLoadAlone({ generated }: Run): boolean {
    const hasFaults = generated.faults.length + (generated.ownFaults?.length ?? 0) > 0;
    if (!hasFaults || !isReducedLoad(generated.workload)) return false;
    const failsWithoutFaults = (trial: GeneratedTrial): boolean =>
      this.#probe({ ...trial, faults: [], ownFaults: [] });
    return failsWithoutFaults(generated) && !failsWithoutFaults(this.#first.run.generated);
  }

  /** Spends no runs on a long plan, which has to shrink in any case, or on real programs. */
  #isReliable({ run: { generated, result } }: FailedRun): boolean {
    const { real, clients } = this.#context.options;
    if (real || clients !== undefined || generated.faults.length > READABLE_PLAN) return false;
    const from = result.phases[0]?.to ?? 0;
    return OTHER_TIMINGS.every((number) => this.#probe(generated, { from, number }));
  }

  /** True if the trial has the failure. Nobody sees its result, so it can end at the violation. */
  #probe(generated: GeneratedTrial, timing?: Timing): boolean {
    return getOrCreate(this.#probes, keyOf([generated, timing]), () => {
      const run = this.#run(generated, timing, shortcutsFor(this.#first, "probe"));
      if (run === null) return false;
      return hasSoughtViolation(run.result, this.#first) || this.#failureOf(run) !== null;
    });
  }

  /** Returns null unless the trial has the failure that is being shrunk. */
  #repeat(generated: GeneratedTrial): FailedRun | null {
    const run = this.#run(generated, undefined, shortcutsFor(this.#first, "step"));
    const failure = run && this.#failureOf(run);
    return run && failure && { run, failure };
  }

  #failureOf(run: Run): Failure | null {
    const failure = this.#context.finder.failureOf(run);
    return failure?.signature === this.#first.failure.signature ? failure : null;
  }

  #run(generated: GeneratedTrial, timing: Timing | undefined, shortcuts: Shortcuts): Run | null {
    try {
      return this.#context.runner.run(generated, { timing, shortcuts });
    } catch (error) {
      // A smaller cluster or workload may lack a node that a fault names.
      if (error instanceof ScenarioError) return null;
      throw error;
    }
  }
}
