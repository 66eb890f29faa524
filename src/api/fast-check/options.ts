/** Validates the options of generators and clusters. It also works without fast-check installed. */
import type * as fc from "fast-check";
import { MILLISECOND, type Micros, parseDuration } from "../../sim/index.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { suggestion } from "../../util/nearest.ts";

/** Duck typing, because the CommonJS and ES module builds of fast-check have separate classes. */
export function isArbitrary<T>(value: unknown): value is fc.Arbitrary<T> {
  return typeof (value as Partial<fc.Arbitrary<T>> | null | undefined)?.generate === "function";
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

/** Throws unless `options` is a plain object with only `known` names. A generator in its place is an error. */
export function checkOptions(what: string, options: unknown, known?: readonly string[]): void {
  const isPlain = typeof options === "object" && options !== null && !Array.isArray(options);
  if (!isPlain || isArbitrary(options)) {
    throw new TypeError(`${what}: expected an object of names and values`);
  }
  if (known === undefined) return;
  if ("timeouts" in options && !known.includes("timeouts")) {
    throw new RangeError(
      `unknown ${what} "timeouts". It is an option of the cluster, as in clusters({ timeouts: "default" }).`,
    );
  }
  checkNames(what, Object.keys(options), known);
}

/** Throws RangeError unless `list` is an array with at least one entry. */
export function checkList(name: string, list: unknown, entry: string): void {
  if (Array.isArray(list) && list.length > 0) return;
  throw new RangeError(`${name}: expected a list with at least one ${entry}`);
}

/** Throws RangeError unless `count` is a whole number of at least `least`. */
export function checkCount(name: string, count: number, least: number): void {
  if (Number.isInteger(count) && count >= least) return;
  throw new RangeError(`${name}: expected a whole number of at least ${least}, not ${count}`);
}

/** Interprets what a test returned. Throws TypeError if that is neither a pass nor a failure. */
export function isPass(verdict: unknown, test: string): boolean {
  if (verdict === undefined || typeof verdict === "boolean") return verdict !== false;
  const isObject = typeof verdict === "object" && verdict !== null;
  // Chai and Vitest return the assertion that passed, for chaining.
  if (isObject && "__flags" in verdict) return true;
  const found = isObject ? "an object" : firstLineOf(verdict) || "an empty value";
  throw new TypeError(`${test} must return true, false or nothing, not ${found}`);
}
