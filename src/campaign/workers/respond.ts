/** Runs a batch for another thread. */
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { runBatch } from "./run-batch.ts";
import type { Batch, TrialSummary } from "./task.ts";

/** Errors lose their class when they cross threads, so an invalid file is returned as data. */
export type WorkerResponse =
  | { readonly trials: readonly TrialSummary[] }
  | {
      readonly badFile: {
        readonly file: string;
        readonly line: number | null;
        readonly field: string;
        readonly message: string;
      };
    };

/** What a worker does with a batch. */
export type Work = (batch: Batch) => WorkerResponse | Promise<WorkerResponse>;

export function respond(...args: Parameters<typeof runBatch>): WorkerResponse {
  try {
    return { trials: runBatch(...args) };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const { file, line, field, message } = error;
    return { badFile: { file, line, field, message } };
  }
}
