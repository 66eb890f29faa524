/**
 * Shrinks a sampled trial to the fewest faults, and then to fewer records. Unlike `trial shrink`, it keeps the
 * cluster and the settings, because they are part of the question.
 */

import type { Send } from "../../analysis/shrink/case.ts";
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

/** Keeps the first record of each burst, and one in `ratio` of the others. */
function thinned(sends: readonly Send[], ratio: number): Send[] {
  return sends.filter(({ at }, index) => at !== sends[index - 1]?.at || index % ratio === 0);
}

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

  /** Tries each producer without any records, then without bursts, and then with ever smaller ones. */
  *removeRecords(): Sampling<TrialResult> {
    for (const [index, producer] of this.#best.scenario.producers.entries()) {
      const attempt = (sends: Send[]): Sampling<boolean> =>
        this.#attempt({
          producers: this.#best.scenario.producers.with(index, { ...producer, sends }),
        });
      let { sends = [] } = producer;
      if (sends.length === 0 || (yield* attempt([]))) continue;
      const single = thinned(sends, Infinity);
      if (single.length === sends.length || (yield* attempt(single))) continue;
      while (sends.length > 2 * single.length && (yield* attempt(thinned(sends, 2))))
        sends = thinned(sends, 2);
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
