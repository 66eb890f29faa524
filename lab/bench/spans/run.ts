/**
 * Confirms the spans of outages in 1,000 trials with up to three faults: `npm run bench -- spans`.
 * It exits with 1 if a state or a figure of health was false, or if 2% of the outages' time has an unknown cause.
 * `--trials` and `--seed` select other trials, and `--keep FOLDER` saves the scenarios under their seeds.
 */
import "../../../bin/v8-flags.js";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { SECOND } from "../../../src/sim/index.ts";
import { runTrial } from "../../../src/trial/trial.ts";
import { overlookedObstacles, spanProblems } from "../../outages/confirm.ts";
import { healthProblems } from "../../outages/plain-health.ts";
import { outageScenario } from "../../outages/scenarios.ts";
import { resolved } from "../../recount/scenarios.ts";

const { values } = parseArgs({
  options: {
    trials: { type: "string", default: "1000" },
    seed: { type: "string", default: "1" },
    keep: { type: "string" },
  },
});
const times = new Map<string, number>();
const counts = { outages: 0, spans: 0, wrong: 0, time: 0 };
for (let i = 0; i < Number(values.trials); i++) {
  const seed = String(Number(values.seed) + i);
  const text = outageScenario(seed);
  if (values.keep !== undefined) writeFileSync(join(values.keep, `${seed}.yaml`), text);
  const options = { scenario: resolved({ text, seed }), seed, invariants: false };
  const result = runTrial(options);
  const { outages } = result.outcome;
  counts.outages += outages.length;
  for (const { from, to, state, description } of outages.flatMap(({ spans }) => spans)) {
    counts.spans++;
    counts.time += to - from;
    times.set(state, (times.get(state) ?? 0) + to - from);
    if (state === "unknown" && to - from > 3 * SECOND)
      console.log(`trial ${seed}: ${from} to ${to}: ${description}`);
  }
  const [problem] = [
    ...spanProblems(options, outages),
    ...overlookedObstacles(options, outages),
    ...healthProblems(options, result),
  ];
  if (problem === undefined) continue;
  counts.wrong++;
  console.log(`trial ${seed}: ${problem}`);
}
for (const [state, time] of [...times].sort((a, b) => b[1] - a[1]))
  console.log(`${((100 * time) / counts.time).toFixed(2).padStart(6)}%  ${state}`);
console.log(
  `${counts.outages} outages had ${counts.spans} spans. ${counts.wrong} trials had a false statement.`,
);
process.exitCode = counts.wrong === 0 && (times.get("unknown") ?? 0) < 0.02 * counts.time ? 0 : 1;
