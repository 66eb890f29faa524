/**
 * `npm run bench -- findings [TRIALS] [SEED]`: reads the screens of generated trials with two or three harmful
 * faults, and recounts their health. It prints every problem, and exits with 1 if there is one.
 */
import { prolongingFaults, screenProblems } from "../../causes/screen-oracle.ts";
import { sampleSeveralFaults, textOf } from "../../causes/several-faults.ts";
import { compareHealth } from "../../recount/health.ts";
import { resolved } from "../../recount/scenarios.ts";

const [trials = 1000, seed = 1] = process.argv.slice(2).map(Number);
const counts = {
  trials,
  withSeveralHarms: 0,
  withSeveralCauses: 0,
  withUnknownCause: 0,
  wrongScreens: 0,
  wrongHealth: 0,
  prolongingFaults: 0,
  unnamed: 0,
};

for (const trial of sampleSeveralFaults(trials, seed)) {
  const text = textOf(trial);
  const { result, differences } = compareHealth({
    scenario: resolved({ text, seed: trial.seed }),
    seed: trial.seed,
  });
  const problems = screenProblems(result);
  const { harmedRecords = [], outcome } = result;
  const harms = new Set([
    ...harmedRecords.map(({ figure }) => figure),
    ...outcome.outages.map(({ of }) => of),
  ]);
  const causes = new Set(harmedRecords.map(({ figure, cause }) => `${figure} ${cause?.name}`));
  const prolonging = prolongingFaults(trial, result);
  const unnamed = prolonging
    .filter(({ isNamed }) => !isNamed)
    .map(({ fault }) => `${fault} is not named`);
  const unknown = harmedRecords
    .filter(({ cause }) => cause === null)
    .map(({ figure }) => `${figure} has no cause`);
  if (harms.size > 1) counts.withSeveralHarms++;
  if (causes.size > new Set(harmedRecords.map(({ figure }) => figure)).size)
    counts.withSeveralCauses++;
  if (unknown.length > 0) counts.withUnknownCause++;
  if (problems.length > 0) counts.wrongScreens++;
  if (differences.length > 0) counts.wrongHealth++;
  counts.prolongingFaults += prolonging.length;
  counts.unnamed += unnamed.length;
  for (const problem of [...problems.slice(0, 1), ...differences, ...unnamed, ...unknown])
    console.log(`trial ${trial.seed}: ${problem}`);
}
console.log(counts);
process.exitCode = counts.wrongScreens + counts.wrongHealth > 0 ? 1 : 0;
