/** The entry point of worker threads. Piscina calls the default export with each job. */
import type { Installation } from "../real-kafka/installation.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { type HuntResult, type HuntTask, hunt } from "./hunt.ts";
import { runBatch } from "./run-batch.ts";
import { type Cut, type CutTask, shrinkFailure } from "./shrink-job.ts";
import type { Batch, TrialSummary } from "./task.ts";

/** Errors lose their class when they cross threads, so an invalid file is returned as data. */
export type WorkerAnswer =
  | { readonly trials: readonly TrialSummary[] }
  | {
      readonly badFile: {
        readonly file: string;
        readonly line: number | null;
        readonly field: string;
        readonly message: string;
      };
    };

export default function work(job: Batch): WorkerAnswer | Promise<WorkerAnswer>;
export default function work(job: { readonly hunt: HuntTask }): HuntResult;
export default function work(job: { readonly cut: CutTask }): Cut | null;
export default function work(job: { readonly install: string }): Promise<Installation>;
export default function work(
  job:
    | Batch
    | { readonly hunt: HuntTask }
    | { readonly cut: CutTask }
    | { readonly install: string },
): WorkerAnswer | HuntResult | Cut | null | Promise<WorkerAnswer | Installation> {
  if ("install" in job) return install(job.install);
  if ("hunt" in job) return hunt(job.hunt);
  if ("cut" in job) return shrinkFailure(job.cut);
  return job.real === undefined ? answer(job) : onRealCode(job, job.real);
}

async function install(kafka: string): Promise<Installation> {
  const { installKafka } = await import("../real-kafka/installation.ts");
  return installKafka(kafka, (text) => process.stderr.write(`${text}\n`));
}

/** The command has already installed Kafka and reported any missing tools. */
async function onRealCode(batch: Batch, code: string): Promise<WorkerAnswer> {
  const { installKafka } = await import("../real-kafka/installation.ts");
  const { onRealKafka } = await import("./real-trial.ts");
  return answer(batch, onRealKafka(await installKafka(code, () => {})));
}

function answer(batch: Batch, otherwise: Partial<TrialOptions> = {}): WorkerAnswer {
  try {
    return { trials: runBatch(batch, otherwise) };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const { file, line, field, message } = error;
    return { badFile: { file, line, field, message } };
  }
}
