/** Batch runners: a pool of worker threads, or the current thread. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { Piscina } from "piscina";
import { UsageError } from "../../util/usage-error.ts";
import { packageRoot } from "../library.ts";
import { respond, type Work, type WorkerResponse } from "./respond.ts";
import type { Cut } from "./shrink-job.ts";
import type { Batch, BatchRunner, TrialSummary } from "./task.ts";
import { YOUNG_GENERATION_MB } from "./young-generation.ts";

/** Batches queued per worker, so that no worker waits for its next batch. */
const PIPELINE = 2;

export interface RunnerOptions {
  /** Do not queue batches ahead, because any result may end the campaign. */
  readonly waits?: boolean;
  /** A user is at the terminal and may press Ctrl-C during a trial. */
  readonly isWatched?: boolean;
  /** Runs the batches that stay in the current thread. By default, they get no extensions. */
  readonly work?: Work;
}

/**
 * A worker thread costs about three CPU seconds, because it has to optimize all code again, and then saves
 * a tenth per trial. A campaign that has already run this long is likely to repay that.
 */
const THREAD_PAYS_AFTER_MS = 30_000;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Creates a runner with `workers` threads. With 0, batches run in the current thread. */
export async function createRunner(
  workers: number,
  options: RunnerOptions = {},
): Promise<BatchRunner> {
  if (workers === 0) return inlineRunner(options.work);
  if (workers === 1 && options.waits === true && options.isWatched !== true) {
    return beginningRunner(() => workerRunner(1, builtWorker(), options), cpuMs, options.work);
  }
  return workerRunner(workers, builtWorker(), options);
}

export function inlineRunner(work: Work = respond): BatchRunner {
  return {
    concurrency: 1,
    async run(batch: Batch): Promise<readonly TrialSummary[]> {
      // Let signals and timers run between batches.
      await setImmediate();
      return trialsOf(await work(batch));
    },
    close: async () => {},
  };
}

/**
 * Runs batches in the current thread at first, and switches to the runner from `start` if the
 * campaign runs long.
 */
export function beginningRunner(
  start: () => Promise<BatchRunner>,
  spentMs: () => number = cpuMs,
  work: Work = respond,
): BatchRunner {
  const here = inlineRunner(work);
  let other: Promise<BatchRunner> | null = null;
  return {
    concurrency: 1,
    async run(batch) {
      if (other === null && spentMs() < THREAD_PAYS_AFTER_MS) return here.run(batch);
      other ??= start();
      return (await other).run(batch);
    },
    close: async () => (await other)?.close(),
  };
}

/** Starts a fixed pool of worker threads. Throws UsageError if the worker has not been built. */
export async function workerPool(workers: number, filename = builtWorker()): Promise<Piscina> {
  if (!existsSync(filename)) throw new UsageError("dist/worker.js is missing: run npm run build");
  const { Piscina } = await import("piscina");
  return new Piscina({
    filename,
    minThreads: workers,
    maxThreads: workers,
    idleTimeout: Number.POSITIVE_INFINITY,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
  });
}

function builtWorker(): string {
  return join(packageRoot(), "dist", "worker.js");
}

/** `filename` is the worker bundle. Throws UsageError if it has not been built. */
export async function workerRunner(
  workers: number,
  filename?: string,
  { waits = false }: RunnerOptions = {},
): Promise<BatchRunner> {
  const pool = await workerPool(workers, filename);
  return {
    concurrency: workers * (waits ? 1 : PIPELINE),
    async run(batch: Batch): Promise<readonly TrialSummary[]> {
      return trialsOf((await pool.run(batch)) as WorkerResponse);
    },
    cut: (task) => pool.run({ cut: task }) as Promise<Cut | null>,
    close: () => pool.destroy(),
  };
}

function trialsOf(response: WorkerResponse): readonly TrialSummary[] {
  if ("trials" in response) return response.trials;
  throw new UsageError(response.badFile.message);
}
