/** Times and numbers as the page writes them. */
export { grouped, plural } from "../../../util/numbers.ts";

/**
 * Seconds with as many digits as the span of sight makes sensible. Cut off and not rounded, as on the
 * command line: a moment has one name.
 */
export function seconds(micros: number, digits = 6): string {
  const whole = Math.floor(micros / 10 ** (6 - digits));
  return `${(whole / 10 ** digits).toFixed(digits)} s`;
}

/** Digits after the point that tell pixels apart in a span of so many microseconds. */
export function digitsFor(span: number): number {
  if (span > 20e6) return 1;
  if (span > 2e6) return 2;
  if (span > 20e3) return 4;
  return 6;
}

/** `5.2 ms`, `1.5 s`. */
export function duration(micros: number): string {
  if (micros < 1000) return `${micros} µs`;
  if (micros < 1e6) return `${Number((micros / 1000).toFixed(2))} ms`;
  return `${Number((micros / 1e6).toFixed(3))} s`;
}
