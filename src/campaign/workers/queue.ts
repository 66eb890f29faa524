/**
 * Distributes batches to workers on other machines through a Redis queue. Each batch is a BullMQ
 * job, and BullMQ retries the jobs of workers that die.
 *
 * Each build has a separate queue, because a seed may run differently in another build. A campaign
 * announces its build in an expiring key, so that a worker of another build can explain why it is
 * idle.
 */
import { randomUUID } from "node:crypto";
import { type Job, Queue, QueueEvents, Worker } from "bullmq";
import { Redis } from "ioredis";
import { UsageError } from "../../util/usage-error.ts";
import { TOOL } from "../version.ts";
import type { Cut, CutTask } from "./shrink-job.ts";
import type { Batch, BatchRunner, TrialSummary } from "./task.ts";

/** A worker that is silent for this long is presumed dead, and its batch is reassigned. */
const LOCK_MS = 6_000;
const LOOKS_FOR_DEAD_MS = 2_000;
/** A batch that kills this many workers is rerun seed by seed to find the bad seed. */
const WORKERS_LOST_MOST = 5;
const PRESENCE_SECONDS = 30;
const LOOK_MS = 2_000;
/** Batches queued per thread, so that no thread waits for its next batch. */
const PIPELINE = 2;
const RESULTS_KEPT_SECONDS = 600;

const queueName = (build: string) => `kafka-trial-${build.replaceAll(":", "-")}`;
const LEADS = "kafka-trial-campaign:";
const THREADS = "kafka-trial-threads:";

/** Throws UsageError if no server responds at `url`. */
export async function connect(url: string): Promise<Redis> {
  if (!/^rediss?:\/\//.test(url)) {
    throw new UsageError(`--queue ${url}: expected an address such as redis://127.0.0.1:6379`);
  }
  // BullMQ requires unlimited retries per request.
  const options = { maxRetriesPerRequest: null, lazyConnect: true, retryStrategy: () => null };
  const redis = new Redis(url, options);
  redis.on("error", () => {});
  try {
    await redis.connect();
  } catch {
    redis.disconnect();
    throw new UsageError(`--queue ${url}: no Redis or Valkey server responded`);
  }
  redis.options.retryStrategy = (times: number) => Math.min(times * 200, 2_000);
  return redis;
}

/** Reports when the connection to the server is lost and restored. */
function reportSilence(redis: Redis, url: string, tell: (text: string) => void): void {
  let isSilent = false;
  redis.on("reconnecting", () => {
    if (!isSilent) tell(`${url} is not responding; waiting for it\n`);
    isSilent = true;
  });
  redis.on("ready", () => {
    if (isSilent) tell(`${url} is responding again\n`);
    isSilent = false;
  });
}

/** Refreshes an expiring key every few seconds. Returns a function that removes the key. */
function present(redis: Redis, key: string, value: string): () => Promise<unknown> {
  const tell = () => redis.set(key, value, "EX", PRESENCE_SECONDS).catch(() => {});
  void tell();
  const timer = setInterval(tell, (PRESENCE_SECONDS * 1_000) / 3);
  return () => {
    clearInterval(timer);
    return redis.del(key);
  };
}

async function valuesOf(redis: Redis, prefix: string): Promise<string[]> {
  const keys = await redis.keys(`${prefix}*`);
  const values = keys.length === 0 ? [] : await redis.mget(keys);
  return values.filter((value) => value !== null);
}

export interface QueueRunner extends BatchRunner {
  /** Total worker threads at the last poll. */
  readonly threads: number;
}

/** Creates the campaign's end of the queue. */
export async function queueRunner(
  url: string,
  tell: (text: string) => void = () => {},
): Promise<QueueRunner> {
  const connection = await connect(url);
  reportSilence(connection, url, tell);
  const name = queueName(TOOL.build);
  const queue = new Queue(name, { connection });
  const events = new QueueEvents(name, { connection: connection.duplicate() });
  // `reportSilence` already reports connection errors.
  queue.on("error", () => {});
  events.on("error", () => {});
  await events.waitUntilReady();
  const leave = present(connection, `${LEADS}${process.pid}-${Date.now()}`, TOOL.build);
  let threads = 0;
  const look = async () => {
    const values = await valuesOf(connection, `${THREADS}${TOOL.build}:`);
    threads = values.reduce((sum, value) => sum + Number(value), 0);
  };
  await look();
  const jobs = new Jobs(queue, events);
  const timer = setInterval(() => {
    void look().catch(() => {});
    void jobs.addLost().catch(() => {});
  }, LOOK_MS);
  const responseTo = (name: string, data: object, isUrgent: boolean) =>
    jobs.responseTo(name, data, isUrgent);
  return {
    get threads() {
      return threads;
    },
    get concurrency() {
      return Math.max(1, threads) * PIPELINE;
    },
    async run(batch: Batch): Promise<readonly TrialSummary[]> {
      // Previously failing seeds run first.
      const isKnown = batch.seeds.some(({ known }) => known);
      return trialsOf((await responseTo("batch", batch, isKnown)) as Answer);
    },
    cut: (task) => responseTo("cut", { cut: task }, false) as Promise<Cut | null>,
    async close() {
      clearInterval(timer);
      // Remove pending jobs. A running job is locked and finishes by itself.
      await jobs.removeAll();
      await leave();
      await Promise.all([queue.close(), events.close()]);
      connection.disconnect();
    },
  };
}

