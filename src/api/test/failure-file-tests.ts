/** Makes a folder of failure files into tests. It runs `trial replay`, so both give the same verdicts. */

import { spawn } from "node:child_process";
import { join } from "node:path";
import { failureFilesIn } from "../../campaign/files/failure-folder.ts";
import { packageRoot } from "../../campaign/library.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { isFields } from "../../scenario/fields.ts";
import { suggestion } from "../../util/nearest.ts";
import { orElse } from "../../util/or-else.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import { callerFrames, withUserStack } from "../user-stack.ts";

/** The options of `testFailureFiles`. Each means the same as that flag of `trial replay`. */
export interface FailureFileTestOptions {
  /** Scenario fields and Kafka settings that replace the recorded ones. */
  readonly set?: { readonly [key: string]: string | number | boolean };
  /** The path of a settings file, or a list of them. */
  readonly config?: string | readonly string[];
  /** The path of a variant's file, or the name of a planted bug. It replaces the recorded variant. */
  readonly variant?: string;
  /** The number of other timings to try if a failure seems fixed. Defaults to 20. */
  readonly variations?: number;
  /** The time limit for one file's variations. Defaults to `"10m"`. */
  readonly budget?: string;
  /** The number of worker threads for variations. Defaults to 0, because the test runner uses the cores. */
  readonly workers?: number;
  /** Runs no code that a file names. The test of a file that needs its code then fails as inconclusive. */
  readonly noCode?: boolean;
}

const OPTIONS = ["set", "config", "variant", "variations", "budget", "workers", "noCode"];

/** The longest timer that Node accepts. A replay has its own limits. */
const NO_TIMEOUT = 2 ** 31 - 1;

/** An entry of `replays` in the command's JSON. */
interface Replayed {
  readonly file: string;
  readonly exitCode: number;
  readonly summary: readonly string[];
}

/**
 * Registers one test for each failure file in a folder and its subfolders. A test passes only if
 * `trial replay` exits with 0 for its file, so an inconclusive replay or a damaged file fails it. The first
 * test that runs replays the whole folder, in another process. The files need no trust, so any code that
 * they name runs, after it has been listed on standard error.
 *
 * @param folder Like the paths in the options, it is relative to the working directory.
 * @param test The function `test` or `it` of Vitest or `node:test`.
 * @throws UsageError if the folder has no failure files, or an option is unknown.
 * @example
 * testFailureFiles("regressions", test, { config: "producer.properties" });
 */
export function testFailureFiles(
  folder: string,
  test: (name: string, options: { timeout: number }, run: () => Promise<void>) => unknown,
  options: FailureFileTestOptions = {},
): void {
  if (typeof folder !== "string" || typeof test !== "function")
    throw new UsageError(
      "testFailureFiles: expected a folder's path and your runner's test function",
    );
  const flags = flagsOf(options);
  // The test names this folder itself.
  const trust = options.noCode ? [] : ["--run-code"];
  const cwd = process.cwd();
  const origin = callerFrames();
  let replays: Promise<readonly Replayed[]> | undefined;
  for (const file of failureFilesIn(folder, cwd)) {
    test(file, { timeout: NO_TIMEOUT }, async () => {
      replays ??= replay(["--workers", "0", ...flags, ...trust, "--", folder], cwd);
      const replayed = (await replays).find((entry) => entry.file === file);
      const lines = replayed?.summary ?? ["it was not replayed"];
      if (replayed?.exitCode === 0) {
        // A pass may have limits, such as a setting that had no effect.
        console.log(`${file}: ${lines.join("\n  ")}`);
        return;
      }
      const command = `${TRIAL_COMMAND} replay ${[file, ...flags].map(shellWord).join(" ")}`;
      const label = replayed?.exitCode === 2 ? "inconclusive: " : "";
      throw withUserStack(new Error(label + [...lines, command].join("\n")), origin);
    });
  }
}

function flagsOf({ set = {}, noCode = false, ...others }: FailureFileTestOptions): string[] {
  if (!isFields(set)) throw new UsageError('set: expected an object, such as { acks: "all" }');
  if (typeof noCode !== "boolean") throw new UsageError("noCode: expected true or false");
  const settings = Object.entries(set).map(([key, value]) => `${key}=${value}`);
  const flags = Object.entries({ ...others, set: settings }).flatMap(([name, given = []]) => {
    if (!OPTIONS.includes(name))
      throw new UsageError(`unknown option "${name}".${suggestion(name, OPTIONS)}`);
    return [given].flat().flatMap((value) => {
      if (typeof value === "string" || typeof value === "number") return [`--${name}`, `${value}`];
      throw new UsageError(`${name}: expected what --${name} takes, as a string or a number`);
    });
  });
  return noCode ? [...flags, "--no-code"] : flags;
}

function replay(args: readonly string[], cwd: string): Promise<readonly Replayed[]> {
  const command = [join(packageRoot(), "bin", "trial.js"), "replay", "--json", ...args];
  return new Promise((resolve, reject) => {
    // Standard error is shared, because a forwarded name could appear after its code has run.
    const child = spawn(process.execPath, command, { cwd, stdio: ["ignore", "pipe", "inherit"] });
    let stdout = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.on("error", reject).on("close", (code, signal) => {
      // A variant or a predicate may have printed lines before the result.
      const last = (key: string) =>
        orElse(() => JSON.parse(stdout.slice(stdout.lastIndexOf(`{"${key}":`)))[key], undefined);
      const replays = last("replays");
      if (replays !== undefined) resolve(replays);
      else reject(new Error(last("error")?.message ?? `trial replay ended with ${code ?? signal}`));
    });
  });
}
