/** Tests confidence intervals against published values, and the estimates that are based on them. */
import { expect, test } from "vitest";
import { chanceOfNewFailure, quietSeeds, rateOf } from "./odds.ts";

test.each([
  // These values come from tables of exact binomial limits.
  [0, 10, 0, 0.3085],
  [1, 10, 0.0025, 0.445],
  [5, 10, 0.1871, 0.8129],
  [10, 10, 0.6915, 1],
  [4, 1000, 0.0011, 0.0102],
])("%i of %i: between %f and %f", (shown, seeds, low, high) => {
  const rate = rateOf(shown, seeds);
  expect(rate.low).toBeCloseTo(low, 3);
  expect(rate.high).toBeCloseTo(high, 3);
});

test("stays precise with many trials", () => {
  const { low, high } = rateOf(50, 1_000_000);
  expect([low * 1e6, high * 1e6].map(Math.round)).toEqual([37, 66]);
});

test("ruling out a 1 in 100 bug with 95 % confidence takes about 300 passing seeds", () => {
  expect(quietSeeds(0.01, 0.95)).toBe(299);
  expect(quietSeeds(1, 0.99)).toBe(1);
});

test("the number of kinds seen only once estimates how many are still unseen", () => {
  expect(chanceOfNewFailure([40, 12, 7], 1_000, 1_000)).toBe(0);
  expect(chanceOfNewFailure([40, 1, 1], 1_000, 1_000)).toBeCloseTo(0.865, 2);
  expect(chanceOfNewFailure([], 1_000, 100)).toBeCloseTo(0.26, 2);
});
