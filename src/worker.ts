/** The entry point of worker threads. Piscina calls the default export with each job. */

import { existsSync } from "node:fs";
import { runTwinTask, type TwinResult, type TwinTask } from "./campaign/twins/twin-job.ts";
import { type HuntResult, type HuntTask, hunt } from "./campaign/variants/hunt.ts";
import { runBatch } from "./campaign/workers/run-batch.ts";
import { type Cut, type CutTask, shrinkFailure } from "./campaign/workers/shrink-job.ts";
import type { Batch, TrialSummary } from "./campaign/workers/task.ts";
import { changesOf, type RealKafka, realKafkaOf } from "./cluster/backend.ts";
import { withoutPatch } from "./extensions/real-kafka/first-difference/patch-difference.ts";
import type { InstallJob } from "./extensions/real-kafka/install/install-now.ts";
import type { Installation } from "./extensions/real-kafka/install/installation.ts";
import { progressLines } from "./extensions/real-kafka/install/progress-lines.ts";
import { ScenarioError } from "./scenario/scenario-error.ts";
import type { TrialOptions } from "./trial/trial.ts";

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

export default function work(job: Batch): WorkerResponse | Promise<WorkerResponse>;
export default function work(job: TwinTask): Promise<TwinResult>;
export default function work(job: { readonly hunt: HuntTask }): HuntResult;
export default function work(job: { readonly cut: CutTask }): Cut | null;
export default function work(job: InstallJob): Promise<Installation>;
export default function work(
  job: Batch | TwinTask | { readonly hunt: HuntTask } | { readonly cut: CutTask } | InstallJob,
): WorkerResponse | HuntResult | Cut | null | Promise<WorkerResponse | Installation | TwinResult> {
  if ("install" in job) return install(job);
  if ("hunt" in job) return hunt(job.hunt);
  if ("cut" in job) return shrinkFailure(job.cut);
  if ("twin" in job) return backendOf(job.kafka).then((backend) => runTwinTask(job, backend));
  const kafka = realKafkaOf(job);
  return kafka === null ? respond(job) : onRealCode(job, kafka);
}

async function install({ install: kafka, ...options }: InstallJob): Promise<Installation> {
  const { installKafka } = await import("./extensions/real-kafka/install/installation.ts");
  const say = (text: string) => process.stderr.write(`${text}\n`);
  return installKafka(kafka, { start: "warm", ...options, say, progress: progressLines(say) });
}

const installations = new Map<string, Installation>();

async function onRealCode(batch: Batch, kafka: RealKafka): Promise<WorkerResponse> {
  const unpatched = batch.firstDifference ? await backendOf(withoutPatch(kafka)) : undefined;
  return respond(batch, await backendOf(kafka), unpatched);
}

/** The command has already installed Kafka and reported any missing tools. */
async function backendOf(kafka: RealKafka | null): Promise<Partial<TrialOptions>> {
  if (kafka === null) return {};
  const { installKafka } = await import("./extensions/real-kafka/install/installation.ts");
  const { onRealKafka } = await import("./extensions/real-kafka/real-trial.ts");
  const key = JSON.stringify(kafka);
  let installation = installations.get(key);
  // A queue's worker can idle for longer than the cache keeps an image.
  if (
    installation === undefined ||
    (installation.image && !existsSync(installation.image.folder))
  ) {
    installation = await installKafka(kafka.real, {
      start: kafka.jvmStart,
      changes: changesOf(kafka),
      isRequired: true,
      say: () => {},
    });
    installations.set(key, installation);
  }
  return onRealKafka(installation);
}

function respond(
  batch: Batch,
  otherwise: Partial<TrialOptions> = {},
  unpatched?: Partial<TrialOptions>,
): WorkerResponse {
  try {
    return { trials: runBatch(batch, otherwise, unpatched) };
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const { file, line, field, message } = error;
    return { badFile: { file, line, field, message } };
  }
}
