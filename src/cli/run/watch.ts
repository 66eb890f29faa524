/**
 * `--watch`: reruns a trial whenever its files change. Errors in a file are printed, and watching
 * continues.
 */

import { unwatchFile, watchFile } from "node:fs";
import { resolve } from "node:path";
import { findScenario } from "../../campaign/library.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { ESCAPE } from "../../ui/report/terminal/safe-output.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { readSeed } from "../options.ts";
import { guardScenario } from "../stored-code.ts";
import { type RunOptions, runCommandLine } from "./run-command.ts";

/** Polling catches every way in which editors replace files, unlike file system events. */
const LOOK_EVERY_MS = 200;
const CLEAR = ["[2J", "[3J", "[H"].map((word) => ESCAPE + word).join("");

/** Keeps the same seed, so that any difference comes from the edit. Throws UsageError. */
export function watchRun(scenario: string, options: RunOptions, io: Io): Promise<ExitCode> {
  guardScenario(scenario, io);
  const source = resolve(io.cwd, findScenario(scenario, io.cwd, io.extensions).file);
  const settings = (options.config ?? []).map((file) => resolve(io.cwd, file.replace(/^\w+=/, "")));
  const { seed } = readSeed(options.seed);
  const run = () => runCommandLine(scenario, { ...options, seed }, io);
  return watched([source, ...settings], run, io);
}

/** Watches the absolute paths in `files` until interrupted. */
async function watched(
  files: readonly string[],
  run: () => Promise<ExitCode>,
  io: Io,
): Promise<ExitCode> {
  let changed = true;
  let interrupted = false;
  let wake = () => {};
  const onChange = () => {
    changed = true;
    wake();
  };
  for (const file of files) watchFile(file, { interval: LOOK_EVERY_MS }, onChange);
  try {
    while (!interrupted) {
      if (changed) {
        changed = false;
        if (io.terminal) io.out(CLEAR);
        await once(run, io);
        io.err("\nwatching for changes; press Ctrl-C to stop\n");
      }
      // During a trial, the signals keep their default effect.
      const forget = io.onInterrupt(() => {
        interrupted = true;
        wake();
      });
      await new Promise<void>((go) => {
        wake = go;
        if (changed) go();
      });
      forget();
    }
  } finally {
    for (const file of files) unwatchFile(file, onChange);
  }
  return ExitCode.INTERRUPTED;
}

async function once(run: () => Promise<ExitCode>, io: Io): Promise<void> {
  try {
    await run();
  } catch (error) {
    if (!(error instanceof ScenarioError || error instanceof UsageError)) throw error;
    io.err(`error: ${error.message}\n`);
  }
}
