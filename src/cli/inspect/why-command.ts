/** `trial explain --why`: reruns a trial to find the faults, the time and the settings that decide its harm. */

import { resolve } from "node:path";
import { folderName } from "../../campaign/files/store.ts";
import { TOOL } from "../../campaign/version.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import { type Explanation, explainHarm, type Question } from "../../extensions/audit/why.ts";
import { Trial } from "../../extensions/trials.ts";
import type { TimelineEvent, TrialResult } from "../../trial/result.ts";
import { headlineOf } from "../../trial/summary/headline.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { disturbancesOf } from "../../trial/twins/disturbances.ts";
import { HARM_KINDS, type Harm, harmsOf } from "../../trial/twins/harm.ts";
import { writeReport } from "../../ui/report/files/html-report.ts";
import { whyReport } from "../../ui/report/files/why-report.ts";
import { commandLines } from "../../ui/report/terminal/commands.ts";
import { field } from "../../ui/report/terminal/fields.ts";
import { watchLandmarks } from "../../ui/report/terminal/landmarks.ts";
import { headlineLine } from "../../ui/report/terminal/summary-lines.ts";
import { whyLines } from "../../ui/report/terminal/why-lines.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { outputOf } from "../output.ts";
import {
  type NamingOptions,
  readFailureArgument,
  readScenarioArgument,
  runAndWarn,
  trialOfFile,
} from "../request/named-trial.ts";
import { readTwinLimits, type TwinOptions, withTwinRunner } from "../twin-session.ts";
import { trialReport, viewedFailure, viewedScenario } from "./view-command.ts";

export interface WhyOptions extends TwinOptions {
  /** A kind of harm, or true for the worst one. */
  readonly why?: string | true;
  /** The path of the HTML report, or true to name it after the trial. */
  readonly report?: string | true;
  readonly json?: boolean;
}

export interface Experiments {
  readonly result: TrialResult;
  readonly explanation: Explanation;
  readonly reruns: number;
  readonly isInterrupted: boolean;
}

export async function whyCommand(
  argument: string,
  options: WhyOptions & NamingOptions,
  io: Io,
): Promise<ExitCode> {
  const file = readFailureArgument(argument, options, io);
  const viewed =
    file === null
      ? viewedScenario(await readScenarioArgument(argument, options, "of the run", io))
      : { ...viewedFailure(file, argument), options: await trialOfFile(file, io) };
  const { say, colors } = outputOf(options, io);
  const { result, explanation, reruns, isInterrupted } = await runExperiments(
    viewed.options,
    options,
    io,
  );
  const { scenario, seed, variant, status } = result;
  say([
    headlineLine({ status, headline: headlineOf(result) }, colors),
    "",
    field("Scenario", `${scenario.name}, seed ${seed}`),
    ...whyLines(explanation, colors),
  ]);
  const report =
    options.report === true ? `${scenario.name}-${folderName(seed, variant)}.html` : options.report;
  if (report !== undefined) {
    const html = trialReport(viewed, result, whyReport(explanation, reruns));
    writeReport(resolve(io.cwd, report), report, html);
    say(["", ...commandLines([["Report", report]])]);
  }
  if (options.json === true) {
    io.out(
      jsonLine({
        scenario: scenario.name,
        seed,
        variant,
        why: { ...explanation, reruns },
        ...(report !== undefined && { report }),
        tool: TOOL,
      }),
    );
  }
  if (isInterrupted) return ExitCode.INTERRUPTED;
  return explanation.unfinished.length > 0 ? ExitCode.UNKNOWN : ExitCode.HELD;
}

/** Throws UsageError. */
export async function runExperiments(
  trial: TrialOptions,
  options: WhyOptions,
  io: Io,
): Promise<Experiments> {
  const { why = true } = options;
  const limits = readTwinLimits(options);
  if (why !== true && !HARM_KINDS.some((kind) => kind === why)) {
    throw new UsageError(`--why ${why}: expected one of ${HARM_KINDS.join(", ")}`);
  }
  if (trial.outside !== undefined) {
    throw new UsageError(
      "--why: the recorded clients of a served cluster cannot react to a changed trial",
    );
  }
  const result = runAndWarn(trial, io);
  const harm = harmsOf(result).find(({ kind }) => why === true || kind === why);
  if (harm === undefined) {
    throw new UsageError(
      `--why: this trial has no ${why === true ? "violation, loss or outage" : why} to explain`,
    );
  }
  const question = questionOf(trial, result, harm);
  return withTwinRunner(
    { ...limits, kafka: realKafkaOf(result), sought: harm },
    io,
    async (runner, budgetMs) => {
      const explanation = await explainHarm(runner, question, budgetMs);
      return { result, explanation, reruns: runner.trials, isInterrupted: runner.isInterrupted };
    },
  );
}

/** A recorded plan has lost its roles and triggers, so the scenario's faults are used if they still match it. */
function questionOf(options: TrialOptions, result: TrialResult, harm: Harm): Question {
  for (const plan of new Set([null, options.plan ?? null])) {
    const events: TimelineEvent[] = [];
    const trial = new Trial({
      ...options,
      plan,
      onWorld: (started) => watchLandmarks(started, harm.partition, events),
    });
    if (trial.run().fingerprint !== result.fingerprint) continue;
    events.push(...trial.operator.timeline);
    return {
      result,
      harm,
      disturbances: disturbancesOf(trial),
      events: events.sort((a, b) => a.at - b.at),
    };
  }
  throw new UsageError("--why: two runs of this trial differ, so experiments would prove nothing");
}
