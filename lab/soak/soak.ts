/**
 * Runs jobs until it is told to stop. A job's command and output are on the disk from its start, and are
 * deleted only when it has passed, so a soak that is killed loses no failure.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, relative } from "node:path";
import type { Job } from "./jobs.ts";

export interface Soak {
  /** The working directory of the commands. */
  readonly root: string;
  /** Gets the subfolders `failed` and `unfinished`, with a folder for each such job. */
  readonly folder: string;
  readonly jobs: Iterator<Job>;
  readonly workers: number;
  /** A job that takes longer counts as failed. */
  readonly jobLimitMs: number;
  readonly stop: AbortSignal;
  print(line: string): void;
}

type Ending = "passed" | "failed" | "unfinished";

const OUTPUT = "output.txt";

/** Returns the number of jobs with each ending. */
export async function soak(options: Soak): Promise<Record<Ending, number>> {
  const counts = { passed: 0, failed: 0, unfinished: 0 };
  const work = async (): Promise<void> => {
    while (!options.stop.aborted) {
      const next = options.jobs.next();
      if (next.done) return;
      const ending = await runJob(next.value, options);
      counts[ending]++;
    }
  };
  await Promise.all(Array.from({ length: options.workers }, work));
  return counts;
}

async function runJob(job: Job, options: Soak): Promise<Ending> {
  const name = `${job.seed}-${job.name.replaceAll("/", "-")}`;
  const folderOf = (ending: Ending): string => join(options.folder, ending, name);
  const folder = folderOf("unfinished");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, OUTPUT), `${job.command}\n\n`);

  const startedAt = performance.now();
  const ending = await execute(job, folder, options);
  const seconds = Math.round((performance.now() - startedAt) / 1000);
  const skipped = /^ *Tests .*\b(\d+) skipped/m.exec(readFileSync(join(folder, OUTPUT), "utf8"));
  const note =
    ending === "passed" && skipped !== null ? `, ${skipped[1]} of its tests skipped` : "";
  options.print(`${ending.padEnd(10)}  ${job.name}, seed ${job.seed}, ${seconds}s${note}`);

  if (ending === "passed") rmSync(folder, { recursive: true });
  if (ending === "failed") {
    rmSync(folderOf(ending), { recursive: true, force: true });
    mkdirSync(join(options.folder, ending), { recursive: true });
    renameSync(folder, folderOf(ending));
    options.print(`  Output     ${relative(options.root, join(folderOf(ending), OUTPUT))}`);
    options.print(`  Reproduce  ${job.command}`);
  }
  return ending;
}

async function execute(job: Job, folder: string, options: Soak): Promise<Ending> {
  const output = openSync(join(folder, OUTPUT), "a");
  // The job leads a process group, so that its workers and JVMs can be ended with it.
  const child = spawn("sh", ["-c", job.commandInFolder ?? job.command], {
    cwd: job.commandInFolder === undefined ? options.root : folder,
    env: { ...process.env, NO_COLOR: "1" },
    stdio: ["ignore", output, output],
    detached: true,
  });
  closeSync(output);

  let isStopped = false;
  const kill = (): void => {
    try {
      process.kill(-(child.pid as number), "SIGKILL");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  };
  const stop = (): void => {
    isStopped = true;
    kill();
  };
  const limit = setTimeout(() => {
    appendFileSync(join(folder, OUTPUT), "\nThe job did not finish in time.\n");
    kill();
  }, options.jobLimitMs);
  options.stop.addEventListener("abort", stop);
  const [exitCode] = await once(child, "exit");
  options.stop.removeEventListener("abort", stop);
  clearTimeout(limit);

  if (exitCode === 0) return "passed";
  return isStopped && exitCode === null ? "unfinished" : "failed";
}
