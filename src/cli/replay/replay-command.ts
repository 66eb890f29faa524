/** `trial replay`: repeats the trial in a failure file, and reports whether it still runs the same way. */

import { readCallFile } from "../../api/fast-check/call-file.ts";
import { TOOL } from "../../campaign/version.ts";
import { Trace } from "../../extensions/real-kafka/first-difference/trace.ts";
import { readFailureFile } from "../../extensions/scenarios.ts";
import { unmetDemands } from "../../trial/failure/requirements.ts";
import type { FailureFile } from "../../trial/replay/failure-file.ts";
import { withPropertyFailure } from "../../trial/replay/property-failure.ts";
import { repetitionOf } from "../../trial/replay/recorded-property.ts";
import type { TrialResult } from "../../trial/result.ts";
import { summarize } from "../../trial/summary/summary.ts";
import { runJson } from "../../ui/report/files/json.ts";
import { newestCommands, replayCommands } from "../../ui/report/terminal/commands.ts";
import { field } from "../../ui/report/terminal/fields.ts";
import { formatTool } from "../../ui/report/terminal/setup-lines.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readLog } from "../options.ts";
import { type Output, outputOf } from "../output.ts";
import { trialOfFile } from "../request/named-trial.ts";
import { execute, exitCodeOf, printResult } from "../run/execute.ts";
import { hostChanges } from "./host-changes.ts";
import {
  NEEDS_REAL_RELEASE,
  NEEDS_REAL_ZOOKEEPER,
  onRelease,
  onZooKeeper,
} from "./other-release.ts";
import { NEEDS_REAL_KAFKA, showFirstDifference, withPatch } from "./patched-file.ts";
import { replayCallFile } from "./replay-calls.ts";
import {
  describeVariations,
  readVariationLimits,
  runVariations,
  type VariationOptions,
  variationLines,
} from "./replay-variations.ts";

export interface ReplayOptions extends VariationOptions {
  readonly confirm?: boolean;
  readonly attempts?: string;
  readonly patch?: string;
  readonly kafka?: string;
  readonly zookeeper?: string;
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
  const { patch, kafka, zookeeper } = options;
  if (options.confirm === true) {
    if (patch !== undefined) throw new UsageError("--patch: does not apply to --confirm");
    if (kafka !== undefined) throw new UsageError("--kafka: does not apply to --confirm");
    if (zookeeper !== undefined) throw new UsageError("--zookeeper: does not apply to --confirm");
    if (log !== null) throw new UsageError("--log: does not apply to --confirm");
    const { confirmFailure } = await import("./confirm-failure.ts");
    return confirmFailure(path, options, output);
  }
  if (options.attempts !== undefined) throw new UsageError("--attempts: needs --confirm");
  const calls = readCallFile(path, io.cwd);
  if (calls !== null && patch !== undefined) throw new UsageError(NEEDS_REAL_KAFKA);
  if (calls !== null && kafka !== undefined) throw new UsageError(NEEDS_REAL_RELEASE);
  if (calls !== null && zookeeper !== undefined) throw new UsageError(NEEDS_REAL_ZOOKEEPER);
  if (calls !== null) return replayCallFile(calls, path, options, output);
  const stored = readFailureFile(path, io.cwd, io.err);
  const onKafka = kafka === undefined ? stored : onRelease(stored, kafka);
  const released = zookeeper === undefined ? onKafka : onZooKeeper(onKafka, zookeeper);
  const file = patch === undefined ? released : withPatch(released, patch, io);
  return replayFailure(file, path, options, output);
}

async function replayFailure(
  file: FailureFile,
  path: string,
  options: ReplayOptions,
  output: Output,
): Promise<ExitCode> {
  const { io } = output;
  const { patch, kafka, zookeeper } = options;
  const log = readLog(options.log);
  const limits = readVariationLimits(options);
  const trial = await trialOfFile(file, io);
  const trace = patch === undefined ? null : new Trace();
  const executed = execute(trace?.recording(trial) ?? trial, { log, verify: false }, output);
  const { result, wallMs } = executed;
  const { property } = file;
  const own = summarize(result, output.verbose, file);
  const summary = property && withPropertyFailure(own, property, repetitionOf(file, trial, result));
  const failures = unmetDemands(file, result).map(({ observed }) => observed);
  const variations = await runVariations(file, { trial, result }, limits, io);
  if (variations?.failed) failures.push(describeVariations(variations));
  const below = [field("Replayed", compareWithRecording(file, result))];
  const commands = [
    ...replayCommands(path, patch, kafka, zookeeper),
    ...newestCommands(result, path, { kafka, zookeeper, patch }),
  ];
  printResult({ ...executed, summary: summary ?? own }, trial, commands, output, {
    failures,
    below,
  });
  const comparison = trace && (await showFirstDifference(file, result, trace, output));
  const changed = hostChanges(file, result);
  if (changed !== null) output.say([field("Changed", changed)]);
  output.say(variationLines(variations));
  if (options.json === true) {
    const failed = summary && {
      status: summary.status,
      verdict: summary.status === "violated" ? "violated" : "unknown",
      headline: summary.headline,
      property,
    };
    io.out(
      jsonLine({
        ...runJson(result, { tool: TOOL, wallMs, file: path }),
        ...failed,
        ...comparison,
        failures,
        replay: recordingJson(file, result),
        ...(variations && { variations }),
      }),
    );
  }
  if (variations !== null) return variations.exitCode;
  if (failures.length > 0) return ExitCode.VIOLATED;
  if (summary === undefined) return exitCodeOf(result);
  return summary.status === "violated" ? ExitCode.VIOLATED : ExitCode.UNKNOWN;
}

function recordingJson(file: FailureFile, result: TrialResult): object {
  return {
    sameFingerprint: result.fingerprint === file.fingerprint,
    sameVerdict: result.verdict === file.verdict,
    ...(file.variantDigest && { sameVariant: result.variantReport?.digest === file.variantDigest }),
    recordedFingerprint: file.fingerprint,
    recordedVerdict: file.verdict,
    recordedBy: file.tool,
  };
}

function compareWithRecording(file: FailureFile, result: TrialResult): string {
  const verdict =
    file.verdict === result.verdict
      ? `the verdict is still ${result.verdict}`
      : `the verdict was ${file.verdict} and is now ${result.verdict}`;
  if (file.fingerprint === result.fingerprint) {
    // The recorded verdict includes the property's own invariant, which a replay lacks.
    if (file.property?.invariant !== undefined) return "identical to the recording";
    return `identical to the recording${file.verdict === result.verdict ? "" : `, but ${verdict}`}`;
  }
  const isSameBuild = formatTool(file.tool) === formatTool(TOOL);
  const builds = isSameBuild
    ? ""
    : ` It was recorded by ${formatTool(file.tool)}, and this is ${formatTool(TOOL)}.`;
  return `differs from the recording, whose fingerprint is ${file.fingerprint}; ${verdict}.${builds}`;
}
