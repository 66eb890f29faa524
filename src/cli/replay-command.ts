/** `trial replay`: runs the trial of a failure file again and says whether it is still the same. */
import { resolve } from "node:path";
import { readText, shippedScenarios } from "../campaign/library.ts";
import { TOOL } from "../campaign/version.ts";
import { type FailureFile, parseFailureFile } from "../trial/failure-file.ts";
import type { TrialResult } from "../trial/result.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { runJson } from "../ui/report/files/json.ts";
import { replayCommand, replayCommands, trialCommands } from "../ui/report/terminal/commands.ts";
import { field } from "../ui/report/terminal/fields.ts";
import { recordedPlanLines } from "../ui/report/terminal/plan-lines.ts";
import { formatTool, openingLines } from "../ui/report/terminal/run-screen.ts";
import { paint } from "../ui/report/terminal/text.ts";
import type { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { jsonLine } from "./json.ts";
import { trialOfFile } from "./named-trial.ts";
import { readLog } from "./options.ts";
import { fixable, realWords } from "./real-option.ts";
import { attachLog, conclude, execute, exitCodeOf, Opening, speaker } from "./run-command.ts";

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
  const log = readLog(options.log);
  const verbose = options.verbose === true;
  const file = parseFailureFile(readText(resolve(io.cwd, path), path, "failure file"), path);
  const { seed, variant, scenario, drawn, plan, real: code = null } = file;
  const overrides = [...file.overrides, ...realWords(code)];
  const colours = paint(io.colour && options.json !== true);
  const say = speaker(io, options.json === true);
  const resolved = { scenario, drawn };
  const opening = new Opening(say, log !== null || code !== null);
  const seedDrawn = false;
  opening.say(
    openingLines({ tool: TOOL, resolved, code, seed, variant, seedDrawn, verbose }, colours),
  );
  opening.say(recordedPlanLines(plan));
  opening.say([
    field(
      "recorded",
      `${file.verdict}, fingerprint ${file.fingerprint}, by ${formatTool(file.tool)}`,
    ),
  ]);

  const trialOptions: TrialOptions = {
    ...(await trialOfFile(file, io)),
    onWorld: (trial) => attachLog(log, trial, say),
  };
  const outcome = fixable(() => opening.during(() => execute(trialOptions, false, io)));
  const { result, wallMs } = outcome;
  // The scenario of a file that is not shipped may be out of reach: then the file itself must do.
  const shipped = shippedScenarios().includes(scenario.name);
  const name = { scenario: scenario.name, seed, variant, overrides };
  const commands = shipped ? trialCommands(name, path) : replayCommands(path);
  conclude({
    outcome,
    commands: verbose ? commands : [...commands, ["Details", `${replayCommand(path)} --verbose`]],
    trialOptions,
    opening: opening.held,
    colours,
    say,
    verbose,
  });
  const same = result.fingerprint === file.fingerprint;
  say(["", ...comparisonLines(file, result)]);
  if (options.json === true) {
    const object = {
      ...runJson(result, { tool: TOOL, wallMs, file: path }),
      replay: {
        sameFingerprint: same,
        sameVerdict: result.verdict === file.verdict,
        recordedFingerprint: file.fingerprint,
        recordedVerdict: file.verdict,
        recordedBy: file.tool,
      },
    };
    io.out(jsonLine(object));
  }
  return exitCodeOf(outcome);
}

function comparisonLines(file: FailureFile, result: TrialResult): string[] {
  if (file.fingerprint === result.fingerprint) return ["REPLAY  the same to the last event"];
  const { version, build } = file.tool;
  const otherTool = version !== TOOL.version || build !== TOOL.build;
  const lines = [
    `REPLAY  differs: fingerprint ${result.fingerprint}, recorded ${file.fingerprint}`,
    file.verdict === result.verdict
      ? `  the verdict is the same: ${result.verdict}`
      : `  the verdict was ${file.verdict} and is ${result.verdict} now`,
  ];
  if (otherTool) {
    lines.push(`  recorded by ${formatTool(file.tool)}; this is ${formatTool(TOOL)}`);
  }
  return lines;
}
