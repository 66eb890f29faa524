/** Decides whether a row of an answer agrees with a trial's harm. */
import type { AnswerRow } from "../../entries/testing.ts";
import type { Harm } from "./harms.ts";

/**
 * - `found`: the row has that harm, with no more faults than the trial.
 * - `denied`: it does not, although its bounds cover the trial. This is a contradiction.
 * - `beyond-timeouts`: it does not, and has searched timeouts only with fewer faults.
 * - `beyond-bound`: it stopped at fewer faults, for example at a loss or at harm that it could not confirm.
 */
export const AGREEMENTS = ["found", "denied", "beyond-timeouts", "beyond-bound"] as const;

export type Agreement = (typeof AGREEMENTS)[number];

export function agreementOf(
  row: AnswerRow,
  timeouts: AnswerRow,
  harm: Harm,
  faults: number,
): Agreement {
  const all = [...row.counterexamples, ...timeouts.counterexamples];
  if (all.some((found) => found.harm === harm && found.faults <= faults)) return "found";
  if (!row.isComplete && row.exhausted < faults) return "beyond-bound";
  return faults > timeouts.exhausted ? "beyond-timeouts" : "denied";
}
