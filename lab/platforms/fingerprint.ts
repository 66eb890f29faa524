/**
 * Runs scenarios and prints their fingerprints. It is bundled and run on other Node versions and in
 * workers, to compare the results.
 */
import { readFileSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";
import { parseSource } from "../../entries/testing/scenarios.ts";
import { runTrial } from "../../entries/trials.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";

export interface FingerprintJob {
  readonly file: string;
  readonly seeds: readonly string[];
}

/** `seed fingerprint events` for each seed of each file. */
export function fingerprints(jobs: readonly FingerprintJob[]): string[] {
  return jobs.flatMap(({ file, seeds }) => {
    const scenario = parseSource({ argument: file, file, text: readFileSync(file, "utf8") });
    return seeds.map((seed) => {
      const result = runTrial({ scenario: resolveScenario(scenario, seed), seed });
      return `${seed} ${result.fingerprint} ${result.events}`;
    });
  });
}

if (parentPort !== null && Array.isArray(workerData)) {
  parentPort.postMessage(fingerprints(workerData as FingerprintJob[]));
} else if (process.argv[2] === "fingerprints") {
  console.log(fingerprints(JSON.parse(process.argv[3] as string)).join("\n"));
}
