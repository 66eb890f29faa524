/**
 * Reports the branches of src/model that generated trials never take. A branch is one way through an `if`, a
 * `switch`, a `?:`, a default value, or an operand of `&&`, `||` or `??`, as Istanbul counts them.
 *
 * `npm run bench -- coverage` runs seeds 1 to 200 of `swarm`, and prints a row for each file. `--list TEXT`
 * also prints each missed branch of the files whose path contains TEXT, and `--json FILE` saves all branches.
 * `--seeds`, `--from` and `--scenario` select other trials.
 * `unreachable.ts` lists the branches that no trial can take. The benchmark fails if one is taken.
 */
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { type Branch, Branches } from "./branches.ts";
import { instrumentedModel } from "./instrumented-model.ts";
import { isListed, wrongEntries } from "./unreachable.ts";

const { values } = parseArgs({
  options: {
    seeds: { type: "string", default: "200" },
    from: { type: "string", default: "1" },
    scenario: { type: "string", default: "scenarios/swarm.yaml" },
    list: { type: "string" },
    json: { type: "string" },
  },
});

const missed = (branches: readonly Branch[]): Branch[] =>
  branches.filter((one) => !one.isTaken && !isListed(one));

const share = (part: number, whole: number): string => `${((100 * part) / whole).toFixed(1)}%`;

function row(name: string, branches: readonly Branch[]): string {
  const taken = share(branches.filter(({ isTaken }) => isTaken).length, branches.length);
  return `${String(missed(branches).length).padStart(6)} of ${String(branches.length).padEnd(6)}${taken.padStart(6)}  ${name}`;
}

const branches = new Branches();
const runSeed = await instrumentedModel(branches.instrument);

function problemsOf(scenario: string, seed: string): string[] {
  try {
    const { violations, why } = runSeed(scenario, seed);
    const problems = violations.map(({ check, observed }) => `violates ${check}: ${observed}`);
    return why === null ? problems : [...problems, `is inconclusive: ${why}`];
  } catch (error) {
    return [`throws ${error}`];
  }
}

for (let i = 0; i < Number(values.seeds); i++) {
  const seed = Number(values.from) + i;
  for (const problem of problemsOf(values.scenario, String(seed)))
    console.log(`seed ${seed} ${problem}`);
}

const all = branches.all();
if (values.json !== undefined) writeFileSync(values.json, JSON.stringify(all));
const files = [...new Set(all.map(({ path }) => path))]
  .map((path) => [path, all.filter((one) => one.path === path)] as const)
  .filter(([, own]) => missed(own).length > 0)
  .sort(([, a], [, b]) => missed(b).length - missed(a).length);
console.log("Missed branches  Taken  File");
for (const [path, own] of files) {
  console.log(row(path, own));
  if (values.list === undefined || !path.includes(values.list)) continue;
  for (const { line, text } of missed(own)) console.log(`${String(line).padStart(28)}: ${text}`);
}
console.log(row(`in all, for ${values.seeds} seeds of ${values.scenario}`, all));
const listed = all.filter(isListed).length;
console.log(`${listed} more (${share(listed, all.length)}) are listed as unreachable`);
for (const problem of wrongEntries(all)) {
  console.log(problem);
  process.exitCode = 1;
}
