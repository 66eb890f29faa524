/**
 * Benchmarks the real client libraries. Run `npm run bench -- clients PART [LIBRARY...]`, where a library is
 * anything that `--clients` accepts, including your own driver. SEEDS changes the number of seeds.
 *
 * - `repeat`: ten seeds, run again under load. LOAD is the number of busy threads (repeat.ts).
 * - `planted`: three bugs, planted with the library's options (bugs.ts).
 * - `fixed`: a bug of franz-go, in the last version that has it and in the next one (bugs.ts).
 * - `cost`: the CPU time of five seeds of each workload, including all processes (cost.ts).
 * - `search`: 100 seeds of each workload, with the defaults and the safest settings (search.ts). It appends
 *   each trial to the file ROWS, and does not repeat one that has held there.
 * - `recheck`: two seeds of each row of that table and every trial that did not hold, compared with ROWS.
 * - `oracle [SCENARIO...]`: five seeds on the real Java client, next to twenty on its model (oracle.ts).
 * - `faults [KIND...]`: each single fault on four clusters, with Java's clients and the model's (faults.ts).
 *   ROWS keeps Java's results for the next run.
 *
 * Without a part, it runs the first four. It exits with 1 if a line starts with FAILED.
 */
import { CLIENT_LIBRARIES } from "../../../src/scenario/clients/clients-schema.ts";
import { findFixedBug, findPlantedBugs } from "./bugs.ts";
import { compareCosts } from "./cost.ts";
import { compareFaults } from "./faults.ts";
import { compareWithModel } from "./oracle.ts";
import { checkRepeats } from "./repeat.ts";
import { recheck, search } from "./search.ts";

const [part, ...names] = process.argv.slice(2);
const libraries = names.length > 0 ? names : CLIENT_LIBRARIES;
const PARTS: { readonly [name: string]: () => unknown } = {
  repeat: () => checkRepeats(libraries),
  planted: () => findPlantedBugs(libraries),
  fixed: findFixedBug,
  cost: () => compareCosts(libraries),
  search: () => search(libraries),
  recheck: () => recheck(libraries),
  oracle: () => compareWithModel(names),
  faults: () => compareFaults(names),
};

for (const name of part === undefined ? Object.keys(PARTS).slice(0, 4) : [part]) {
  const run = PARTS[name];
  if (run === undefined) throw new Error(`expected one of ${Object.keys(PARTS).join(", ")}`);
  await run();
}
