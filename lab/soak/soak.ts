/**
 * Runs jobs until it is told to stop. A job's command and output are on the disk from its start, and are
 * deleted only when it has passed without a lead, so a soak that is killed loses no failure.
 */

import { spawn } from "node:child_process";
import { once, setMaxListeners } from "node:events";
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
import { dirname, join, relative } from "node:path";
import { ExitCode } from "../../src/cli/exit-code.ts";
import type { Job } from "./jobs.ts";
import { type Campaign, readCampaign, type Triage, whyUrgent } from "./triage.ts";

export interface Soak {
  /** The working directory of the commands. */
  readonly root: string;
  /** Gets the subfolders `failed`, `leads` and `unfinished`, with a folder for each such job. */
  readonly folder: string;
  readonly jobs: Iterator<Job>;
  /** Gets the trials of each campaign. */
  readonly triage: Triage;
  readonly workers: number;
  /** A job that takes longer counts as failed. */
  readonly jobLimitMs: number;
  readonly stop: AbortSignal;
  print(line: string): void;
  onEnding?(job: Job, ending: Ending): void;
}

type Ending = "passed" | "failed" | "unfinished";

/** Null if the job was killed, but not by the end of the soak. */
type Exit = number | "stopped" | null;

const OUTPUT = "output.txt";

/** Returns the number of jobs with each ending. */
export async function soak(options: Soak): Promise<Record<Ending, number>> {
  setMaxListeners(options.workers + 1, options.stop);
  const counts = { passed: 0, failed: 0, unfinished: 0 };
  const work = async (): Promise<void> => {
    while (!options.stop.aborted) {
      const next = options.jobs.next();
      if (next.done) return;
      const ending = await runJob(next.value, options);
      counts[ending]++;
      options.onEnding?.(next.value, ending);
    }
  };
  await Promise.all(Array.from({ length: options.workers }, work));
  return counts;
}

async function runJob(job: Job, options: Soak): Promise<Ending> {
  const name = `${job.seed}-${job.name.replaceAll("/", "-")}`;
  const folderOf = (place: Ending | "leads"): string => join(options.folder, place, name);
  const folder = folderOf("unfinished");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, OUTPUT), `${job.command}\n\n`);

  const startedAt = performance.now();
  const exit = await execute(job, folder, options);
  const campaign = readCampaign(folder);
  const ending = endingOf(exit, campaign);
  const seconds = Math.round((performance.now() - startedAt) / 1000);
  const skipped = /^ *Tests .*\b(\d+) skipped/m.exec(readFileSync(join(folder, OUTPUT), "utf8"));
  const note =
    ending === "passed" && skipped !== null ? `, ${skipped[1]} of its tests skipped` : "";
  options.print(`${ending.padEnd(10)}  ${job.name}, seed ${job.seed}, ${seconds}s${note}`);

  const kept = folderOf(ending === "passed" ? "leads" : ending);
  options.triage.add(campaign, relative(options.root, kept));
  if (ending === "passed" && campaign.failures.length === 0) rmSync(folder, { recursive: true });
  else if (kept !== folder) {
    rmSync(kept, { recursive: true, force: true });
    mkdirSync(dirname(kept), { recursive: true });
    renameSync(folder, kept);
  }
  if (ending === "failed") {
    options.print(`  Output     ${relative(options.root, join(kept, OUTPUT))}`);
    options.print(`  Reproduce  ${job.command}`);
  }
  return ending;
}

function endingOf(exit: Exit, { failures }: Campaign): Ending {
  if (failures.some((failure) => whyUrgent(failure) !== null)) return "failed";
  if (exit === "stopped") return "unfinished";
  const hasOnlyLeads =
    failures.length > 0 && (exit === ExitCode.VIOLATED || exit === ExitCode.UNKNOWN);
  return exit === 0 || hasOnlyLeads ? "passed" : "failed";
}

async function execute(job: Job, folder: string, options: Soak): Promise<Exit> {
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

  return isStopped && exitCode === null ? "stopped" : exitCode;
}
