/**
 * Verifies determinism by running a trial twice and comparing the fingerprint after every event.
 *
 * The first run stores four bytes per event. If the second run differs, it stops at that event, and
 * a third run stops there too to describe what the first run did.
 */

import type { World } from "../../sim/index.ts";
import type { OptionsOf } from "../../trial/options.ts";
import type { TrialResult } from "../../trial/result.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";
import { afterEach, type Run, runUntilStop, Stop } from "./stopped-run.ts";

/** The first event at which two runs differ, with a description from each run. */
export interface Difference {
  /** The event's number, starting at 1. */
  readonly event: number;
  readonly first: string;
  readonly second: string;
}

/** The result of `verifyTrial`. */
export interface Verification {
  /** The result of the first run. */
  readonly result: TrialResult;
  /** Null if both runs were identical. */
  readonly difference: Difference | null;
}

const CHUNK = 65_536;
const ENDED = "the run had ended";

/** An append-only list of int32 values, stored in chunks to avoid copying. */
class Lanes {
  length = 0;
  readonly #chunks: Int32Array[] = [];

  push(lane: number): void {
    const offset = this.length % CHUNK;
    if (offset === 0) this.#chunks.push(new Int32Array(CHUNK));
    (this.#chunks[this.#chunks.length - 1] as Int32Array)[offset] = lane;
    this.length++;
  }

  at(index: number): number {
    const chunk = this.#chunks[Math.floor(index / CHUNK)] as Int32Array;
    return chunk[index % CHUNK] as number;
  }
}

/** Runs a trial twice to test that it is deterministic, and reports the first event that differs. */
export function verifyTrial(options: TrialOptions): Verification {
  return verifyWith(runTrial, options);
}

/** Like `verifyTrial`, with another way to run a trial. */
export function verifyWith<Started extends { readonly world: World }>(
  run: (options: OptionsOf<Started>) => TrialResult,
  options: OptionsOf<Started>,
): Verification {
  let runs = 0;
  return verifyRuns((onWorld) => {
    // Logs and other listeners belong to the first run only.
    const listeners = runs++ === 0 ? options.onWorld : undefined;
    return run({
      ...options,
      onWorld: (trial) => {
        listeners?.(trial);
        onWorld(trial.world);
      },
    });
  });
}

export function verifyRuns(run: Run): Verification {
  const lanes = new Lanes();
  const result = run((world) => {
    afterEach(world, () => lanes.push(world.fingerprint.lane));
  });
  let count = 0;
  let second: string | null = null;
  const repeated = runUntilStop(run, (world) => {
    afterEach(world, () => {
      const same = count < lanes.length && lanes.at(count) === world.fingerprint.lane;
      count++;
      if (same) return;
      second = world.describeEvent();
      throw new Stop();
    });
  });
  if (second === null) {
    if (count === lanes.length && repeated?.fingerprint === result.fingerprint) {
      return { result, difference: null };
    }
    count++;
    second = ENDED;
  }
  return { result, difference: { event: count, first: eventOf(run, count), second } };
}

/** Runs the trial again and describes the event with this number. */
function eventOf(run: Run, event: number): string {
  let count = 0;
  let found = ENDED;
  runUntilStop(run, (world) => {
    afterEach(world, () => {
      if (++count < event) return;
      found = world.describeEvent();
      throw new Stop();
    });
  });
  return found;
}
