/** Combines each of a focus's situations with one that every round has. */
import type { Draft, Situation, Situations } from "./draft.ts";

export function inEveryRound(situations: Situations, common: Situation): Situations {
  const combined = Object.entries(situations).map(([name, situation]) => [
    name,
    (trial: Draft): void => {
      situation(trial);
      common(trial);
    },
  ]);
  return Object.fromEntries(combined);
}
