/** The entry point of the instrumented bundle. */
import { readFileSync } from "node:fs";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import { runTrial } from "../../../src/trial/trial.ts";

/** Stops at the first violation. */
export function runSeed(
  path: string,
  seed: string,
  limits: { readonly maxEvents?: number } = {},
): TrialResult {
  const file = parseScenarioFile(readFileSync(path, "utf8"), path);
  return runTrial({ scenario: resolveScenario(file, seed), seed, limits, verdictOnly: true });
}
