/** `trial worker`: runs trials from a campaign's queue until Ctrl-C. */
import { availableParallelism } from "node:os";
import { TOOL } from "../../campaign/version.ts";
import { type FarJob, queueWorker } from "../../campaign/workers/queue.ts";
import { workerPool } from "../../campaign/workers/runners.ts";
import { changesOf, type RealKafka, realKafkaOf } from "../../cluster/backend.ts";
import { releaseNamed } from "../../cluster/real-releases.ts";
import { formatTool } from "../../ui/report/terminal/setup-lines.ts";
import { plural } from "../../ui/report/terminal/text.ts";
import { getOrCreate } from "../../util/maps.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { readWorkers } from "../options.ts";
import { PATIENCE_MS, quit } from "../quit.ts";
import { backendFor } from "../request/backend.ts";
import { fixable } from "../request/real-option.ts";

export interface WorkerCommandOptions {
  readonly queue: string;
  readonly workers?: string;
}

export async function workerCommandLine(
  { queue, workers }: WorkerCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const threads = readWorkers(workers, 1) ?? availableParallelism();
  const pool = await workerPool(threads);
  let trials = 0;
  const provide = provider(io);
  try {
    const work = async (job: FarJob) => {
      const kafka = "seeds" in job ? realKafkaOf(job) : null;
      const lacking = kafka === null ? null : await provide(kafka);
      if (lacking !== null) return { badFile: { message: `a worker reported: ${lacking}` } };
      const answer = await pool.run(job);
      if ("seeds" in job) trials += job.seeds.length;
      return answer;
    };
    const worker = await queueWorker(queue, threads, work, io.err);
    io.out(
      `${plural(threads, "thread")} for ${queue}, ${formatTool(TOOL)}; press Ctrl-C to stop\n`,
    );
    let release = () => {};
    const interrupted = new Promise<void>((done) => {
      release = io.onInterrupt(done);
    });
    try {
      await Promise.race([worker.refused, interrupted]);
    } finally {
      release();
      // The queue gives unfinished batches to another worker.
      const patience = setTimeout(quit, PATIENCE_MS);
      await worker.close().finally(() => clearTimeout(patience));
    }
  } finally {
    await pool.destroy();
  }
  io.out(`${plural(trials, "trial")} run\n`);
  return ExitCode.HELD;
}

/**
 * Installs each Kafka release once, and returns an error message or null. Folders are not accepted,
 * so that access to the queue does not allow running arbitrary jars here.
 */
function provider(io: Io): (kafka: RealKafka) => Promise<string | null> {
  const known = new Map<string, Promise<string | null>>();
  const install = async ({ real, jvmStart }: RealKafka, key: string) => {
    try {
      const { kafka } = await backendFor({ real: fixable(() => releaseNamed(real)), jvmStart }, io);
      return kafka?.jvmStart === jvmStart ? null : "its JVMs cannot start warm. Use --cold";
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      known.delete(key);
      return error.message;
    }
  };
  return async (kafka) => {
    if (Object.keys(changesOf(kafka)).length > 0) return "it only runs unchanged releases";
    const key = `${kafka.jvmStart} ${kafka.real}`;
    return getOrCreate(known, key, () => Promise.resolve().then(() => install(kafka, key)));
  };
}
