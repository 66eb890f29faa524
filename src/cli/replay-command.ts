/** `trial replay`: repeats the trial in a failure file, and reports whether it still runs the same way. */
import { readFailureFile } from "../campaign/read-failure.ts";
import { TOOL } from "../campaign/version.ts";
import type { FailureFile } from "../trial/failure-file.ts";
import type { TrialResult } from "../trial/result.ts";
import { runJson } from "../ui/report/files/json.ts";
import { replayCommands } from "../ui/report/terminal/commands.ts";
import { field } from "../ui/report/terminal/fields.ts";
import { formatTool } from "../ui/report/terminal/setup-lines.ts";
import { execute, exitCodeOf, printResult } from "./execute.ts";
import type { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { jsonLine } from "./json.ts";
import { trialOfFile } from "./named-trial.ts";
import { readLog } from "./options.ts";
import { outputOf } from "./output.ts";

export interface ReplayOptions {
  readonly log?: string | true;
  readonly verbose?: boolean;
  readonly json?: boolean;
}

export async function replayCommandLine(
  path: string,
  options: ReplayOptions,
  io: Io,
): Promise<ExitCode> {
  const output = outputOf(options, io);
  const log = readLog(options.log);
  const file = readFailureFile(path, io.cwd);
  const trial = await trialOfFile(file, io);
  const executed = execute(trial, { log, verify: false }, output);
  const { result, wallMs } = executed;
  printResult(executed, trial, replayCommands(path), output);
  output.say(["", field("Replayed", compareWithRecording(file, result))]);
  if (options.json === true) {
    const replay = {
      sameFingerprint: result.fingerprint === file.fingerprint,
      sameVerdict: result.verdict === file.verdict,
      recordedFingerprint: file.fingerprint,
      recordedVerdict: file.verdict,
      recordedBy: file.tool,
    };
    io.out(jsonLine({ ...runJson(result, { tool: TOOL, wallMs, file: path }), replay }));
  }
  return exitCodeOf(result);
}

function compareWithRecording(file: FailureFile, result: TrialResult): string {
  const verdict =
    file.verdict === result.verdict
      ? `the verdict is still ${result.verdict}`
      : `the verdict was ${file.verdict} and is now ${result.verdict}`;
  if (file.fingerprint === result.fingerprint) {
    return `identical to the recording${file.verdict === result.verdict ? "" : `, but ${verdict}`}`;
  }
  const isSameBuild = formatTool(file.tool) === formatTool(TOOL);
  const builds = isSameBuild
    ? ""
    : ` It was recorded by ${formatTool(file.tool)}, and this is ${formatTool(TOOL)}.`;
  return `differs from the recording, whose fingerprint is ${file.fingerprint}; ${verdict}.${builds}`;
}
