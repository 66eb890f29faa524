/** Runs a campaign's jobs with all extensions, in a worker or in the main thread. */

import { runTwinTask, type TwinResult, type TwinTask } from "../twins/twin-job.ts";
import { type HuntResult, type HuntTask, hunt } from "../variants/hunt.ts";
import { respond, type WorkerResponse } from "./respond.ts";
import {
  createRunner as createCoreRunner,
  type RunnerOptions,
} from "./runners.ts";
import { type Cut, type CutTask, shrinkFailure } from "./shrink-job.ts";
import type { Batch, BatchRunner } from "./task.ts";
import { type RealKafka, realKafkaOf } from "../../cluster/backend.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { EXTENSIONS } from "../../../entries/extensions.ts";
import type { InstallJob } from "../../../extensions/real-kafka/install/install-now.ts";
import type { Installation } from "../../../extensions/real-kafka/install/installation.ts";
import { backendOf, comparedWithUnpatched, install } from "../../../extensions/real-kafka/workers.ts";

export function work(job: Batch): WorkerResponse | Promise<WorkerResponse>;
export function work(job: TwinTask): Promise<TwinResult>;
export function work(job: { readonly hunt: HuntTask }): HuntResult;
export function work(job: { readonly cut: CutTask }): Cut | null;
export function work(job: InstallJob): Promise<Installation>;
export function work(
  job: Batch | TwinTask | { readonly hunt: HuntTask } | { readonly cut: CutTask } | InstallJob,
): WorkerResponse | HuntResult | Cut | null | Promise<WorkerResponse | Installation | TwinResult> {
  if ("install" in job) return install(job);
  if ("hunt" in job) return hunt(job.hunt, EXTENSIONS);
  if ("cut" in job) return shrinkFailure(job.cut, EXTENSIONS);
  if ("twin" in job) return optionsFor(job.kafka).then((options) => runTwinTask(job, options));
  const kafka = realKafkaOf(job);
  return kafka === null ? respond(job, { extensions: EXTENSIONS }) : onRealCode(job, kafka);
}

async function onRealCode(batch: Batch, kafka: RealKafka): Promise<WorkerResponse> {
  const runCompared = batch.firstDifference ? await comparedWithUnpatched(kafka) : undefined;
  return respond(batch, await optionsFor(kafka), runCompared);
}

async function optionsFor(kafka: RealKafka | null): Promise<Partial<TrialOptions>> {
  return { ...(await backendOf(kafka)), extensions: EXTENSIONS };
}

/** Creates a runner with `workers` threads. With 0, batches run in the current thread. */
export function createRunner(workers: number, options: RunnerOptions = {}): Promise<BatchRunner> {
  return createCoreRunner(workers, { ...options, work: (batch) => work(batch) });
}
