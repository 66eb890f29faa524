/** Building blocks for the generators: choices that shrink well, and validation of their options. */
import fc from "fast-check";
import { formatDuration, MILLISECOND, type Micros, parseDuration } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";

/** A fixed value, a list of values to choose from (simplest first), or any fast-check arbitrary. */
export type Choice<T> = T | readonly T[] | fc.Arbitrary<T>;

/** Duck typing, because the CommonJS and ES module builds of fast-check have separate classes. */
export function isArbitrary<T>(value: unknown): value is fc.Arbitrary<T> {
  return typeof (value as Partial<fc.Arbitrary<T>> | null | undefined)?.generate === "function";
}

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
  const steps = Math.max(1, Math.floor(most / least));
  return fc
    .noBias(fc.integer({ min: 1, max: steps }))
    .map((count) => formatDuration(count * least));
}

/** Parses a duration option. Throws RangeError. */
export function readDuration(name: string, text: string): Micros {
  const duration = typeof text === "string" ? parseDuration(text) : null;
  if (duration !== null && duration >= MILLISECOND) return duration;
  throw new RangeError(
    `${name}: expected a duration such as 500ms or 10s, not ${JSON.stringify(text)}`,
  );
}

/** Throws RangeError for the first of `names` that is not in `known`. */
export function checkNames(what: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const hint = suggestion(unknown, known) || ` Expected one of ${known.join(", ")}.`;
  throw new RangeError(`unknown ${what} "${unknown}".${hint}`);
}
