/**
 * Compares the results of generated trials with an independent recount, and tests their reasons against the
 * trace. Run `npm run bench -- recount --trials 3000`. It exits with 1 if there is any difference.
 *
 * One trial in five is a seed of `swarm`, and the others come from lab/recount/scenarios.ts.
 * `--seed` selects other trials, and `--keep FOLDER` saves the scenarios that differ.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import fc from "fast-check";
import { compareWithRecount } from "../../recount/compare.ts";
import { resolved, SCENARIOS } from "../../recount/scenarios.ts";

const { values } = parseArgs({
  options: {
    trials: { type: "string", default: "300" },
    seed: { type: "string", default: "1" },
    only: { type: "string" },
    keep: { type: "string" },
  },
});
const swarm = readFileSync("scenarios/swarm.yaml", "utf8");
const trials = fc
  .sample(SCENARIOS, { numRuns: Number(values.trials), seed: Number(values.seed) })
  .map((trial, i) => ({ ...trial, ...(i % 5 === 4 ? { text: swarm } : {}), number: i + 1 }))
  .filter(({ number }) => values.only?.split(",").includes(String(number)) ?? true);

const totals = { differing: 0, figures: 0, exact: 0 };
const seen = new Map<string, number>();
for (const trial of trials) {
  const { result, differences, figures, exact } = compareWithRecount(resolved(trial), trial.seed);
  const { lost, deleted, duplicated, outOfOrder, skipped, reprocessed, refused, longestOutage } =
    result.outcome;
  const amounts = {
    lost,
    deleted,
    duplicated,
    outOfOrder,
    skipped,
    reprocessed,
    refused,
    longestOutage,
    [result.status]: 1,
  };
  for (const [name, amount] of Object.entries(amounts))
    if (amount > 0) seen.set(name, (seen.get(name) ?? 0) + 1);
  totals.figures += figures;
  totals.exact += exact;
  const violations = new Set(result.violations.map(({ check }) => `${check} was violated`));
  if (differences.length > 0) totals.differing++;
  if (differences.length + violations.size === 0) continue;
  const name = `trial ${trial.number} (${result.scenario.name}, seed ${trial.seed})`;
  for (const line of [...differences, ...violations]) console.log(`${name}: ${line}`);
  if (values.keep !== undefined)
    writeFileSync(join(values.keep, `${trial.number}.yaml`), trial.text);
}
console.log(`${totals.differing} of ${trials.length} trials differ`);
console.log(
  `${totals.exact} of ${totals.figures} figures were compared exactly, and the others with a range`,
);
console.log(`Trials with ${[...seen].map(([name, count]) => `${name}: ${count}`).join(", ")}`);
process.exitCode = totals.differing === 0 ? 0 : 1;
