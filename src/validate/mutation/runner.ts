/** Runs hunts on worker threads or on the current thread. */

import { setImmediate } from "node:timers/promises";
import type { Extension } from "../../campaign/extension.ts";
import { type HuntResult, type HuntTask, hunt } from "../../campaign/variants/hunt.ts";
import { workerPool } from "../../campaign/workers/runners.ts";

export interface HuntRunner {
  /** Hunts to keep in flight. */
  readonly concurrency: number;
  run(task: HuntTask): Promise<HuntResult>;
  close(): Promise<void>;
}

/** `workers` threads; 0 runs everything in this thread. Throws UsageError without a built worker. */
export async function createHuntRunner(
  workers: number,
  extensions: readonly Extension[],
): Promise<HuntRunner> {
  if (workers === 0) {
    return {
      concurrency: 1,
      async run(task) {
        // Yield to the event loop so that signals are handled between hunts.
        await setImmediate();
        return hunt(task, extensions);
      },
      close: async () => {},
    };
  }
  const pool = await workerPool(workers);
  return {
    concurrency: workers,
    run: async (task) => (await pool.run({ hunt: task })) as HuntResult,
    close: () => pool.destroy(),
  };
}