/**
 * Tracks jobs until their results arrive. Redis can lose jobs on restart or eviction, so missing
 * jobs are submitted again. Each result is counted once.
 */
class Jobs {
  readonly #queue: Queue;
  readonly #events: QueueEvents;
  /** Job ids must stay unique across server restarts. */
  readonly #prefix = randomUUID();
  readonly #waiting = new Map<Job, () => void>();
  #next = 1;

  constructor(queue: Queue, events: QueueEvents) {
    this.#queue = queue;
    this.#events = events;
  }

  async responseTo(name: string, data: object, isUrgent: boolean): Promise<unknown> {
    for (;;) {
      const job = await this.#queue.add(name, data, {
        jobId: `${this.#prefix}-${this.#next++}`,
        lifo: isUrgent,
        removeOnComplete: { age: RESULTS_KEPT_SECONDS },
        removeOnFail: { age: RESULTS_KEPT_SECONDS },
      });
      const lost = new Promise<typeof LOST>((lose) => this.#waiting.set(job, () => lose(LOST)));
      const answer = job.waitUntilFinished(this.#events);
      // The result of a lost job is never awaited.
      answer.catch(() => {});
      try {
        const first = await Promise.race([answer, lost]);
        if (first !== LOST) return first;
      } finally {
        this.#waiting.delete(job);
      }
    }
  }

  /** Resubmits the jobs that the server has lost. */
  async addLost(): Promise<void> {
    const waiting = [...this.#waiting];
    const states = await Promise.all(waiting.map(([job]) => job.getState()));
    for (const [i, [, lose]] of waiting.entries()) if (states[i] === "unknown") lose();
  }

  async removeAll(): Promise<void> {
    await Promise.all([...this.#waiting.keys()].map((job) => job.remove().catch(() => {})));
  }
}

const LOST = Symbol("lost");

interface Answer {
  readonly trials?: readonly TrialSummary[];
  readonly badFile?: { readonly message: string };
}

function trialsOf(answer: Answer): readonly TrialSummary[] {
  if (answer.trials !== undefined) return answer.trials;
  throw new UsageError(answer.badFile?.message ?? "a worker returned no result");
}

export interface QueueWorker {
  /** Rejects with UsageError if all running campaigns are from other builds. */
  readonly refused: Promise<never>;
  /** Waits for the running jobs, then disconnects. Call it once. */
  close(): Promise<void>;
}

/** A job for a remote worker: seeds to run, or a failure to shrink. */
export type FarJob = Batch | { readonly cut: CutTask };

/** Creates a worker's end of the queue. It runs up to `threads` jobs at a time with `work`. */
export async function queueWorker(
  url: string,
  threads: number,
  work: (job: FarJob) => Promise<unknown>,
  tell: (text: string) => void = () => {},
): Promise<QueueWorker> {
  const connection = await connect(url);
  reportSilence(connection, url, tell);
  await rejectOthers(connection, url).catch((error) => {
    connection.disconnect();
    throw error;
  });
  const leave = present(
    connection,
    `${THREADS}${TOOL.build}:${process.pid}-${Date.now()}`,
    `${threads}`,
  );
  const worker = new Worker(queueName(TOOL.build), (job) => work(job.data as FarJob), {
    connection,
    concurrency: threads,
    lockDuration: LOCK_MS,
    stalledInterval: LOOKS_FOR_DEAD_MS,
    maxStalledCount: WORKERS_LOST_MOST,
  });
  worker.on("error", () => {});
  let timer: NodeJS.Timeout | undefined;
  const refused = new Promise<never>((_, refuse) => {
    timer = setInterval(() => void rejectOthers(connection, url).catch(refuse), LOOK_MS);
  });
  return {
    refused,
    async close() {
      clearInterval(timer);
      await leave();
      await worker.close();
      connection.disconnect();
    },
  };
}

async function rejectOthers(redis: Redis, url: string): Promise<void> {
  const builds = new Set(await valuesOf(redis, LEADS));
  if (builds.size === 0 || builds.has(TOOL.build)) return;
  const theirs = [...builds].join(", ");
  throw new UsageError(
    `the campaign at ${url} uses build ${theirs}, but this worker is build ${TOOL.build}: ` +
      "a seed may run differently in another build",
  );
}
