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
 *
 * `--swarm` measures this checkout's scenario `swarm` instead, against the bugs in `swarm-bugs.ts`.
 *
 *     npm run bench -- planted --swarm [BUG]... [--seconds 120] [--seed 1]
 *
 * Consecutive seeds run, starting at `--seed`. Each first runs without a bug, which shows the bugs that would
 * have changed it. Those are reached. It then runs again with each of them that is uncaught and has time
 * left. A bug is caught if a check or an assertion fails only with it, so an inconclusive trial does not
 * count. Its clock runs as above, and no trial starts after 120 CPU seconds.
 */
import "../../../bin/v8-flags.js";
import { parseArgs } from "node:util";
import { CANDIDATES, type PlantedBug } from "./bugs.ts";
import { plantedProperties } from "./bundle.ts";
import { MISSED_BY_1_0_0 } from "./selection.ts";
import { measureSwarm } from "./swarm.ts";
import { SWARM_BUGS } from "./swarm-bugs.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    swarm: { type: "boolean", default: false },
    harm: { type: "boolean", default: false },
    all: { type: "boolean", default: false },
    seconds: { type: "string" },
    seed: { type: "string" },
    test: { type: "string", default: "" },
    project: { type: "string", default: "." },
  },
});

/** Returns the bugs that the command line names, or else the usual ones. */
function chosen(
  candidates: readonly PlantedBug[],
  usual: readonly string[] = candidates.map(({ name }) => name),
): PlantedBug[] {
  return (positionals.length > 0 ? positionals : usual).map((name) => {
    const bug = candidates.find((candidate) => candidate.name === name);
    if (bug === undefined) throw new RangeError(`no planted bug is called ${name}`);
    return bug;
  });
}

async function measureProperties(bugs: readonly PlantedBug[]): Promise<void> {
  const search = await plantedProperties(values.project, bugs);
  const results = await search({
    names: bugs.map(({ name }) => name),
    seconds: Number(values.seconds ?? 60),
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
}

if (values.swarm) {
  if (values.harm || values.all || values.test !== "" || values.project !== ".")
    throw new RangeError("--swarm takes only bugs, --seconds and --seed");
  await measureSwarm(chosen(SWARM_BUGS), Number(values.seconds ?? 120), Number(values.seed ?? 1));
} else await measureProperties(chosen(CANDIDATES, values.all ? undefined : MISSED_BY_1_0_0));
