/** The ways to run batches: on worker threads over the built worker, or in this thread. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { Piscina } from "piscina";
import { clustersAtOnce } from "../real-kafka/limits.ts";
import { UsageError } from "../util/usage-error.ts";
import type { Cut } from "./cut.ts";
import { packageRoot } from "./library.ts";
import type { Batch, BatchRunner, TrialSummary } from "./task.ts";
import work, { type WorkerAnswer } from "./worker.ts";

/** Batches queued per worker: the next one is there when the last is done. */
const PIPELINE = 2;

export interface RunnerOptions {
  /** Each result is waited for, because it may be the last that is wanted: nothing runs in vain. */
  readonly waits?: boolean;
  /** Somebody looks on, and may press Ctrl-C in the middle of a trial. */
  readonly isWatched?: boolean;
}

/**
 * A thread takes a quarter of a second of CPU time to start, and then a tenth less per trial. What has
 * taken so much CPU time may well take as much again.
 */
const THREAD_PAYS_AFTER_MS = 5_000;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/**
 * Three semi-spaces of 64 MB. With V8's 16 MB a trial's garbage is collected while much of it still
 * lives: 15% more CPU time.
 */
const YOUNG_GENERATION_MB = 192;

/** `workers` threads that stay alive; 0 runs everything in this thread. */
export async function createRunner(
  workers: number,
  options: RunnerOptions = {},
): Promise<BatchRunner> {
  if (workers === 0) return inlineRunner();
  if (workers === 1 && options.waits === true && options.isWatched !== true) {
    return beginningRunner(() => workerRunner(1, builtWorker(), options));
  }
  return workerRunner(workers, builtWorker(), options);
}

export function inlineRunner(): BatchRunner {
  return {
    concurrency: 1,
    async run(batch: Batch): Promise<readonly TrialSummary[]> {
      // Lets signals and timers in between two batches.
      await setImmediate();
      return trialsOf(await work(batch));
    },
    close: async () => {},
  };
}

/** For Kafka's own code: as many threads as the memory holds clusters, and no trial that waits for one. */
export function realRunner(workers: number): Promise<BatchRunner> {
  return workerRunner(clustersAtOnce(workers), builtWorker(), { waits: true });
}

/** Runs what is over soon in this thread, and the rest on the runner that `start` makes. */
export function beginningRunner(
  start: () => Promise<BatchRunner>,
  spentMs: () => number = cpuMs,
): BatchRunner {
  const here = inlineRunner();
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

/** Threads that stay alive. Throws UsageError when the built worker is not there. */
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

/** `filename` is the built worker. Throws UsageError when it is not there. */
export async function workerRunner(
  workers: number,
  filename?: string,
  { waits = false }: RunnerOptions = {},
): Promise<BatchRunner> {
  const pool = await workerPool(workers, filename);
  return {
    concurrency: workers * (waits ? 1 : PIPELINE),
    async run(batch: Batch): Promise<readonly TrialSummary[]> {
      return trialsOf((await pool.run(batch)) as WorkerAnswer);
    },
    cut: (task) => pool.run({ cut: task }) as Promise<Cut | null>,
    close: () => pool.destroy(),
  };
}

function trialsOf(answer: WorkerAnswer): readonly TrialSummary[] {
  if ("trials" in answer) return answer.trials;
  throw new UsageError(answer.badFile.message);
}
