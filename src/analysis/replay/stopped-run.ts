/** Watches a run event by event, and ends it early. */

import type { World } from "../../sim/index.ts";
import type { TrialResult } from "../../trial/result.ts";

/** Runs a trial once; `onWorld` must be called before anything starts. */
export type Run = (onWorld: (world: World) => void) => TrialResult;

/** Thrown to abort a run. */
export class Stop extends Error {}

/** Returns null if the run was stopped. */
export function runUntilStop(run: Run, onWorld: (world: World) => void): TrialResult | null {
  try {
    return run(onWorld);
  } catch (error) {
    if (error instanceof Stop) return null;
    throw error;
  }
}

/** Adds a listener that runs after each event, keeping any existing listener. */
export function afterEach(world: World, listener: () => void): void {
  const before = world.afterEvent;
  world.afterEvent =
    before === null
      ? listener
      : (at) => {
          before(at);
          listener();
        };
}
