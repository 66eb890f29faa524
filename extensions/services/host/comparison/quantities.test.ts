import { expect, test } from "vitest";
import { isLaterBy, isLaterInDayBy, isOnlyStamped, isPartOfTime } from "./quantities.ts";

test.each([
  ["2026-01-01T00:00:20.441Z", "2026-01-01T00:00:07Z", true],
  ["1767225620441", "1767225607000", true],
  ["6955b914aa00bb11cc000012", "6955b907aa00bb11cc000011", true],
  ["mug,hat", "pen", false],
  ["2026-01-01T01:00:20Z", "2026-01-01T00:00:07Z", false],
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

test.each([
  ["7325", "4", true],
  ["took 7.33 s on try 1", "took 0.004 s on try 1", true],
  ["36625", "20", false],
  ["325", "4", false],
  ["7325 EUR", "4 USD", false],
])("whether %s is 7,321 milliseconds later than %s", (value, other, isLater) => {
  expect(isLaterBy(value, other, [7321])).toBe(isLater);
});

test.each([
  ["20260102_000104", "20260101_000057", true],
  ["02.01.26 00h01m04s", "01.01.26 00h00m57s", true],
  ["000003.500", "235956.100", true],
  ["20260101_000114", "20260101_000057", false],
  ["000104: 45 EUR", "000057: 12 EUR", false],
  ["863837", "863830", false],
])("whether %s is 7,321 milliseconds later in its day than %s", (value, other, isLater) => {
  expect(isLaterInDayBy(value, other, [7321])).toBe(isLater);
});

test.each([
  ["at.nanos", { "at.seconds": "1767225607", "at.nanos": "5000" }, true],
  ["price.nanos", { "price.units": "12", "price.nanos": "5000", at: "1767225607" }, false],
  ["amount", { amount: "500", at: "1767225607" }, false],
])("whether %s is a part of a time in %j", (path, fields, isPart) => {
  expect(isPartOfTime(path, { fields: Object.entries(fields) })).toBe(isPart);
});
