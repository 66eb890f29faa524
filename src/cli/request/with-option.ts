/** Parses `--with key=value,value` into every combination of settings. */

import type { Override } from "../../scenario/overrides.ts";
import { UsageError } from "../../util/usage-error.ts";

/** More columns than this would be unreadable. */
export const COMBINATIONS_MAX = 24;

/**
 * Returns one list of settings per combination, with the last key varying fastest. Throws
 * UsageError.
 */
export function readWith(arguments_: readonly string[]): Override[][] {
  const valuesOf = new Map<string, string[]>();
  for (const argument of arguments_) {
    const [key, values] = readAlternatives(argument);
    const known = valuesOf.get(key) ?? [];
    const twice = values.find((value, i) => known.includes(value) || values.indexOf(value) < i);
    if (twice !== undefined) throw new UsageError(`--with ${argument}: ${twice} is listed twice`);
    valuesOf.set(key, [...known, ...values]);
  }
  const sizes = [...valuesOf.values()].map(({ length }) => length);
  const combinations = sizes.reduce((product, size) => product * size, 1);
  if (combinations > COMBINATIONS_MAX) {
    const product = sizes.length === 1 ? "" : `${sizes.join(" x ")} = `;
    throw new UsageError(
      `--with: ${product}${combinations} combinations: expected at most ${COMBINATIONS_MAX}`,
    );
  }
  let all: Override[][] = [[]];
  for (const [key, values] of valuesOf) {
    all = all.flatMap((settings) => values.map((value) => [...settings, { key, value }]));
  }
  return all;
}

/** Commas in quotes are part of a value: `cleanup.policy="compact,delete",delete`. */
const COMMA = /,(?=(?:[^"]*"[^"]*")*[^"]*$)/;

function readAlternatives(argument: string): [key: string, values: string[]] {
  const equals = argument.indexOf("=");
  const key = argument.slice(0, Math.max(0, equals)).trim();
  const values = argument
    .slice(equals + 1)
    .split(COMMA)
    .map((value) => value.trim().replace(/^"(.*)"$/, "$1"));
  if (key === "" || values.includes("")) {
    throw new UsageError(
      `--with ${argument}: expected key=value,value, as in replica.lag.time.max.ms=10000,30000`,
    );
  }
  return [key, values];
}
