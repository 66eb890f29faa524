/** `trial replay`: repeats the trial in a failure file, and reports whether it still runs the same way. */

import { formatChange } from "../../analysis/replay/changed-scenario.ts";
import { OF_EARLIER_MODEL } from "../../analysis/replay/earlier-model.ts";
import { Exposure } from "../../analysis/replay/exposure.ts";
import type { FailureFile } from "../../analysis/replay/failure-file.ts";
import { readCallFile } from "../../api/fast-check/call-file.ts";
import { CodeWithheld } from "../../campaign/code/code-gate.ts";
import { variantDigest } from "../../campaign/variants/variant-files.ts";
import { TOOL } from "../../campaign/version.ts";
import { waitOf } from "../../faults/waits.ts";
import { measuresProcedures } from "../../trial/gate/conditions.ts";
import { conditionsOf } from "../../trial/gate/question.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { runJson, trialDecisionJson } from "../../ui/report/files/json.ts";
import {
  newestCommands,
  type ReplayChanges,
  replayCommands,
} from "../../ui/report/terminal/commands.ts";
import { field, items } from "../../ui/report/terminal/fields.ts";
import { formatTool } from "../../ui/report/terminal/setup-lines.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import { rejectOtherFlags } from "../ignored-flags.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readLog } from "../options.ts";
import { type Output, outputOf } from "../output.ts";
import { trialOfFile } from "../request/named-trial.ts";
import { execute, printResult } from "../run/execute.ts";
import { printWithheld } from "../stored-code.ts";
import { NEEDS_REAL_RELEASE, NEEDS_REAL_ZOOKEEPER } from "./other-release.ts";
import { NEEDS_REAL_KAFKA } from "./patched-file.ts";
import { replayCallFile } from "./replay-calls.ts";
import { joinReplay } from "./replay-parts.ts";
import { type ReplayReport, reportToCi } from "./replay-report.ts";
import { type ReplayRequest, readReplayRequest } from "./replay-request.ts";
import {
  describeVariations,
  readVariationLimits,
  type VariationOptions,
  variationLines,
} from "./replay-variations.ts";
import { judgeReplay, type Replay, type ReplayVerdict } from "./replay-verdict.ts";

export interface ReplayOptions extends VariationOptions, ReplayChanges {
  readonly junit?: string;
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
  readLog(options.log);
  rejectUnusedLimits(path, options, io);
  const report = await replayFile(path, options, output);
  reportToCi([report], options, output);
  if (options.json === true) io.out(jsonLine(report.result));
  return report.exitCode;
}

/** Throws UsageError for a limit on variations if the file cannot have any. */
function rejectUnusedLimits(
  path: string,
  { variations, budget, workers }: ReplayOptions,
  io: Io,
): void {
  if (readCallFile(path, io.cwd) === null) return;
  const limits = { budget, workers, ...(variations !== "0" && { variations }) };
  rejectOtherFlags(limits, [], `${path} has commands, which have no variations`);
}

/** A flag that may be repeated defaults to an empty list. */
export function isGiven(value: unknown): boolean {
  return [value ?? []].flat().length > 0;
}

/** Replays one file, and prints its screen. Throws UsageError or ScenarioError. */
export async function replayFile(
  path: string,
  options: ReplayOptions,
  output: Output,
): Promise<ReplayReport> {
  const { io } = output;
  const { patch, kafka, zookeeper } = options;
  const from = io.now();
  const calls = readCallFile(path, io.cwd);
  if (calls !== null && patch !== undefined) throw new UsageError(NEEDS_REAL_KAFKA);
  if (calls !== null && kafka !== undefined) throw new UsageError(NEEDS_REAL_RELEASE);
  if (calls !== null && zookeeper !== undefined) throw new UsageError(NEEDS_REAL_ZOOKEEPER);
  if (calls !== null && isGiven(options.failOn))
    throw new UsageError(
      `--fail-on: cannot be measured, because ${path} has commands and no workload`,
    );
  const report =
    calls === null
      ? await replayFailure(path, options, output).catch((error) => withheldReport(error, output))
      : replayCallFile(calls, path, options, output);
  return { file: path, ...report, wallMs: io.now() - from };
}

function withheldReport(error: unknown, output: Output): Omit<ReplayReport, "file" | "wallMs"> {
  if (!(error instanceof CodeWithheld)) throw error;
  const result = printWithheld(error, output);
  return { exitCode: ExitCode.UNKNOWN, status: "inconclusive", summary: [error.message], result };
}

/** A recorded plan has fixed times, which do not show how long a procedure takes with other settings. */
function mustWaitAgain({ file, changes, conditions }: ReplayRequest): boolean {
  const { scenario } = file;
  return (
    changes.length > 0 &&
    scenario.nemesis === undefined &&
    scenario.faults.some(waitOf) &&
    measuresProcedures(conditionsOf(conditions, file))
  );
}

