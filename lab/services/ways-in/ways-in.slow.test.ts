/** The same sends and faults give the same counts through every way in. `npm run bench -- ways-in` runs more cases. */
import { expect, test } from "vitest";
import { generateCases, ROUND } from "./testing/cases.ts";
import { differencesOf } from "./testing/ways.ts";

test.each(generateCases(ROUND, 1))("all ways in agree with $mode: $incident", (testCase) => {
  expect(differencesOf(testCase)).toEqual([]);
});
