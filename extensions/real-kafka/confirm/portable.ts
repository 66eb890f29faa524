/**
 * Rewrites a failing trial of the model so that it is likely to fail on real Kafka too.
 *
 * A failure file names nodes and times, but real Kafka elects other nodes and takes other amounts of time. So
 * each fault is tried with roles in place of names, and with a trigger in place of its time. Other seeds of
 * the model stand in for real Kafka: a rewrite is kept unless the failure then occurs under fewer of them.
 */

import {
  type AttemptOptions,
  attemptCase,
  type Outcome,
} from "../../../src/analysis/shrink/attempt.ts";
import {
  type Case,
  durationOf,
  withDuration,
  withFaults,
  withSeed,
} from "../../../src/analysis/shrink/case.ts";
import { caseOf, withExplicitReplicas } from "../../../src/analysis/shrink/explicit.ts";
import { OTHER_SEEDS } from "../../../src/analysis/shrink/search.ts";
import type { Fault } from "../../../src/faults/plan.ts";
import { type Micros, SECOND } from "../../../src/sim/index.ts";
import { type Circumstances, withRoles } from "./circumstances.ts";

export interface Portable {
  /** The trial with its nodes and times as recorded. */
  readonly literal: Case;
  /** The trial in terms of roles and triggers. */
  readonly rewritten: Case;
  /** The number of the model's seeds that were tried, and how many of them fail in each form. */
  readonly seeds: { readonly tried: number; readonly literal: number; readonly rewritten: number };
}

/** Bounds the search by work and not by time, so that one failure always gives one scenario. */
const MAX_EVENTS = 8_000_000;
/** How many roles and triggers are tried for each fault. */
const CHOICES = 2;
/** A shrunk trial ends right after its failure, which real Kafka may reach later. */
const SPARE_TIME: Micros = 3 * SECOND;

/**
 * `circumstances` come from watching the trial of `outcome`. `mayLengthen` is true if the failure would count
 * just as much with a longer load and longer faults.
 */
export function makePortable(
  outcome: Outcome,
  circumstances: ReadonlyMap<Micros, Circumstances>,
  options: AttemptOptions,
  mayLengthen: boolean,
): Portable {
  const explicit = withExplicitReplicas(caseOf(outcome), outcome);
  const search = new Rewriting(explicit, options);
  const literal = search.best;
  const failsLiterally = search.failing;
  if (mayLengthen)
    search.tryCase(withDuration(literal, durationOf(literal) + SPARE_TIME), "no worse");
  for (const [i, original] of literal.scenario.faults.entries()) {
    const then = circumstances.get(original.at + outcome.loadFrom);
    if (then === undefined) continue;
    for (let rank = 0; rank < CHOICES; rank++) {
      if (search.tryFault(i, (fault) => withRoles(fault, then, rank), "no worse")) break;
    }
    for (const { moment, at, armedAt } of then.precursors.slice(0, CHOICES)) {
      if (at < outcome.loadFrom) break;
      const when = { moment, after: original.at + outcome.loadFrom - at, repeat: 1 };
      const from = Math.max(0, armedAt - outcome.loadFrom);
      if (search.tryFault(i, (fault) => ({ ...fault, at: from, when }), "no worse")) break;
    }
    if (!mayLengthen) continue;
    // Shrinking leaves a fault just long enough for the model.
    search.tryFault(
      i,
      (fault) => (fault.duration ? lengthened(fault, fault.duration) : null),
      "better",
    );
  }
  const seeds = { tried: search.seeds.length, literal: failsLiterally, rewritten: search.failing };
  return { literal, rewritten: search.best, seeds };
}

function lengthened(fault: Fault, duration: Micros): Fault {
  return { ...fault, duration: duration + Math.floor(duration / 2) };
}

type Bar = "no worse" | "better";

/** Keeps the form of a case that fails under the most seeds. */
class Rewriting {
  readonly seeds: readonly string[];
  best: Case;
  /** The number of seeds under which `best` fails. */
  failing: number;
  readonly #options: AttemptOptions;
  #events = 0;

  constructor(start: Case, options: AttemptOptions) {
    this.#options = options;
    this.seeds = [...new Set([start.seed, ...OTHER_SEEDS])];
    this.best = start;
    this.failing = this.#countFailing(start, 0);
  }

  tryFault(index: number, change: (fault: Fault) => Fault | null, bar: Bar): boolean {
    const changed = change(this.best.scenario.faults[index] as Fault);
    if (changed === null) return false;
    return this.tryCase(
      withFaults(this.best, (fault, i) => (i === index ? changed : fault)),
      bar,
    );
  }

  tryCase(candidate: Case, bar: Bar): boolean {
    if (this.#events >= MAX_EVENTS) return false;
    const needed = Math.max(1, this.failing + (bar === "better" ? 1 : 0));
    const failing = this.#countFailing(candidate, needed);
    if (failing < needed) return false;
    [this.best, this.failing] = [candidate, failing];
    return true;
  }

  /** Stops as soon as `needed` is out of reach. */
  #countFailing(candidate: Case, needed: number): number {
    let failing = 0;
    for (const [i, seed] of this.seeds.entries()) {
      if (failing + this.seeds.length - i < needed) break;
      const { outcome, events } = attemptCase(withSeed(candidate, seed), this.#options);
      this.#events += events;
      if (outcome !== null) failing++;
    }
    return failing;
  }
}
