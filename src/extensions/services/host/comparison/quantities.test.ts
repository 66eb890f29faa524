import { expect, test } from "vitest";
import { isOnlyStamped } from "./quantities.ts";

test.each([
  ["2026-01-01T00:00:20.441Z", "2026-01-01T00:00:07Z", true],
  ["Thu, 01 Jan 2026 00:00:20 GMT", "Thu, 01 Jan 2026 00:00:07 GMT", true],
  ["1767225620441", "1767225607000", true],
  ["6955b914aa00bb11cc000012", "6955b907aa00bb11cc000011", true],
  ["x7k2p9q", "m3zz81a", true],
  ["2026-03-02T00:00:20Z", "2026-01-31T00:00:07Z", false],
  ["2026-03-01T00:00:20Z", "2026-02-28T23:59:50Z", true],
  ["2026-01-01T00:00:20Z", "2025-12-31T23:59:50Z", true],
  ["1998", "999", false],
  ["12.50 EUR", "9 EUR", false],
  ["inv-8", "inv-7", false],
  ["1767225607000,1767225620441,", "1767225607000,", false],
])("whether %s is only another stamp than %s", (actual, expected, isStamp) => {
  expect(isOnlyStamped({ actual: [actual], expected: [expected] }, 60e6)).toBe(isStamp);
});
