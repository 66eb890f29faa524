/** The entry point of the bundled command. */

import { parentPort, workerData } from "node:worker_threads";
import { runCli } from "../src/cli/cli.ts";
import { ExitCode } from "../src/cli/exit-code.ts";
import { type Screen, startingOver, threadTerminal } from "../src/cli/large-trial-thread.ts";
import { OutputFiles } from "../src/cli/output-files.ts";
import { exitAfterOutput, releaseWorkers } from "../src/cli/quit.ts";
import { processTerminal, type Terminal } from "../src/cli/terminal.ts";
import { setScreenWidth } from "../src/ui/report/terminal/text.ts";
import { COMMAND_EXTENSIONS } from "./command-extensions.ts";

/**
 * Runs the command line of this process. If a large trial makes it start over in a thread, `script` is asked
 * for the file that calls this function.
 */
export function main(script?: () => URL): Promise<ExitCode> {
  const args = process.argv.slice(2);
  return runCli(args, terminalOf(args, script), COMMAND_EXTENSIONS).finally(() => {
    releaseWorkers();
    // A search promises to end with its budget.
    if (args[0] === "explore") exitAfterOutput();
  });
}

function terminalOf(args: readonly string[], script: (() => URL) | undefined): Terminal {
  if (parentPort !== null) {
    const screen: Screen = workerData;
    if (screen.columns !== undefined) setScreenWidth(screen.columns);
    return threadTerminal(processTerminal(), screen, parentPort);
  }
  prepareOutput();
  if (script === undefined) return processTerminal();
  return startingOver(processTerminal(), { args, script, columns: process.stdout.columns });
}

/** Runs `npm start`. */
export async function start(): Promise<ExitCode> {
  prepareOutput();
  const { start: run } = await import("../src/cli/start.ts");
  const terminal = processTerminal();
  const outputs = new OutputFiles(terminal);
  return outputs.exitCode(run({ ...terminal, extensions: COMMAND_EXTENSIONS, outputs }));
}

function prepareOutput(): void {
  // A closed pipe, as with `| head`, must not change the exit code.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") return;
    process.stderr.write(`error: the output cannot be written: ${error.message}\n`);
    process.on("exit", () => {
      if (!process.exitCode) process.exitCode = ExitCode.INTERNAL;
    });
  });
  // A failure to write progress or warnings does not affect the result.
  process.stderr.on("error", () => {});
  if (process.stdout.isTTY) setScreenWidth(process.stdout.columns);
}
