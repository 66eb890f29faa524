/**
 * Shrinks a sampled trial to the fewest faults, and then to fewer records. Unlike `trial shrink`, it keeps the
 * cluster and the settings, because they are part of the question.
 */

import {
  countFaults,
  injectedFaults,
  narrowerForms,
} from "../../explore/sample/injected-faults.ts";
import type { Fault } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TrialResult } from "../../trial/result.ts";
import { type Breach, breachesIn, holdsOnKafka } from "./sample-blame.ts";
import type { SampleRunner, Sampling } from "./sample-runner.ts";

/** Shrinking one trial may cost this many times the budget of the sample. */
const ALLOWANCE = 1.5;

export class SampleShrinker {
  readonly #runner: SampleRunner;
  readonly #breach: Breach;
  #best: TrialResult;
  readonly #limit: number;

  constructor(runner: SampleRunner, result: TrialResult, breach: Breach) {
    this.#runner = runner;
    this.#breach = breach;
    this.#best = result;
    this.#limit = runner.spent + ALLOWANCE;
  }

  *removeFaults(): Sampling<TrialResult> {
    for (let size = this.#faults.length; size > 1; size = Math.ceil(size / 2))
      yield* this.#removeRuns(size);
    let before: number;
    do {
      before = countFaults(this.#faults);
      yield* this.#removeRuns(1);
      yield* this.#narrowFaults();
    } while (countFaults(this.#faults) < before);
    return this.#best;
  }

  /** Tries each producer without any records, and then without bursts. */
  *removeRecords(): Sampling<TrialResult> {
    for (const [index, producer] of this.#best.scenario.producers.entries()) {
      const { sends: all = [] } = producer;
      const single = all.filter(({ at }, position) => at !== all[position - 1]?.at);
      for (const sends of [[], single].filter(({ length }) => length < all.length)) {
        const producers = this.#best.scenario.producers.with(index, { ...producer, sends });
        if (yield* this.#attempt({ producers })) break;
      }
    }
    return this.#best;
  }

  get #faults(): Fault[] {
    return injectedFaults(this.#best);
  }

  /** It starts from the end, because the faults after the harm are the easiest to remove. */
  *#removeRuns(size: number): Sampling<void> {
    for (let end = this.#faults.length; end > 0; end -= size) {
      const faults = this.#faults.filter((_, index) => index < end - size || index >= end);
      yield* this.#attempt({ faults });
    }
  }

  *#narrowFaults(): Sampling<void> {
    for (let index = 0; index < this.#faults.length; index++) {
      for (const form of narrowerForms(this.#faults[index] as Fault)) {
        if (yield* this.#attempt({ faults: this.#faults.with(index, form) })) break;
      }
    }
  }

  /** Keeps the changes, and returns true, if the variant is still to blame for the same breach. */
  *#attempt(changes: Partial<Scenario>): Sampling<boolean> {
    if (this.#runner.spent >= this.#limit) return false;
    const { scenario, seed } = this.#best;
    const result = yield* this.#runner.run({ ...scenario, faults: this.#faults, ...changes }, seed);
    if (!breachesIn(result).includes(this.#breach)) return false;
    if (!(yield* holdsOnKafka(this.#runner, result, this.#breach))) return false;
    this.#best = result;
    return true;
  }
}
