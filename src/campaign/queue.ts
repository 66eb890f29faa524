/**
 * Batches over a queue in Redis, to workers on any number of machines. Retries, and the recovery of batches
 * whose worker died, are BullMQ's; a batch is a job, and its result comes back once.
 *
 * A queue belongs to a build: trials of two builds are two universes. Who leads a campaign says so in a key
 * that expires, so that a worker of another build can tell why it has nothing to do.
 */
import { randomUUID } from "node:crypto";
import { type Job, Queue, QueueEvents, Worker } from "bullmq";
import { Redis } from "ioredis";
import { UsageError } from "../util/usage-error.ts";
import type { Cut, CutTask } from "./cut.ts";
import type { Batch, BatchRunner, TrialSummary } from "./task.ts";
import { TOOL } from "./version.ts";

/** A worker that is silent for so long is dead, and its batch is another's. */
const LOCK_MS = 6_000;
const LOOKS_FOR_DEAD_MS = 2_000;
/** A batch that takes so many workers along is run seed by seed, and its bad seed reported. */
const WORKERS_LOST_MOST = 5;
const PRESENCE_SECONDS = 30;
const LOOK_MS = 2_000;
/** Batches waiting for each thread: the next is there when one is done. */
const PIPELINE = 2;
const RESULTS_KEPT_SECONDS = 600;

const queueName = (build: string) => `kafka-trial-${build.replaceAll(":", "-")}`;
const LEADS = "kafka-trial-campaign:";
const THREADS = "kafka-trial-threads:";

/** Throws UsageError when nothing answers at `url`. */
export async function connect(url: string): Promise<Redis> {
  if (!/^rediss?:\/\//.test(url)) {
    throw new UsageError(`--queue ${url}: expected an address such as redis://127.0.0.1:6379`);
  }
  // What BullMQ asks for: a worker waits for its server.
  const options = { maxRetriesPerRequest: null, lazyConnect: true, retryStrategy: () => null };
  const redis = new Redis(url, options);
  redis.on("error", () => {});
  try {
    await redis.connect();
  } catch {
    redis.disconnect();
    throw new UsageError(`--queue ${url}: no Redis or Valkey answers there`);
  }
  redis.options.retryStrategy = (times: number) => Math.min(times * 200, 2_000);
  return redis;
}

/** Who works waits for a server that is gone; `tell` says why nothing goes on. */
function tellSilence(redis: Redis, url: string, tell: (text: string) => void): void {
  let isSilent = false;
  redis.on("reconnecting", () => {
    if (!isSilent) tell(`${url} does not answer any more; waiting for it\n`);
    isSilent = true;
  });
  redis.on("ready", () => {
    if (isSilent) tell(`${url} answers again\n`);
    isSilent = false;
  });
}

/** Tells every few seconds that it is there, until it is closed or dies. */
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
  /** Threads of all workers that were there when somebody looked last. */
  readonly threads: number;
}

/** The campaign's side. */
export async function queueRunner(
  url: string,
  tell: (text: string) => void = () => {},
): Promise<QueueRunner> {
  const connection = await connect(url);
  tellSilence(connection, url, tell);
  const name = queueName(TOOL.build);
  const queue = new Queue(name, { connection });
  const events = new QueueEvents(name, { connection: connection.duplicate() });
  // What a server that is gone means is told above.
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
  const answerTo = (name: string, data: object, isUrgent: boolean) =>
    jobs.answerTo(name, data, isUrgent);
  return {
    get threads() {
      return threads;
    },
    get concurrency() {
      return Math.max(1, threads) * PIPELINE;
    },
    async run(batch: Batch): Promise<readonly TrialSummary[]> {
      // Known failures come first.
      const isKnown = batch.seeds.some(({ known }) => known);
      return trialsOf((await answerTo("batch", batch, isKnown)) as Answer);
    },
    cut: (task) => answerTo("cut", { cut: task }, false) as Promise<Cut | null>,
    async close() {
      clearInterval(timer);
      // Nobody waits for these any more; one that is being run has a lock, and ends by itself.
      await jobs.removeAll();
      await leave();
      await Promise.all([queue.close(), events.close()]);
      connection.disconnect();
    },
  };
}

/**
 * Jobs until their answers are there. A server without a disk forgets them when it is started again, and
 * one that runs out of memory may evict them: what is gone is added anew, and its answer counts once.
 */
class Jobs {
  readonly #queue: Queue;
  readonly #events: QueueEvents;
  /** Ids that begin anew with the server would belong to two jobs. */
  readonly #prefix = randomUUID();
  readonly #waiting = new Map<Job, () => void>();
  #next = 1;

  constructor(queue: Queue, events: QueueEvents) {
    this.#queue = queue;
    this.#events = events;
  }

  async answerTo(name: string, data: object, isUrgent: boolean): Promise<unknown> {
    for (;;) {
      const job = await this.#queue.add(name, data, {
        jobId: `${this.#prefix}-${this.#next++}`,
        lifo: isUrgent,
        removeOnComplete: { age: RESULTS_KEPT_SECONDS },
        removeOnFail: { age: RESULTS_KEPT_SECONDS },
      });
      const lost = new Promise<typeof LOST>((lose) => this.#waiting.set(job, () => lose(LOST)));
      const answer = job.waitUntilFinished(this.#events);
      // Of a job that is lost nobody waits for it any more.
      answer.catch(() => {});
      try {
        const first = await Promise.race([answer, lost]);
        if (first !== LOST) return first;
      } finally {
        this.#waiting.delete(job);
      }
    }
  }

  /** Finds those that the server does not have any more. */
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
  throw new UsageError(answer.badFile?.message ?? "a worker gave no answer");
}

export interface QueueWorker {
  /** Rejects with UsageError when only campaigns of other builds are there. */
  readonly refused: Promise<never>;
  /** Once, when what it computes is done. */
  close(): Promise<void>;
}

/** What a worker gets: seeds to run, or a failure to cut down. */
export type FarJob = Batch | { readonly cut: CutTask };

/** The side of a machine that computes: `threads` jobs at once, by `work`. */
export async function queueWorker(
  url: string,
  threads: number,
  work: (job: FarJob) => Promise<unknown>,
  tell: (text: string) => void = () => {},
): Promise<QueueWorker> {
  const connection = await connect(url);
  tellSilence(connection, url, tell);
  await refuseOthers(connection, url).catch((error) => {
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
    timer = setInterval(() => void refuseOthers(connection, url).catch(refuse), LOOK_MS);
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

async function refuseOthers(redis: Redis, url: string): Promise<void> {
  const builds = new Set(await valuesOf(redis, LEADS));
  if (builds.size === 0 || builds.has(TOOL.build)) return;
  const theirs = [...builds].join(", ");
  throw new UsageError(
    `the campaign at ${url} is of build ${theirs}, and this worker of ${TOOL.build}: ` +
      "another build runs other universes",
  );
}
