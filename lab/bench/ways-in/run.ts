/**
 * Runs generated sends and faults through every way in, and compares the counts with those that follow from each
 * case. It then sends random traffic to served clusters, and recounts it by key.
 *
 * Run `npm run bench -- ways-in --cases 300 --traffic 300`. `--seed` selects other cases. It exits with 1 if there
 * is any difference.
 */
import { parseArgs } from "node:util";
import fc from "fast-check";
import { generateCases } from "../../services/ways-in/testing/cases.ts";
import { miscountsOf, TRAFFIC } from "../../services/ways-in/testing/random-traffic.ts";
import { differencesOf } from "../../services/ways-in/testing/ways.ts";

const { values } = parseArgs({
  options: {
    cases: { type: "string", default: "100" },
    traffic: { type: "string", default: "100" },
    seed: { type: "string", default: "1" },
  },
});
const seed = Number(values.seed);

function compare<T>(
  name: string,
  cases: readonly T[],
  differences: (testCase: T) => string[],
): void {
  let differing = 0;
  for (const [i, testCase] of cases.entries()) {
    const lines = differences(testCase);
    for (const line of lines) console.log(`${name} ${i}: ${line}`);
    if (lines.length > 0) differing++;
  }
  console.log(`${differing} of ${cases.length} ${name}s differ`);
  if (differing > 0) process.exitCode = 1;
}

compare("case", generateCases(Number(values.cases), seed), (testCase) =>
  differencesOf(testCase).map((line) => `${testCase.mode}, ${testCase.incident}: ${line}`),
);
compare(
  "traffic sample",
  fc.sample(TRAFFIC, { numRuns: Number(values.traffic), seed, unbiased: true }),
  miscountsOf,
);
