/** Runs twins on all workers within a budget. A twin that is requested again is not run again. */
import { setImmediate } from "node:timers/promises";
import type { Piscina } from "piscina";
import type { Twin } from "../../analysis/twins/twin.ts";
import { workerPool } from "../workers/runners.ts";
import type { TwinResult, TwinTask } from "./twin-job.ts";

export interface TwinRunnerOptions extends Omit<TwinTask, "twin"> {
  /** With 0, twins run in the current thread. */
  readonly workers: number;
  /** Runs a twin in the current thread. */
  readonly work: (task: TwinTask) => Promise<TwinResult>;
  readonly onTrial?: (trials: number) => void;
}

class OutOfTime extends Error {}

export class TwinRunner {
  /** The number of twins that have finished. */
  trials = 0;
  isInterrupted = false;
  readonly concurrency: number;
  readonly #options: TwinRunnerOptions;
  readonly #results = new Map<string, TwinResult>();
  #pool: Promise<Piscina> | null = null;
  #deadline = Number.POSITIVE_INFINITY;

  constructor(options: TwinRunnerOptions) {
    this.#options = options;
    this.concurrency = Math.max(1, options.workers);
  }

  /** Returns false if the experiment was cut short. Twins that have started may still finish. */
  async within(budgetMs: number, experiment: () => Promise<void>): Promise<boolean> {
    this.#deadline = performance.now() + budgetMs;
    try {
      await experiment();
      return true;
    } catch (error) {
      if (error instanceof OutOfTime) return false;
      throw error;
    }
  }

  /** Returns the results in the order of the twins. */
  async run(twins: readonly Twin[]): Promise<TwinResult[]> {
    const results: TwinResult[] = [];
    const queue = twins.entries();
    const lanes = Array.from({ length: this.concurrency }, async () => {
      for (const [i, twin] of queue) results[i] = await this.#runOnce(twin);
    });
    await Promise.allSettled(lanes);
    await Promise.all(lanes);
    return results;
  }

  async close(): Promise<void> {
    await (await this.#pool)?.destroy();
  }

  async #runOnce(twin: Twin): Promise<TwinResult> {
    const key = JSON.stringify(twin);
    const known = this.#results.get(key);
    if (known !== undefined) return known;
    // Let signals be handled between trials.
    await setImmediate();
    if (this.isInterrupted || performance.now() >= this.#deadline) throw new OutOfTime();
    const { kafka, sought, code, workers, work, onTrial } = this.#options;
    if (workers > 0) this.#pool ??= workerPool(this.concurrency);
    const task = { twin, kafka, sought, code };
    const result: TwinResult = await ((await this.#pool)?.run(task) ?? work(task));
    this.#results.set(key, result);
    this.trials++;
    onTrial?.(this.trials);
    return result;
  }
}
