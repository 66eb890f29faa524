/** Building blocks for the generators: choices that shrink well. */
import * as fc from "fast-check";
import { formatDuration, type Micros } from "../../sim/index.ts";
import { isArbitrary } from "./options.ts";

/** A fixed value, a list of values to choose from (simplest first), or any fast-check arbitrary. */
export type Choice<T> = T | readonly T[] | fc.Arbitrary<T>;

/** Picks one of `values`. Unlike `fc.constantFrom`, it shrinks through all earlier values. */
export function oneOf<T>(values: readonly T[]): fc.Arbitrary<T> {
  if (values.length === 0) throw new RangeError("expected at least one value to choose from");
  return fc.noBias(fc.nat(values.length - 1)).map((index) => values[index] as T);
}

export function choose<T>(choice: Choice<T>): fc.Arbitrary<T> {
  if (isArbitrary<T>(choice)) return choice;
  return Array.isArray(choice) ? oneOf(choice as readonly T[]) : fc.constant(choice as T);
}

/** Durations from `least` to `most`, in multiples of `least`. They shrink toward `least`. */
export function durations(least: Micros, most: Micros): fc.Arbitrary<string> {
  if (most < least) return fc.constant(formatDuration(most));
  const steps = Math.floor(most / least);
  return fc
    .noBias(fc.integer({ min: 1, max: steps }))
    .map((count) => formatDuration(count * least));
}
