/** Runs the built command, and measures the CPU time that it and its JVMs take. */
import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { cpuSecondsOf } from "./process-tree.ts";

const INCONCLUSIVE = 2;

/** Throws unless the command reaches a verdict. */
export function timedCommand(
  words: readonly string[],
  cwd: string,
): { stdout: string; seconds: number } {
  mkdirSync(cwd, { recursive: true });
  const before = cpuSecondsOf(process.pid);
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [resolve("bin/trial.js"), ...words],
    {
      cwd,
      encoding: "utf8",
      maxBuffer: Number.POSITIVE_INFINITY,
    },
  );
  if (status === null || status > INCONCLUSIVE)
    throw new Error(`trial ${words.join(" ")} exited with ${status}:\n${stdout}${stderr}`);
  return { stdout, seconds: Math.round(cpuSecondsOf(process.pid) - before) };
}
