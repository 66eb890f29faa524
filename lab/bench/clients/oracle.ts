/** Compares the model of Java's client with the real one, in the same scenarios and under the same faults. */
import { SECOND } from "../../../src/sim/index.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { checksOf, report, seedsUpTo, trialOf } from "./trials.ts";

/** Their faults are written, because a reactive nemesis would treat the two clients differently. */
const SCENARIOS = [
  "leader-crash",
  "idempotent-producer-retries",
  "non-idempotent-reorder",
  "zombie-leader",
  "coordinator-failover",
  "paused-member",
  "transfers-coordinator-crash",
  "lab/bench/clients/dropped-response.yaml",
];

function measuresOf({ outcome, history }: TrialResult): Map<string, number> {
  const { acknowledged, lost, duplicated, outOfOrder, skipped, reprocessed } = outcome;
  const counts = { acknowledged, lost, duplicated, outOfOrder, skipped, reprocessed };
  const measures = new Map(Object.entries(counts));
  measures.set("longest outage (s)", outcome.longestOutage / SECOND);
  for (const { f, error } of history) {
    if (error !== undefined)
      measures.set(`${f} ${error}`, (measures.get(`${f} ${error}`) ?? 0) + 1);
  }
  return measures;
}

/** The model is cheap, and its range shows how much a measure depends on the seed alone. */
const MODEL_SEEDS = Array.from({ length: 20 }, (_, i) => String(i + 1));

const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

function formatSpread(values: readonly number[]): string {
  const [mean, least, most] = [meanOf(values), Math.min(...values), Math.max(...values)];
  return `${mean.toFixed(1)} (${least.toFixed(1)} to ${most.toFixed(1)})`.padEnd(28);
}

/** Prints each measure's mean and range, and marks it if the real client's mean is outside the model's range. */
export function compareWithModel(names: readonly string[]): void {
  for (const name of names.length > 0 ? names : SCENARIOS) {
    const path = name.endsWith(".yaml") ? name : `scenarios/${name}.yaml`;
    const measure = (clients: string, seeds: readonly string[]): Map<string, number>[] =>
      seeds.map((seed) => {
        const result = trialOf(path, seed, { clients });
        if (result.verdict !== "held")
          report(false, `${name}, ${clients}, seed ${seed}: ${checksOf(result)}`);
        return measuresOf(result);
      });
    const both = [measure("model", MODEL_SEEDS), measure("java", seedsUpTo(5))];
    console.log(`${name.padEnd(40)}${"model".padEnd(28)}java`);
    for (const key of new Set(both.flat().flatMap((one) => [...one.keys()]))) {
      const [model = [], real = []] = both.map((trials) => trials.map((one) => one.get(key) ?? 0));
      if (Math.max(...model, ...real) === 0) continue;
      const mean = meanOf(real);
      const mark = mean < Math.min(...model) || mean > Math.max(...model) ? "differs" : "";
      console.log(
        `  ${key.padEnd(38)}${formatSpread(model)}${formatSpread(real)}${mark}`.trimEnd(),
      );
    }
  }
}
