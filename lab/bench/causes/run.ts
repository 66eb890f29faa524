/**
 * Tests the printed causes of losses and outages against twins (lab/causes/oracle.ts). Run
 * `npm run bench -- causes` for 1,000 trials with one harmful fault, or add `--clients LIBRARY` for 50.
 * It exits with 1 if fewer than 95% name that fault, or if any blames a harmless one.
 *
 * `--trials` and `--seed` select other trials, `--only 3,7` repeats some, and `--keep FOLDER` saves the
 * scenarios that failed. A scenario's number is also its seed.
 */
import "../../../bin/v8-flags.js";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { sampleCases, scenarioText } from "../../causes/cases.ts";
import { type Grade, gradeCauses } from "../../causes/oracle.ts";

const { values } = parseArgs({
  options: {
    clients: { type: "string", default: "model" },
    trials: { type: "string" },
    seed: { type: "string", default: "1" },
    only: { type: "string" },
    keep: { type: "string" },
  },
});
const wanted = Number(values.trials ?? (values.clients === "model" ? 1000 : 50));
const all: Grade[] = [];
let [generated, graded] = [0, 0];
for (const one of sampleCases(values.clients, 5 * wanted, Number(values.seed))) {
  if (values.only?.split(",").includes(one.seed) === false) continue;
  const grades = gradeCauses(one);
  generated++;
  all.push(...grades);
  for (const { harm, grade, details } of grades.filter(({ grade }) => grade !== "named")) {
    console.log(`trial ${one.seed}, ${harm}, ${grade}: ${details}\n`);
    if (values.keep !== undefined)
      writeFileSync(join(values.keep, `${one.seed}.yaml`), scenarioText(one));
  }
  if (grades.length > 0 && ++graded === wanted) break;
}
console.log(`${graded} of ${generated} generated trials had exactly one harmful fault`);
if (graded < wanted && values.only === undefined) process.exitCode = 1;
for (const harm of ["loss", "outage"]) {
  const grades = all.filter((one) => one.harm === harm);
  const count = (of: Grade["grade"]): number => grades.filter(({ grade }) => grade === of).length;
  console.log(
    `${harm}: ${count("named")} of ${grades.length} name it, ${count("shared")} name one that added to it, ${count("wrong")} blame a harmless one`,
  );
  if (count("named") < 0.95 * grades.length || count("wrong") > 0) process.exitCode = 1;
}
