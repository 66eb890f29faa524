/**
 * Measures how many planted safety bugs the tests in `properties/` catch in 60 CPU seconds each.
 *
 *     npm run bench -- planted [BUG]... [--harm] [--all] [--seconds 60] [--seed N] [--project FOLDER]
 *
 * The tests run in order, as shipped. Their claims then repeat with new seeds until the time is up. Each
 * run is first made without a bug, and then again with each bug that would have changed it. A bug is caught
 * if a run fails only with it, and is neither inconclusive nor due to a known bug. Its clock counts the run
 * with it where there was one, and otherwise the run without it.
 *
 * - `--harm` judges each bug as a user's variant is judged: only by harm to clients.
 * - `--all` plants all candidates, and not only the 20 that `properties/` missed in release 1.0.0.
 * - `--seed` replaces the tests' own seeds.
 * - `--test` runs only the tests whose names contain a text.
 * - `--project` measures another checkout.
 */
import "../../../bin/v8-flags.js";
import { parseArgs } from "node:util";
import { CANDIDATES } from "./bugs.ts";
import { plantedProperties } from "./bundle.ts";
import { MISSED_BY_1_0_0 } from "./selection.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    harm: { type: "boolean", default: false },
    all: { type: "boolean", default: false },
    seconds: { type: "string", default: "60" },
    seed: { type: "string" },
    test: { type: "string", default: "" },
    project: { type: "string", default: "." },
  },
});

const usual = values.all ? CANDIDATES.map(({ name }) => name) : MISSED_BY_1_0_0;
const bugs = (positionals.length > 0 ? positionals : usual).map((name) => {
  const bug = CANDIDATES.find((candidate) => candidate.name === name);
  if (bug === undefined) throw new RangeError(`no planted bug is called ${name}`);
  return bug;
});
const search = await plantedProperties(values.project, bugs);
const results = search({
  names: bugs.map(({ name }) => name),
  seconds: Number(values.seconds),
  seed: values.seed === undefined ? undefined : Number(values.seed),
  byHarm: values.harm,
  test: values.test,
});
for (const { name, changedRuns, caught } of results) {
  const outcome =
    caught === null
      ? `missed, in ${changedRuns} changed runs`
      : `caught after ${caught.seconds.toFixed(0)} s by "${caught.test}": ${caught.message}`;
  console.log(`${name}: ${outcome}`);
}
console.log(`${results.filter(({ caught }) => caught !== null).length} of ${bugs.length} caught`);
