/**
 * Compares the CPU time of a cell of the grid with that of a `kafka-search` trial, both on real Kafka:
 * `npm run bench -- overlaps`. The two alternate in one process, after one unmeasured trial of each, and the
 * times include the JVMs. `--trials` sets the number of search trials, and twice as many cells are taken at
 * equal distances from the whole grid.
 */
import "../../../bin/v8-flags.js";
import { parseArgs } from "node:util";
import { installKafka } from "../../../extensions/real-kafka/install/installation.ts";
import { progressLines } from "../../../extensions/real-kafka/install/progress-lines.ts";
import { onRealKafka } from "../../../extensions/real-kafka/real-trial.ts";
import { findScenario } from "../../../src/campaign/library.ts";
import { runBatch } from "../../../src/campaign/workers/run-batch.ts";
import { gridOf } from "../../../src/scenario/overlaps/grid.ts";
import { siteOf } from "../../../src/scenario/overlaps/site.ts";
import { RELEASE } from "../mutations/mutations.ts";
import { cpuSecondsOf } from "../real/process-tree.ts";

const { values } = parseArgs({ options: { trials: { type: "string", default: "8" } } });
const trials = Number(values.trials);
const overrides = [
  { key: "kafka", value: RELEASE },
  { key: "fit", value: "real" },
];
const backend = onRealKafka(
  await installKafka(RELEASE, {
    start: "warm",
    isRequired: true,
    say: console.error,
    progress: progressLines(console.error),
  }),
);

function secondsOf(scenario: string, seed: string): number {
  const before = cpuSecondsOf(process.pid);
  const batch = { scenario: 0, source: findScenario(scenario, "."), overrides, variant: null };
  const [trial] = runBatch({ ...batch, seeds: [{ seed, verify: false, known: false }] }, backend);
  const seconds = cpuSecondsOf(process.pid) - before;
  console.error(`${scenario} ${seed}: ${trial?.status}, ${seconds.toFixed(1)}s`);
  return seconds;
}

const { cells } = gridOf(siteOf(overrides, null));
const cellAt = (share: number): string => cells[Math.floor(share * cells.length)]?.name ?? "";
secondsOf("kafka-search", "0");
secondsOf("overlaps", cellAt(0));
let search = 0;
let cell = 0;
for (let i = 0; i < trials; i++) {
  search += secondsOf("kafka-search", String(i + 1)) / trials;
  for (const part of [0.25, 0.75])
    cell += secondsOf("overlaps", cellAt((i + part) / trials)) / (2 * trials);
}
console.log(`CPU seconds: ${cell.toFixed(2)} per cell, ${search.toFixed(2)} per search trial`);
console.log(`a cell costs ${(cell / search).toFixed(2)} of a search trial`);
console.log(
  `all ${cells.length} cells would take ${Math.round((cell * cells.length) / 60)} CPU minutes`,
);
