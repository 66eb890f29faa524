/**
 * Compares a rolling restart that waits on the model and on real Kafka. Run `npm run build`, then
 * `npm run bench -- waiting-restart [MODE...]`, where a mode is `zookeeper` or `kraft`. Each runs `restart.yaml`
 * with the seeds 1 to 5 on both. The exit code is 1 unless every trial passes, and the medians of the longest
 * write outage and of the time under-replicated agree within a quarter of real Kafka's, or two seconds.
 */
import { resolve } from "node:path";
import { SECOND } from "../../../src/sim/index.ts";
import type { Outcome } from "../../../src/trial/outcome/outcome.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { timedCommand } from "../real/timed-command.ts";

const SEEDS = ["1", "2", "3", "4", "5"];
const SCENARIO = resolve("lab/bench/waiting-restart/restart.yaml");

const FIGURES: readonly (readonly [string, (outcome: Outcome) => number, isCompared: boolean])[] = [
  [
    "longest write outage",
    ({ outages }) =>
      Math.max(0, ...outages.filter(({ of }) => of === "writes").map(({ from, to }) => to - from)),
    true,
  ],
  ["under-replicated", ({ health }) => health?.underReplicated ?? NaN, true],
  ["slowest resync", ({ resync }) => resync?.time ?? NaN, false],
];

function outcomesOf(flags: readonly string[]): Outcome[] {
  return SEEDS.map((seed) => {
    const words = ["run", SCENARIO, "--seed", seed, "--json", ...flags];
    const result: TrialResult = JSON.parse(timedCommand(words, "store/waiting-restart").stdout);
    if (result.status !== "passed") throw new Error(`${words.join(" ")}: ${result.status}`);
    return result.outcome;
  });
}

const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] as number;
const listed = (values: readonly number[]): string =>
  `${median(values).toFixed(2)}s (${values.map((value) => value.toFixed(2)).join(" ")})`;

const named = process.argv.slice(2);
for (const mode of named.length > 0 ? named : ["zookeeper", "kraft"]) {
  const onModel = outcomesOf(["--mode", mode]);
  const onReal = outcomesOf(["--mode", mode, "--real"]);
  for (const [name, figureOf, isCompared] of FIGURES) {
    const model = onModel.map((outcome) => figureOf(outcome) / SECOND);
    const real = onReal.map((outcome) => figureOf(outcome) / SECOND);
    const agrees = Math.abs(median(model) - median(real)) <= Math.max(2, median(real) / 4);
    console.log(
      `${mode}  ${name}  model ${listed(model)}  real ${listed(real)}  ${agrees ? "agrees" : "differs"}`,
    );
    if (isCompared && !agrees) process.exitCode = 1;
  }
}
