/** Groups the first differences of a campaign's trials by kind. */

import type { PatchDifference } from "../../../src/campaign/results/patch-difference.ts";
import { EVENT_KINDS } from "../../../src/campaign/results/patch-difference.ts";
import type { TrialSummary } from "../../../src/campaign/workers/task.ts";
import { getOrCreate } from "../../../src/util/maps.ts";

/** The scenario, seed and difference are those of the trial with the lowest seed. */
export interface DifferenceGroup {
  readonly trials: number;
  readonly scenario: string;
  readonly seed: string;
  readonly difference: PatchDifference;
}

const RANKS = [...EVENT_KINDS, "internal", "unrelated", "incomparable", "none"];

export class DifferenceGroups {
  readonly #groups = new Map<string, DifferenceGroup>();

  add(trial: Pick<TrialSummary, "scenario" | "seed" | "firstDifference">): void {
    const { scenario, seed, firstDifference: difference } = trial;
    if (difference === undefined) return;
    const key = keyOf(difference);
    const own = { trials: 0, scenario, seed, difference };
    const group = getOrCreate(this.#groups, key, () => own);
    const example = Number(seed) < Number(group.seed) ? own : group;
    this.#groups.set(key, { ...example, trials: group.trials + 1 });
  }

  /** Returns content before timing, and then the largest group first. */
  ranked(): DifferenceGroup[] {
    const rankOf = ({ difference }: DifferenceGroup): number => RANKS.indexOf(difference.kind);
    return [...this.#groups.values()].sort(
      (a, b) => rankOf(a) - rankOf(b) || b.trials - a.trials || Number(a.seed) - Number(b.seed),
    );
  }
}

/** Leaves out nodes, times, values and positions in lists. */
function keyOf(difference: PatchDifference): string {
  if (!("fields" in difference)) return difference.kind;
  const { kind, name, fields, shiftedAt } = difference;
  const paths = new Set(fields.map(({ path }) => path.replace(/\[\d+\]/g, "")));
  return [kind, name, shiftedAt !== undefined, ...paths].join();
}
