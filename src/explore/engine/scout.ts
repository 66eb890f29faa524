/**
 * Looks briefly at the deeper bounds while a search is in a large one. Harm that takes more faults but few
 * steps is then found early, although one with fewer faults may exist.
 *
 * Its rounds depend only on numbers of states, so they repeat on any machine.
 */
import type { Damage } from "./answer.ts";
import type { Limits } from "./inquiry.ts";
import type { Progress } from "./search.ts";
import type { Confirmed, Subject } from "./subject.ts";

/** Each round is due after this many times the states of the one before, and looks that much further. */
const ROUND_GROWTH = 4;
/**
 * The share of those states that a round visits in each deeper bound. A pass also has to exhaust the next
 * bound, which is some fifteen times as large, so all rounds add about three percent to it.
 */
const SHARE = 1 / 3;

export class Scout<Step> {
  /** The number of rounds that have found nothing. */
  rounds = 0;
  states = 0;
  readonly #subject: Subject<Step>;
  readonly #limits: Limits;
  readonly #attempts: number;

  /** `attempts` is the number of paths that a round tries to confirm in each bound. */
  constructor(subject: Subject<Step>, limits: Limits, attempts: number) {
    this.#subject = subject;
    this.#limits = limits;
    this.#attempts = attempts;
  }

  /** `states` are those that the search has visited in its bound of `faults`. */
  isDue(faults: number, states: number): boolean {
    return faults < this.#limits.faults && states > this.#threshold;
  }

  /** Returns a counterexample that ends the row's search, or null. */
  *round(damage: Damage, faults: number): Generator<Progress, Confirmed | null, void> {
    const deepest = Math.max(this.#limits.requiredFaults, faults + 1);
    for (let deeper = faults + 1; deeper <= deepest; deeper++) {
      const found = yield* this.#look(damage, deeper);
      if (found !== null) return found;
    }
    this.rounds++;
    return null;
  }

  get #threshold(): number {
    return (this.#subject.largeBound ?? Number.POSITIVE_INFINITY) * ROUND_GROWTH ** this.rounds;
  }

  *#look(damage: Damage, faults: number): Generator<Progress, Confirmed | null, void> {
    const subject = this.#subject;
    const search = subject.search(damage, faults, SHARE * this.#threshold);
    const before = this.states;
    const bugs = new Set<string>();
    let attempts = 0;
    for (const event of search.run()) {
      this.states = before + search.states;
      if (event.kind === "progress") yield event;
      else if (subject.endingAfter(event.harm) === "at-once") {
        const { key, isKafkas } = yield* subject.explain(event, damage);
        if (isKafkas || bugs.has(key)) continue;
        const confirmed = subject.confirm(event);
        if (confirmed?.isBug === false) return { ...confirmed, mayNotBeShortest: true };
        if (confirmed !== null) bugs.add(key);
        if (++attempts === this.#attempts) break;
      }
    }
    return null;
  }
}
