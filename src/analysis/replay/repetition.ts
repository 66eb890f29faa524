/** Checks that a violation repeats. A command can reach the CPU's random numbers on a path that no earlier trial took. */
import { commandFolder } from "../../scenario/facts.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";

const DOES_NOT_REPEAT =
  "this violation happened, but a second run of the seed went differently, so a replay may not show it. A command may use the CPU's random number generator (RDRAND), or read a file that is changing";

/** Runs a violated trial with commands again, and adds a warning to its result if the two differ. */
export function checkRepetition(result: TrialResult, options: TrialOptions): void {
  if (result.verdict !== "violated" || commandFolder(result.scenario) === null) return;
  const { onWorld: _, ...unobserved } = options;
  if (runTrial(unobserved).fingerprint === result.fingerprint) return;
  const [notes, warnings] = [result.notes ?? [], result.warnings].map((old) => [
    DOES_NOT_REPEAT,
    ...old,
  ]);
  Object.assign(result, { notes, warnings });
}
