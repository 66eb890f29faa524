/** Combines the parts of a trial into one arbitrary. */
import fc from "fast-check";
import { aimAtWorkload, faultPlans } from "./fault-plans.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { clusters, settings, yieldingTo } from "./generators.ts";
import { checkOptions, isArbitrary } from "./options.ts";
import { workloads } from "./workloads.ts";

/** An arbitrary or a fixed value for each part of a trial. A missing part gets its default generator. */
export type TrialArbitraries = {
  readonly [Part in keyof GeneratedTrial]?:
    | fc.Arbitrary<GeneratedTrial[Part]>
    | GeneratedTrial[Part];
};

interface Context {
  readonly values: readonly fc.Value<unknown>[];
  /** The part that shrank last. */
  readonly current: number;
}

/**
 * Like `fc.record`, but it finishes shrinking one part before it returns to the earlier ones. Every attempt
 * is a whole trial, so starting over after each success would be slow.
 */
export class Trials extends fc.Arbitrary<GeneratedTrial> {
  readonly #names: readonly (keyof GeneratedTrial)[];
  readonly #parts: readonly fc.Arbitrary<unknown>[];
  readonly #shrunk = new WeakSet<GeneratedTrial>();

  constructor(arbitraries: TrialArbitraries) {
    super();
    const defaults = {
      // They shrink in this order. Removing faults first makes all later attempts cheaper.
      faults: faultPlans(),
      actions: [],
      cluster: clusters(),
      settings: settings(),
      workload: workloads(),
      seed: fc.noShrink(fc.noBias(fc.nat(99_999))),
    };
    checkOptions("part of a trial", arbitraries, Object.keys(defaults));
    const parts = { ...defaults, ...arbitraries };
    for (const [name, part] of Object.entries(parts)) {
      if (part != null && typeof part !== "function") continue;
      throw new TypeError(
        `${name}: expected a value or a generator, such as the result of settings()`,
      );
    }
    this.#names = Object.keys(parts) as (keyof GeneratedTrial)[];
    this.#parts = Object.values(parts).map((part) =>
      isArbitrary(part) ? part : fc.constant(part),
    );
  }

  /** True if the trial is an attempt to shrink another one. */
  isShrunk(trial: GeneratedTrial): boolean {
    return this.#shrunk.has(trial);
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<GeneratedTrial> {
    const values = this.#parts.map((part) => part.generate(random, bias));
    return this.#assemble({ values, current: 0 });
  }

  canShrinkWithoutContext(_trial: unknown): _trial is GeneratedTrial {
    return false;
  }

  shrink(_trial: GeneratedTrial, context: unknown): fc.Stream<fc.Value<GeneratedTrial>> {
    const { values, current } = context as Context;
    const order = values.map((_, i) => (current + i) % values.length);
    return fc.Stream.of(...order).flatMap((i) => {
      const { value, context: ofPart } = values[i] as fc.Value<unknown>;
      return (this.#parts[i] as fc.Arbitrary<unknown>).shrink(value, ofPart).map((smaller) => {
        const candidate = this.#assemble({ values: values.with(i, smaller), current: i });
        this.#shrunk.add(candidate.value);
        return candidate;
      });
    });
  }

  #assemble(context: Context): fc.Value<GeneratedTrial> {
    const entries = this.#names.map((name, i) => [name, context.values[i]?.value]);
    const trial: GeneratedTrial = Object.fromEntries(entries);
    if (!Array.isArray(trial.faults)) throw new TypeError("faults: expected a list");
    const faults = aimAtWorkload(trial.faults, trial.workload);
    return new fc.Value(
      { ...trial, faults, settings: yieldingTo(trial.workload, trial.settings) },
      context,
    );
  }
}
