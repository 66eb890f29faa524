/**
 * The shrinking search, written as generators. A pass yields a candidate case and is told whether
 * it still fails.
 *
 * A failing candidate becomes the new best case. Generators let the caller decide when to run the
 * next trial: the CLI runs them all at once, and a web page runs one per frame.
 */
import type { Outcome } from "./attempt.ts";
import type { Case } from "./case.ts";
import { withSeed } from "./case.ts";

/** The smallest failing case so far, and the trial that showed the failure. */
export interface Best {
  case: Case;
  outcome: Outcome;
  /** The result, once all passes have run. A search for a more reliable one may still replace it. */
  finished?: Pick<Best, "case" | "outcome">;
  /** The number of faults in a smaller case that was passed over, because it fails only rarely. */
  fewestFaults?: number;
}

/** A yield evaluates to true if the case still fails, in which case it becomes `best`. */
export type Search<Result = boolean> = Generator<Case, Result, boolean>;

/** Additional seeds to try for a case. They keep the plan but change the runtime randomness. */
export const OTHER_SEEDS: readonly string[] = ["1", "2", "3", "4", "5", "6"];

/** Tries the case with its own seed, then with up to `others` other seeds. */
export function* tryCase(candidate: Case, others = 0): Search {
  if (yield candidate) return true;
  for (let i = 0; i < others; i++) {
    const seed = OTHER_SEEDS[i] as string;
    if (seed !== candidate.seed && (yield withSeed(candidate, seed))) return true;
  }
  return false;
}

/** Maximum candidates per list, so that thousands of records are not tried one by one. */
const MOST_TRIES = 150;

/**
 * Delta debugging: removes ever smaller runs of items while the case still fails. Afterward no
 * single item can be removed under the seeds tried. Returns whether anything was removed.
 */
export function* leaveOut<Item>(
  items: readonly Item[],
  build: (kept: readonly Item[]) => Case,
  others = 0,
): Search {
  let kept = items;
  let changed = false;
  if (kept.length === 0) return false;
  if (kept.length > 1 && (yield* tryCase(build([]), others))) return true;
  let size = Math.ceil(kept.length / 2);
  let tries = 0;
  for (;;) {
    let removed = false;
    // Start from the end, because later items are less likely to be the cause.
    for (let end = kept.length, from = 0; end > 0; end = from) {
      from = Math.max(0, end - size);
      if (tries++ >= MOST_TRIES) return changed;
      const rest = [...kept.slice(0, from), ...kept.slice(end)];
      if (yield* tryCase(build(rest), others)) {
        kept = rest;
        removed = true;
        changed = true;
        if (kept.length === 0) return true;
      }
    }
    if (size > 1) size = Math.max(1, Math.min(Math.ceil(size / 2), Math.ceil(kept.length / 2)));
    else if (!removed) return changed;
  }
}
