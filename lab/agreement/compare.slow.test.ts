/** `npm run bench -- agreement` runs thousands of the generated trials. */
import { expect, test } from "vitest";
import { withFresh } from "../../src/util/testing/samples.ts";
import { compareWithSearch, reproductionOf } from "./compare.ts";
import { isSafe } from "./settings.ts";
import { generateTrials } from "./trials.ts";

const TRIALS = 120;

test("the search denies no harm that a generated trial has", () => {
  const comparisons = withFresh(generateTrials(1, TRIALS), (seed) =>
    generateTrials(seed, 500),
  ).flatMap(compareWithSearch);
  const denied = comparisons.filter(({ agreement }) => agreement === "denied");
  expect(denied.map(reproductionOf)).toEqual([]);

  // Harmless trials or inconclusive answers would contradict nothing either.
  const found = comparisons.filter(({ agreement }) => agreement === "found");
  expect(found.length).toBeGreaterThan(TRIALS / 20);
  expect(new Set(found.map(({ harm }) => harm))).toEqual(new Set(["loss", "reorder", "duplicate"]));
  expect(found.filter(({ trial }) => isSafe(trial.settings)).length).toBeGreaterThan(0);
}, 900_000);
