/** Turns what a command has thrown into a message and an exit code. */
import { CommanderError } from "commander";
import { TOOL } from "../campaign/version.ts";
import { ScenarioError } from "../scenario/scenario-error.ts";
import { formatTool } from "../ui/report/terminal/setup-lines.ts";
import { UsageError } from "../util/usage-error.ts";
import { ExitCode } from "./exit-code.ts";
import type { Terminal } from "./terminal.ts";

/**
 * Prints an error and returns its exit code. With --json, the error also goes to stdout as an
 * object. `complete` may add advice to the printed message.
 */
export function reportError(
  thrown: unknown,
  argv: readonly string[],
  io: Terminal,
  complete = (message: string): string => message,
): ExitCode {
  const error = asFullDisk(thrown) ?? thrown;
  const json = argv.includes("--json");
  if (error instanceof CommanderError) {
    const asked = ["commander.helpDisplayed", "commander.version", "commander.help"];
    if (asked.includes(error.code)) return error.exitCode === 0 ? ExitCode.HELD : ExitCode.USAGE;
    if (json) io.out(`${JSON.stringify({ error: { message: error.message } })}\n`);
    return ExitCode.USAGE;
  }
  if (error instanceof ScenarioError) {
    const { message, file, line, field } = error;
    io.err(`error: ${complete(message)}\n`);
    if (json) io.out(`${JSON.stringify({ error: { message, file, line, field } })}\n`);
    return ExitCode.USAGE;
  }
  if (error instanceof UsageError) {
    io.err(`error: ${complete(error.message)}\n`);
    if (json) io.out(`${JSON.stringify({ error: { message: error.message } })}\n`);
    return ExitCode.USAGE;
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  io.err(
    [
      "internal error of kafka-trial: please report the following",
      `  tool     ${formatTool(TOOL)}, Node ${process.version}`,
      `  command  trial ${argv.join(" ")}`,
      `  ${stack.replaceAll("\n", "\n  ")}`,
      "",
    ].join("\n"),
  );
  if (json) io.out(`${JSON.stringify({ error: { message: String(error), stack } })}\n`);
  return ExitCode.INTERNAL;
}

/** Any write can find the disk full, and an error from a descriptor has no path. */
function asFullDisk(error: unknown): UsageError | null {
  const { code, path = "a file" } = Object(error) as NodeJS.ErrnoException;
  if (code !== "ENOSPC" && code !== "EDQUOT") return null;
  return new UsageError(
    `no space is left to write ${path} (${code}). Free some, or move the cache with XDG_CACHE_HOME and temporary files with TMPDIR`,
  );
}
