/**
 * A campaign's self-test: one extra trial with a planted bug. If the checks miss it, the campaign's
 * passes cannot be trusted.
 */
import { findScenario } from "../library.ts";
import type { BatchRunner } from "../workers/task.ts";

export interface Canary {
  readonly variant: string;
  readonly caught: boolean;
}

const VARIANT = "acknowledge-before-commit";
const SCENARIO = "jepsen-2013";
const SEED = "7";

export async function runCanary(runner: BatchRunner, cwd: string): Promise<Canary> {
  const seeds = [{ seed: SEED, verify: false, known: false }];
  const source = findScenario(SCENARIO, cwd);
  const trials = { scenario: 0, source, variant: VARIANT, seeds, verdictOnly: true };
  const [trial] = await runner.run(trials);
  return { variant: VARIANT, caught: trial?.verdict === "violated" };
}
