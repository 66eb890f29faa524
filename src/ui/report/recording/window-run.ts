/** Runs a trial again for the messages around the focus, and only as far as they need. */

import { afterEach, runUntilStop, Stop } from "../../../analysis/replay/stopped-run.ts";
import type { World } from "../../../sim/index.ts";
import { runTrial, type TrialOptions } from "../../../trial/trial.ts";
import type { WindowLimits } from "./window-limits.ts";
import { WindowRecorder } from "./window-recorder.ts";

/** Both runs compare their fingerprints at multiples of this many events. */
const EVENTS_PER_CHECKPOINT = 1024;

export class WindowRun {
  readonly #lanes: number[] = [];

  /** Watches the first run. */
  constructor(world: World) {
    atCheckpoints(world, () => this.#lanes.push(world.fingerprint.lane));
  }

  /** Returns null if this run differs from the first, which ended with `fingerprint`. */
  record(options: TrialOptions, limits: WindowLimits, fingerprint: string): WindowRecorder | null {
    let window: WindowRecorder | null = null;
    let isSame: boolean | undefined;
    const result = runUntilStop(
      (onWorld) => runTrial({ ...options, onWorld: ({ world }) => onWorld(world) }),
      (world) => {
        const recorder = new WindowRecorder(world, limits);
        window = recorder;
        let checkpoint = 0;
        atCheckpoints(world, () => {
          const matches = this.#lanes[checkpoint++] === world.fingerprint.lane;
          if (matches && !recorder.isComplete) return;
          isSame ??= matches;
          throw new Stop();
        });
      },
    );
    return (isSame ?? result?.fingerprint === fingerprint) ? window : null;
  }
}

function atCheckpoints(world: World, listener: () => void): void {
  afterEach(world, () => {
    if (world.events % EVENTS_PER_CHECKPOINT === 0) listener();
  });
}
