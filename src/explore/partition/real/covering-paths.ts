/**
 * Chooses paths that take each kind of step with each outcome of the decisions that it calls. It generates
 * candidates on the small partition, where they cost milliseconds, and then orders them.
 */

import { isTimeoutStep, type Step } from "../../../scenario/steps/steps.ts";
import { RandomStreams } from "../../../sim/index.ts";
import { Conformance } from "../conformance.ts";
import { type Question, withTimeouts } from "../question.ts";
import { standsFor } from "../rules/premise.ts";
import { withoutNewDirectories } from "./new-directories.ts";
import { type Outcome, OutcomeTracer } from "./outcomes.ts";

export interface CoveringPath {
  readonly conformance: Conformance;
  readonly steps: readonly Step[];
  /** By step. */
  readonly outcomes: readonly (readonly Outcome[])[];
}

interface Shape {
  readonly candidates: number;
  readonly steps: number;
  readonly faults: number;
}

const WITHOUT_TIMEOUTS: Shape = { candidates: 500, steps: 24, faults: 5 };
const WITH_TIMEOUTS: Shape = { candidates: 200, steps: 16, faults: 2 };

export class CoveringPaths {
  readonly #candidates = new Set<CoveringPath>();
  /** The number of candidates that have each outcome. */
  readonly #counts = new Map<Outcome, number>();
  /** The outcomes that no path has had in this round. A new round starts when none is left. */
  #wanted = new Set<Outcome>();

  /** The outcomes that some candidate has. There may be others, which no candidate has reached. */
  get outcomeCount(): number {
    return this.#counts.size;
  }

  /** Yields after each candidate. */
  *generate(question: Question): Generator<void, void, void> {
    yield* this.#add(new Conformance(question), WITHOUT_TIMEOUTS);
    yield* this.#add(new Conformance(withTimeouts(question)), WITH_TIMEOUTS);
  }

  /** The path whose new outcomes are the rarest, taken together. Returns null when all have been taken. */
  next(): CoveringPath | null {
    if (this.#wanted.size === 0) this.#wanted = new Set([...this.#candidates].flatMap(outcomesOf));
    let [best, bestRarity]: [CoveringPath | null, number] = [null, 0];
    for (const path of this.#candidates) {
      const rarity = outcomesOf(path)
        .filter((outcome) => this.#wanted.has(outcome))
        .reduce((sum, outcome) => sum + 1 / this.#countOf(outcome), 0);
      if (rarity > bestRarity) [best, bestRarity] = [path, rarity];
    }
    if (best === null) return null;
    this.#candidates.delete(best);
    for (const outcome of outcomesOf(best)) this.#wanted.delete(outcome);
    return best;
  }

  /** Every other candidate continues an earlier one from its rarest outcome, which leads to deeper states. */
  *#add(conformance: Conformance, shape: Shape): Generator<void, void, void> {
    const { claim } = conformance.partition.parts;
    const tracer = new OutcomeTracer(claim);
    const random = new RandomStreams("1").stream("paths");
    const own: CoveringPath[] = [];
    for (let index = 0; index < shape.candidates; index++) {
      const start = index % 2 === 1 && own.length > 0 ? this.#upToRarest(random.pick(own)) : [];
      const whole = conformance.randomPath(random, shape.steps, shape.faults, start, heals);
      const steps = withoutNewDirectories(conformance.partition, whole);
      yield;
      // A trial knows only from its steps that writes time out.
      if (claim.hasTimeouts && !steps.some(({ kind }) => isTimeoutStep(kind))) continue;
      const path = { conformance, steps, outcomes: tracer.trace(steps) };
      own.push(path);
      this.#candidates.add(path);
      for (const outcome of outcomesOf(path)) this.#counts.set(outcome, this.#countOf(outcome) + 1);
    }
  }

  #upToRarest({ steps, outcomes }: CoveringPath): Step[] {
    const counts = outcomes.map((ofStep) => Math.min(...ofStep.map((one) => this.#countOf(one))));
    return steps.slice(0, counts.indexOf(Math.min(...counts)) + 1);
  }

  #countOf(outcome: Outcome): number {
    return this.#counts.get(outcome) ?? 0;
  }
}

/** A hung disk stops less of a real broker than of the model's, so no path has a lasting fault. */
function heals({ kind }: Step): boolean {
  return !standsFor("lasting-cut", kind);
}

function outcomesOf({ outcomes }: CoveringPath): Outcome[] {
  return [...new Set(outcomes.flat())];
}
