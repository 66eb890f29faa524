/** Gives a command a runner for twins, with progress on stderr and an orderly end at Ctrl-C. */

import { availableParallelism } from "node:os";
import { backendProviderOf } from "../campaign/extension.ts";
import type { TwinResult, TwinTask } from "../campaign/twins/twin-job.ts";
import { TwinRunner } from "../campaign/twins/twin-runner.ts";
import { runTwinJob } from "../campaign/workers/work.ts";
import { plural, wall } from "../ui/report/terminal/text.ts";
import type { Io } from "./io.ts";
import { readBudget, readWorkers } from "./options.ts";
import { ProgressLine } from "./progress-line.ts";
import { closeRunner, stopOrQuit } from "./quit.ts";

export interface TwinOptions {
  readonly budget?: string;
  readonly workers?: string;
}

export interface TwinLimits {
  readonly budgetMs: number;
  readonly workers: number;
}

/** Experiments end by themselves, so this only cuts off those on slow trials. */
const DEFAULT_BUDGET_MS = 600_000;

/** Throws UsageError. */
export function readTwinLimits({ budget, workers }: TwinOptions): TwinLimits {
  return {
    budgetMs: readBudget(budget) ?? DEFAULT_BUDGET_MS,
    workers: readWorkers(workers) ?? availableParallelism(),
  };
}

export async function withTwinRunner<Result>(
  task: Omit<TwinTask, "twin"> & TwinLimits,
  io: Io,
  use: (runner: TwinRunner, budgetMs: number) => Promise<Result>,
): Promise<Result> {
  const { budgetMs } = task;
  const line = new ProgressLine(io);
  const onTrial = (trials: number): void =>
    line.show(
      (ms) => `${plural(trials, "rerun")} in ${wall(ms)}, with a budget of ${wall(budgetMs)}`,
    );
  const { extensions } = io;
  const workers =
    task.kafka === null
      ? task.workers
      : Math.min(task.workers, backendProviderOf(extensions).clustersAtOnce(task.workers));
  const work = (twin: TwinTask): Promise<TwinResult> => runTwinJob(twin, extensions);
  const runner = new TwinRunner({ ...task, workers, work, onTrial });
  const release = stopOrQuit(io, () => {
    runner.isInterrupted = true;
  });
  try {
    return await use(runner, budgetMs);
  } finally {
    release();
    line.clear();
    await closeRunner(runner);
  }
}
