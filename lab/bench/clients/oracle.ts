/** Compares the model of Java's client with the real one, in the same scenarios and under the same faults. */
import { SECOND } from "../../../src/sim/index.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { checksOf, seedsUpTo, trialOf } from "./trials.ts";

/** Their faults are written, because a reactive nemesis would treat the two clients differently. */
const SCENARIOS = [
  "leader-crash",
  "idempotent-producer-retries",
  "non-idempotent-reorder",
  "zombie-leader",
  "coordinator-failover",
  "paused-member",
  "transfers-coordinator-crash",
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

/** Prints the mean of each measure per trial, and marks those that differ by more than a fifth. */
export function compareWithModel(names: readonly string[]): void {
  const seeds = seedsUpTo(5);
  for (const name of names.length > 0 ? names : SCENARIOS) {
    const path = name.endsWith(".yaml") ? name : `scenarios/${name}.yaml`;
    const [model = [], real = []] = ["model", "java"].map((clients) =>
      seeds.map((seed) => {
        const result = trialOf(path, seed, { clients });
        if (result.verdict !== "held")
          console.log(`${name}, ${clients}, seed ${seed}: ${checksOf(result)}`);
        return measuresOf(result);
      }),
    );
    console.log(`${name.padEnd(44)}   model    java`);
    for (const measure of new Set([...model, ...real].flatMap((one) => [...one.keys()]))) {
      const means = [model, real].map(
        (trials) => trials.reduce((sum, one) => sum + (one.get(measure) ?? 0), 0) / seeds.length,
      );
      const [least, most] = [Math.min(...means), Math.max(...means)];
      const columns = means.map((mean) => mean.toFixed(1).padStart(8)).join("");
      if (most > 0)
        console.log(`  ${measure.padEnd(42)}${columns}${least < 0.8 * most ? "  differs" : ""}`);
    }
  }
}
