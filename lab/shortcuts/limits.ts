/** Finds the conditions that a scenario clearly fails, with limits a fifth below its figures. */
import type { Fields } from "../../src/scenario/fields.ts";
import { MILLISECOND, SECOND } from "../../src/sim/index.ts";
import { CONDITIONS } from "../../src/trial/conditions/index.ts";
import { conditionFigures } from "../../src/trial/gate/figures.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { runFields } from "../capacity/scenarios.ts";

interface Unit {
  /** A smaller figure could come from one record or one timer. */
  readonly least: number;
  bound(amount: number): string;
}

const TIME: Unit = { least: 2 * SECOND, bound: (time) => `>${Math.floor(time / MILLISECOND)}ms` };
const LATENCY: Unit = { ...TIME, least: 200 * MILLISECOND };
const SHARE: Unit = { least: 0.1, bound: (share) => `>${Math.floor(100 * share)}%` };
const COUNT: Unit = { least: 10, bound: (count) => `>${Math.floor(count)}` };
/** For a harm that takes no threshold. */
const ANY: Unit = { least: 5, bound: () => "" };

/** Each name that `--fail-on` takes, with the unit that its last example shows. */
const UNITS = new Map(
  Object.entries(CONDITIONS).flatMap(([kind, { forms }]) =>
    forms.map(({ name, examples }) => [name, unitOf(kind, name, examples.at(-1) ?? name)] as const),
  ),
);

function unitOf(kind: string, name: string, example: string): Unit {
  if (kind === "latency") return LATENCY;
  if (example.endsWith("%")) return SHARE;
  if (/>\d+$/.test(example)) return COUNT;
  return example !== name || kind === "health" ? TIME : ANY;
}

/** The figures of one scenario, over more and more seeds. */
export class Reference {
  readonly #fields: Fields;
  readonly #results: TrialResult[] = [];

  constructor(fields: Fields) {
    this.#fields = fields;
  }

  /** Like `limits`, but has only `unavailable`, and only if an outage never ends with any of the seeds. */
  endless(seeds: number): Map<string, string> {
    const name = "unavailable";
    const isEndless = this.#run(seeds).every(({ outcome }) => outcome.stuck !== undefined);
    return new Map(isEndless ? [[name, name]] : []);
  }

  #run(seeds: number): readonly TrialResult[] {
    while (this.#results.length < seeds)
      this.#results.push(runFields(this.#fields, `${this.#results.length + 1}`));
    return this.#results;
  }

  /** Returns each condition, by its name, whose figure differs by at most a tenth between this many seeds. */
  limits(seeds: number): Map<string, string> {
    this.#run(seeds);
    const limits = new Map<string, string>();
    for (const [name, unit] of UNITS) {
      const amounts = this.#results.map(
        (result) => conditionFigures([name + unit.bound(unit.least)], result)[0]?.amount ?? 0,
      );
      const [lowest, highest] = [Math.min(...amounts), Math.max(...amounts)];
      const isSteady = unit === ANY || highest <= 1.1 * lowest;
      const condition = name + unit.bound(0.8 * lowest);
      // A wait without an end has no figure to go below.
      if (lowest < unit.least || lowest > Number.MAX_SAFE_INTEGER / 2 || !isSteady) continue;
      if (this.#results.every((result) => conditionFigures([condition], result)[0]?.isExceeded))
        limits.set(name, condition);
    }
    return limits;
  }
}
