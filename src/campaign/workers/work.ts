/** Runs a campaign's jobs, in a worker or in the main thread. */
import { type RealKafka, realKafkaOf } from "../../cluster/backend.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { backendProviderOf, type Extension } from "../extension.ts";
import { runTwinTask, type TwinResult, type TwinTask } from "../twins/twin-job.ts";
import { type HuntResult, type HuntTask, hunt } from "../variants/hunt.ts";
import { respond, type WorkerResponse } from "./respond.ts";
import { createRunner, type RunnerOptions, workerRunner } from "./runners.ts";
import { type Cut, type CutTask, shrinkFailure } from "./shrink-job.ts";
import type { Batch, BatchRunner } from "./task.ts";

type Extensions = readonly Extension[];

export type Job = Batch | TwinTask | { readonly hunt: HuntTask } | { readonly cut: CutTask };

export type JobResult =
  | WorkerResponse
  | HuntResult
  | Cut
  | null
  | Promise<WorkerResponse | TwinResult>;

export function runJob(job: Job, extensions: Extensions): JobResult {
  if ("hunt" in job) return hunt(job.hunt, extensions);
  if ("cut" in job) return shrinkFailure(job.cut, extensions);
  return "twin" in job ? runTwinJob(job, extensions) : runBatchJob(job, extensions);
}

export async function runTwinJob(task: TwinTask, extensions: Extensions): Promise<TwinResult> {
  return runTwinTask(task, await optionsFor(task.kafka, extensions));
}

function runBatchJob(
  batch: Batch,
  extensions: Extensions,
): WorkerResponse | Promise<WorkerResponse> {
  const kafka = realKafkaOf(batch);
  return kafka === null ? respond(batch, { extensions }) : onRealKafka(batch, kafka, extensions);
}

async function onRealKafka(
  batch: Batch,
  kafka: RealKafka,
  extensions: Extensions,
): Promise<WorkerResponse> {
  const runCompared = batch.firstDifference
    ? await backendProviderOf(extensions).comparedWithUnpatched(kafka)
    : undefined;
  return respond(batch, await optionsFor(kafka, extensions), runCompared);
}

async function optionsFor(
  kafka: RealKafka | null,
  extensions: Extensions,
): Promise<Partial<TrialOptions>> {
  return { ...(kafka && (await backendProviderOf(extensions).optionsFor(kafka))), extensions };
}

/** Creates a runner for the model with `workers` threads. With 0, batches run in the current thread. */
export function modelRunner(
  workers: number,
  extensions: Extensions,
  options: RunnerOptions = {},
): Promise<BatchRunner> {
  return createRunner(workers, { ...options, work: (batch) => runBatchJob(batch, extensions) });
}

/** Creates a runner for real Kafka, with no more threads than there is memory for clusters. */
export function realRunner(workers: number, extensions: Extensions): Promise<BatchRunner> {
  const threads = backendProviderOf(extensions).clustersAtOnce(workers);
  return workerRunner(threads, undefined, { waits: true });
}
