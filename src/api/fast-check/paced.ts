/**
 * Passes a trial's pace to its arbitraries.
 *
 * The parts of a trial are separate arbitraries, which users may wrap with `map`, `filter` or `fc.oneof`. Only
 * the source of randomness reaches them through every wrapper, so the pace is attached to it.
 */
import * as fc from "fast-check";
import { LOAD, type Pace } from "./pace.ts";
import type { Shrinks } from "./versions.ts";

const paces = new WeakMap<fc.Random, Pace>();

/** Returns a copy of `random` from which the generators produce values at this pace. */
export function withPace(random: fc.Random, pace: Pace): fc.Random {
  const { clone } = Object.getPrototypeOf(random) as fc.Random;
  const copy = clone.call(random);
  paces.set(copy, pace);
  // While `chain` shrinks, it generates again from a clone.
  copy.clone = () => withPace(copy, pace);
  return copy;
}

/** Generates and shrinks each value with the arbitrary that `create` returns for the pace. */
export class Paced<T> extends fc.Arbitrary<T> {
  readonly #create: (pace: Pace) => fc.Arbitrary<T>;
  readonly #usual: fc.Arbitrary<T>;

  constructor(create: (pace: Pace) => fc.Arbitrary<T>) {
    super();
    this.#create = create;
    this.#usual = create({ scale: 1, load: LOAD, longFault: null });
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<T> {
    const pace = paces.get(random);
    const source = pace === undefined ? this.#usual : this.#create(pace);
    return withSource(source.generate(random, bias), source);
  }

  canShrinkWithoutContext(_value: unknown): _value is T {
    return false;
  }

  shrink(value: T, context: unknown): Shrinks<T> {
    const { source = this.#usual, inner } = (context ?? {}) as {
      source?: fc.Arbitrary<T>;
      inner?: unknown;
    };
    return source.shrink(value, inner).map((smaller) => withSource(smaller, source));
  }
}

function withSource<T>({ value, context }: fc.Value<T>, source: fc.Arbitrary<T>): fc.Value<T> {
  return new fc.Value(value, { source, inner: context });
}

/** Replaces a value of a `Paced` whose source shrinks by the value alone. */
export function editedValue<T>({ context }: fc.Value<T>, value: T): fc.Value<T> {
  return new fc.Value(value, { ...(context as object), inner: undefined });
}