async function replayFailure(
  path: string,
  options: ReplayOptions,
  output: Output,
): Promise<Omit<ReplayReport, "file" | "wallMs">> {
  const request = readReplayRequest(path, options, output.io);
  const { file, changes } = request;
  const log = readLog(options.log);
  const limits = readVariationLimits(options);
  const recorded = await trialOfFile(file, output.io);
  const notes = [...(recorded.scenario.notes ?? []), ...request.notes];
  const scenario = { ...recorded.scenario, notes };
  // A failure may have been shrunk or generated, and a fix must pass with the faults as they are.
  const isPlanWritten =
    !request.hasFailed && file.drawn.length === 0 && file.scenario.nemesis === undefined;
  const plan = mustWaitAgain(request) ? null : (recorded.plan ?? null);
  const trial = { ...recorded, scenario, plan, isPlanWritten, allowUnchanged: request.isRepair };
  const parts = await joinReplay(file, options, output);
  const exposure = new Exposure();
  const watched = request.formerScenario === null ? trial : exposure.watching(trial);
  const observed = parts.reduce<TrialOptions>(
    (before, part) => part.watching?.(before) ?? before,
    watched,
  );
  const executed = execute(observed, { log, verify: false }, output);
  const { result, wallMs } = executed;
  const replay = { ...request, trial, result, exposure };
  const verdict = await judgeReplay(replay, limits, output);
  const { decision, summary, variations } = verdict;
  const exitCode = variations?.isInterrupted ? ExitCode.INTERRUPTED : decision.exitCode;
  const differences = changes.map(formatChange);
  if (request.formerScenario === null && (isGiven(options.set) || isGiven(options.config)))
    differences.push("no setting differs from the recording");
  const digest = options.variant === undefined ? variantDigest(file.variant) : undefined;
  if (digest !== undefined && digest !== file.variantDigest)
    differences.push(`${file.variant} has changed since the recording, and runs as it is now`);
  const below = [
    field("Replayed", compareWithRecording(file, result)),
    ...items("Note", file.isOfEarlierModel ? [OF_EARLIER_MODEL] : []),
    ...items("Changed", differences),
  ];
  const commands = [...replayCommands(path, options), ...newestCommands(result, path, options)];
  printResult({ ...executed, summary }, trial, commands, output, { below });
  const added = {};
  for (const part of parts) Object.assign(added, await part.report(result));
  output.say(variationLines(variations));
  const json = {
    ...runJson(result, { tool: TOOL, wallMs, file: path }),
    ...trialDecisionJson(decision, summary.headline, output.io.outputs.exitCode(exitCode)),
    ...(file.property && { property: file.property }),
    ...added,
    failures: decision.failed.map(({ reason }) => reason),
    replay: { ...recordingJson(file, result), ...(changes.length > 0 && { changes }) },
    ...(variations && { variations }),
  };
  return {
    exitCode,
    status: decision.status,
    summary: [...briefLines(replay, verdict), ...differences],
    result: json,
  };
}

/** The part of the screen that a list of replays shows. */
function briefLines(replay: Replay, verdict: ReplayVerdict): string[] {
  const { file, result, hasFailed } = replay;
  const { decision, summary, variations } = verdict;
  const isVaried = variations !== null && decision.status !== "inconclusive";
  return [
    isVaried ? describeVariations(variations) : (decision.failed[0]?.reason ?? summary.headline),
    ...(decision.status === "inconclusive"
      ? decision.untested.slice(0, 1).map(({ remedy }) => remedy)
      : []),
    ...(hasFailed ? [] : ["this file records no failure"]),
    ...summary.rows.flatMap(({ role, lines }) => (role === "property" ? lines : [])),
    ...result.warnings.filter((warning) => !file.warnings?.includes(warning)),
  ];
}

function recordingJson(file: FailureFile, result: TrialResult): object {
  return {
    sameFingerprint: result.fingerprint === file.fingerprint,
    sameVerdict: result.verdict === file.verdict,
    ...(file.variantDigest && { sameVariant: result.variantReport?.digest === file.variantDigest }),
    recordedFingerprint: file.fingerprint,
    recordedVerdict: file.verdict,
    recordedBy: file.tool,
    ...(file.isOfEarlierModel && { isOfEarlierModel: true }),
  };
}

function compareWithRecording(file: FailureFile, result: TrialResult): string {
  const isSameVerdict = file.verdict === result.verdict;
  const verdict = `the verdict was ${file.verdict} and is now ${result.verdict}`;
  if (file.fingerprint === result.fingerprint) {
    // The recorded verdict includes the property's own invariant, which a replay lacks.
    if (file.property?.invariant !== undefined) return "identical to the recording";
    return `identical to the recording${isSameVerdict ? "" : `, but ${verdict}`}`;
  }
  const isSameBuild = formatTool(file.tool) === formatTool(TOOL);
  const builds = isSameBuild
    ? ""
    : ` It was recorded by ${formatTool(file.tool)}, and this is ${formatTool(TOOL)}.`;
  const change = isSameVerdict ? "" : `; ${verdict}`;
  return `differs from the recording, whose fingerprint is ${file.fingerprint}${change}.${builds}`;
}
