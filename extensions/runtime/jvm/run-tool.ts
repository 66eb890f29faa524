/** Runs the compilers and build tools that Java programs need. */
import { spawnSync } from "node:child_process";
import { basename } from "node:path";
import { stripVTControlCharacters } from "node:util";

/** A problem that the user can fix, such as a missing tool or a failed build. */
export class NoJava extends Error {}

/** Stack frames, and the advice with which Maven ends every failure. */
const NOISE = /^\tat .*\n|^\[ERROR\] *\n\[ERROR\] To see the full stack trace[\s\S]*/gm;

/** Runs a tool. Throws NoJava with its output if it fails. */
export function runTool(
  command: string,
  args: readonly string[],
  why: string,
  cwd?: string,
  env: NodeJS.ProcessEnv = process.env,
): void {
  const { error, status, stdout, stderr } = spawnSync(command, args, {
    cwd,
    env,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  if (status === 0) return;
  if (error !== undefined) {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    throw new NoJava(
      `a Java application needs ${command} ${why}: ${isMissing ? "not found" : error.message}`,
    );
  }
  const output = stripVTControlCharacters(stderr + stdout).replace(NOISE, "");
  throw new NoJava(`${basename(command)} failed ${why}:\n${output.trim().slice(0, 2000)}`);
}
