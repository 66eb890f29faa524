/** Formats times and numbers for the page. */
export { grouped, plural } from "../../../util/numbers.ts";

/** Formats a time in seconds. It truncates instead of rounding, to match the command line. */
export function seconds(micros: number, digits = 6): string {
  const whole = Math.floor(micros / 10 ** (6 - digits));
  return `${(whole / 10 ** digits).toFixed(digits)} s`;
}

/** Returns the number of decimals needed to distinguish pixels in a range of microseconds. */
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
