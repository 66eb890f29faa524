/**
 * Decides which smaller trials count as the same failure.
 *
 * A step needs only one failing run, which ends at its violation if it has one. The whole trial and the tests
 * that take further runs wait until no move is left. If the smallest trial does not meet them, the search
 * returns to one that does, and then puts every step to the test that was not met.
 */

import { leadsOf } from "../../analysis/shrink/leads.ts";
import { FIRST_TIMING, READABLE_PLAN } from "../../analysis/shrink/timings.ts";
import type { Timing } from "../../analysis/twins/twin.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { getOrCreate } from "../../util/maps.ts";
import { disablesFault } from "./effectiveness.ts";
import type { Failure, FailureFinder } from "./failure-finder.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { MoveFilter } from "./move-filter.ts";
import type { TrialPropertyOptions } from "./property-options.ts";
import { hasSoughtViolation, shortcutsFor } from "./shortcuts.ts";
import type { Move } from "./shrink-moves.ts";
import { keyOf } from "./trial-changes.ts";
import type { Run, TrialRunner } from "./trial-runner.ts";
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
  readonly #isAboutFinding: boolean;
  /** The failures from the first to the smallest. */
  readonly #steps: FailedRun[];
  /** The trials that were run and did not become a step. */
  readonly #rejected = new Set<string>();
  readonly #probes = new Map<string, boolean>();
  readonly #wholes = new Map<FailedRun, FailedRun>();
  readonly #sound = new Map<FailedRun, boolean>();
  #filter: MoveFilter | undefined;
  /** True once the search has returned to a step that also fails under other timings. */
  #mustBeReliable = false;

  constructor(context: PropertyContext, first: FailedRun) {
    this.#context = context;
    this.#first = first;
    this.#steps = [first];
    this.#isAboutFinding = context.finder.findingOf(first.run, first.failure) !== undefined;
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

  /** Returns a step as it can be reported. One that ended at its violation runs again, to its end. */
  whole(step: FailedRun): FailedRun {
    if (!this.#isPartial(step)) return step;
    return getOrCreate(this.#wholes, step, () => {
      const run = this.#context.runner.run(step.run.generated);
      return { run, failure: this.#context.finder.failureOf(run) ?? step.failure };
    });
  }

  #isPartial(step: FailedRun): boolean {
    return step !== this.#first && step.run.result.violations.length > 0;
  }

  #startingPoint(): Parameters<MoveFilter["startFrom"]> {
    const { run, failure } = this.#smallest;
    const finding = this.#context.finder.findingOf(run, failure);
    return [run.generated, finding === undefined ? null : leadsOf(run.result, finding)];
  }

  #isStep(failed: FailedRun): boolean {
    const { run, failure } = failed;
    const { blame, finder } = this.#context;
    if (!this.#isPartial(failed) && disablesFault(this.#smallest.run.attempts, run.attempts))
      return false;
    const hasFinding = finder.findingOf(run, failure) !== undefined;
    // A predicate can fail for several reasons, and the harm that it saw must not shrink away.
    if (this.#isAboutFinding && !hasFinding) return false;
    if (this.#mustBeReliable && !this.#isReliable(failed)) return false;
    if ([...this.#sound.values()].includes(false)) return this.#isSound(failed);
    // Without a finding, nothing suggests that the faults still matter.
    if (!hasFinding && this.#failsByLoadAlone(run)) return false;
    return blame.acquittalOf(run, failure, SAME_TIMING) === null;
  }

  /** Returns null unless the search should go back by this many steps. */
  #return(steps: number): FailedRun | null {
    const last = this.#steps.length - 1;
    const isSound = (failed: FailedRun): boolean => this.#isSound(failed);
    const isBest = (failed: FailedRun): boolean => this.#isReliable(failed) && isSound(failed);
    const best = this.#latest(isBest);
    const index = best ?? this.#latest(isSound) ?? 0;
    if (steps !== last - index) return null;
    this.#mustBeReliable ||= best !== undefined;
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
  #isSound(step: FailedRun): boolean {
    if (step === this.#first) return true;
    return getOrCreate(this.#sound, step, () => {
      const { run, failure } = this.whole(step);
      return (
        failure.signature === this.#first.failure.signature &&
        !run.exceedsLimit &&
        !disablesFault(this.#first.run.attempts, run.attempts) &&
        !this.#failsByLoadAlone(run) &&
        this.#context.blame.acquittalOf(run, failure, WEAK) === null
      );
    });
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

  #probe(generated: GeneratedTrial, timing?: Timing): boolean {
    const hasFailure = (): boolean => this.#repeat(generated, timing) !== null;
    return getOrCreate(this.#probes, keyOf([generated, timing]), hasFailure);
  }

  /** Returns null unless the trial has the failure that is being shrunk. */
  #repeat(generated: GeneratedTrial, timing?: Timing): FailedRun | null {
    const run = this.#run(generated, timing);
    if (run === null || run.exceedsLimit) return null;
    const failure = this.#context.finder.failureOf(run);
    if (failure === null) return null;
    const isSame =
      failure.signature === this.#first.failure.signature ||
      hasSoughtViolation(run.result, this.#first);
    return isSame ? { run, failure } : null;
  }

  #run(generated: GeneratedTrial, timing: Timing | undefined): Run | null {
    try {
      return this.#context.runner.run(generated, { timing, shortcuts: shortcutsFor(this.#first) });
    } catch (error) {
      // A smaller cluster or workload may lack a node that a fault names.
      if (error instanceof ScenarioError) return null;
      throw error;
    }
  }
}
