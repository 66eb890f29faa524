/**
 * A leader fails differently while it is the active controller, and the seed decides which broker that is. So
 * an incident's trials are completed with the role that none of them happened to hit.
 */
import { type Run, worstFirst } from "./impact.ts";
import type { Attack } from "./incidents.ts";

/** Returns the attack and seed with the missing role, for the worst target whose leader can have both. */
export function missingRole(runs: readonly Run[]): { attack: Attack; seed: number } | undefined {
  const worst = worstFirst(runs).find(({ attack, trial }) => attack.roles && trial.controller);
  if (worst === undefined) return undefined;
  const { roles } = worst.attack;
  const own = runs.filter(({ attack, trial }) => attack === worst.attack && trial.controller);
  if (new Set(own.map(({ trial }) => trial.controller === roles?.leader)).size > 1)
    return undefined;
  const attack = roles?.reversed(worst.trial.controller as string);
  return attack && { attack, seed: Number(worst.trial.seed) };
}
