/** Run settings and a search for counterexamples, shared by the properties. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import {
  type GeneratedTrial,
  type TrialArbitraries,
  type TrialPredicate,
  trialProperty,
} from "kafka-trial/fast-check";

const { PROPERTY_RUNS } = process.env;

/** A few runs with a fixed seed. `PROPERTY_RUNS=1000` makes that many runs with a fresh seed. */
export const RUNS: { readonly numRuns: number; readonly seed?: number } =
  PROPERTY_RUNS === undefined ? { numRuns: 15, seed: 1 } : { numRuns: Number(PROPERTY_RUNS) };

interface Search {
  /** Plant this bug in the model, and do not shrink. */
  readonly variant?: string;
}

/** Returns the minimal counterexample and its error. Throws if fast-check finds none. */
export function counterexample(
  arbitraries: TrialArbitraries,
  predicate: TrialPredicate,
  search: Search = {},
): GeneratedTrial & { readonly error: string } {
  const endOnFailure = search.variant !== undefined;
  const details = inTemporaryFolder((cwd) => {
    const property = trialProperty(arbitraries, predicate, { ...search, cwd });
    return fc.check(property, { seed: 1, numRuns: 100, endOnFailure });
  });
  const [trial] = details.counterexample ?? [];
  if (trial === undefined) throw new Error(`no counterexample in ${details.numRuns} runs`);
  return { ...trial, error: String(details.errorInstance) };
}

/** An intended failure does not belong in the project's store. */
export function inTemporaryFolder<Result>(run: (folder: string) => Result): Result {
  const folder = mkdtempSync(join(tmpdir(), "counterexample-"));
  try {
    return run(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
