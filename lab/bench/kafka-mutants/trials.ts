/** Runs trials of `kafka-search` and cells of the grid in this process, with one mutant switched on, and keeps their results. */

import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installKafka } from "../../../extensions/real-kafka/install/installation.ts";
import { withProbe } from "../../../extensions/real-kafka/install/probe.ts";
import { progressLines } from "../../../extensions/real-kafka/install/progress-lines.ts";
import { onRealKafka } from "../../../extensions/real-kafka/real-trial.ts";
import { cached } from "../../../extensions/runtime/jvm/cache.ts";
import { findScenario } from "../../../src/campaign/library.ts";
import { runBatch } from "../../../src/campaign/workers/run-batch.ts";
import type { TrialSummary } from "../../../src/campaign/workers/task.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { RELEASE } from "../mutations/mutations.ts";

/** Mutants are numbered from 1. */
export const NO_MUTANT = 0;

export const OF_GRID: readonly Override[] = [
  { key: "kafka", value: RELEASE },
  { key: "fit", value: "real" },
];

/** `patch` is the folder with all mutants. A seed that is no number names a cell. */
export async function trialRunner(
  patch: string,
): Promise<(mutant: number, seed: string) => TrialSummary> {
  const kafka = await installKafka(RELEASE, {
    start: "warm",
    isRequired: true,
    changes: { patch },
    compilesChanges: true,
    say: console.error,
    progress: progressLines(console.error),
  });
  const source = findScenario("kafka-search", ".");
  const overrides = [{ key: "kafka", value: RELEASE }];
  const batch = { scenario: 0, source, overrides, variant: null, verdictOnly: true };
  const grid = { ...batch, source: findScenario("overlaps", "."), overrides: OF_GRID };
  const bundle = readFileSync(import.meta.filename, "utf8");
  const results = cached(
    "mutant-trials",
    [bundle, source.text, `${kafka.image?.folder}`, withProbe(kafka).jars],
    () => {},
  );
  console.error(`results are kept in ${results}`);
  return (mutant, seed) => {
    const file = join(results, `${mutant}-${seed}.json`);
    if (!existsSync(file)) {
      // Unlike `jvmOptions`, these options reach a restored JVM.
      const logging = [...kafka.logging, `-Dmutant=${mutant}`];
      const seeds = [{ seed, verify: false, known: false }];
      const [trial] = runBatch(
        { ...(/^\d+$/.test(seed) ? batch : grid), seeds },
        onRealKafka({ ...kafka, logging }),
      );
      writeFileSync(`${file}.${process.pid}`, JSON.stringify(trial));
      renameSync(`${file}.${process.pid}`, file);
    }
    return JSON.parse(readFileSync(file, "utf8"));
  };
}
