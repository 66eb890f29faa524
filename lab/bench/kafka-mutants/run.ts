/**
 * Tests `kafka-search`, the grid and the checks with mutants of Kafka's classes that PIT chose:
 * `npm run bench -- kafka-mutants`. `--mutants`, `--seeds` and `--cells` set the size, and `--sample` draws
 * other mutants.
 *
 * One warm image has all mutants, each behind a switch. A first pass without any notes the seeds in which
 * each would act differently from Kafka, and a mutant then runs only those. Its trial is the same as that
 * of the first pass until it acts, so equal fingerprints mean that it changed no event.
 *
 * Read the survivors to tell the harmless from the missed. They take most of the time, so start with
 * `--trials 4`, which limits each mutant, and finish those that could do harm with `--only 3,17`. No trial
 * runs twice while the sources stay the same.
 */

import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { classPathOf, fetchKafka } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import { isUnreached } from "../../../src/campaign/workers/task.ts";
import { DECISIONS } from "../kafka-coverage/probed-search.ts";
import { javaTool } from "../mutations/java-tool.ts";
import { RELEASE } from "../mutations/mutations.ts";
import { firstCells } from "../overlaps/first-cells.ts";
import { cpuSecondsOf } from "../real/process-tree.ts";
import { OUTCOMES, outcomeOf } from "./outcome.ts";
import { NO_MUTANT, OF_GRID, trialRunner } from "./trials.ts";

const PIT = "org.pitest:pitest:1.30.2";

const { values } = parseArgs({
  options: {
    mutants: { type: "string", default: "30" },
    seeds: { type: "string", default: "1..30" },
    cells: { type: "string", default: "80" },
    sample: { type: "string", default: "1" },
    trials: { type: "string", default: "Infinity" },
    only: { type: "string" },
  },
});
const [from = 1, to = from] = values.seeds.split("..").map(Number);

const folder = resolve("store", "kafka-mutants");
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
const draw = await javaTool("lab/bench/kafka-mutants/Sample.java", PIT, folder);
const jars = classPathOf(await fetchKafka(RELEASE, console.error));
await draw([jars, folder, DECISIONS, values.mutants, values.sample]);
console.error(`to run mutant N alone, use --patch ${join(folder, "N")}`);
const [population, ...rows] = readFileSync(join(folder, "sample.tsv"), "utf8").trim().split("\n");

const run = await trialRunner(join(folder, "all"));
const seeds = Array.from({ length: to - from + 1 }, (_, i) => String(from + i));
const cells = firstCells(Number(values.cells), OF_GRID);
// The searches alternate, so that `--trials` leaves a mutant some of each.
const mixed = [...seeds.entries(), ...cells.entries()].sort(([a], [b]) => a - b);
const controls = mixed.flatMap(([, seed]) => {
  const trial = run(NO_MUTANT, seed);
  if (trial.verdict === "held" || isUnreached(trial)) return [trial];
  const reason = trial.violations[0]?.observed ?? trial.why;
  console.log(
    `seed ${seed} is left out, because it is ${trial.status} without a mutant: ${reason}`,
  );
  process.exitCode = 1;
  return [];
});

const outcomes = rows.flatMap((row, i) => {
  const number = i + 1;
  if (values.only?.split(",").includes(String(number)) === false) return [];
  const [probe, description] = row.split("\t");
  const [outcome, detail] = outcomeOf({
    probe: Number(probe),
    controls,
    maxTrials: Number(values.trials),
    run: (seed) => run(number, seed),
  });
  console.log(
    `${String(number).padStart(3)} ${outcome.padEnd(12)} ${description}\n      ${detail}`,
  );
  return [outcome];
});
const counts = OUTCOMES.map((name) => `${outcomes.filter((one) => one === name).length} ${name}`);
console.log(`${outcomes.length} of ${population} mutants: ${counts.join(", ")}`);
console.log(`${Math.round(cpuSecondsOf(process.pid))} CPU seconds`);
