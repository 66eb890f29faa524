/** The same sends and faults give the same counts through every way in. `npm run bench -- ways-in` runs more cases. */
import { expect, test } from "vitest";
import { subset, withFresh } from "../../../src/util/testing/samples.ts";
import { generateCases, ROUND } from "./testing/cases.ts";
import { differencesOf } from "./testing/ways.ts";

// The gate has each incident once, and alternates between the control planes.
const SAMPLE = subset(generateCases(ROUND, 1), (_, i) => i % 4 === 0 || i % 4 === 3);

test.each(withFresh(SAMPLE, (seed) => generateCases(2 * ROUND, seed)))(
  "all ways in agree with $mode: $incident",
  (testCase) => {
    expect(differencesOf(testCase)).toEqual([]);
  },
);
