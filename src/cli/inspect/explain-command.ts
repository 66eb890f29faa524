/** `trial explain`: defines a name, or describes a record, a group or a point in time in a trial. */

import { type GroupTimeline, groupTimelineOf } from "../../analysis/explain/group-timeline.ts";
import { traceRecord } from "../../analysis/explain/record-trace.ts";
import type { RecordName, RecordTrace } from "../../analysis/explain/record-tracer.ts";
import { type Moment, momentOf } from "../../analysis/explain/snapshot.ts";
import { withoutPredicate } from "../../campaign/code/named-code.ts";
import { TOOL } from "../../campaign/version.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatTime, type Micros, parseDuration } from "../../sim/index.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { variantName } from "../../trial/variant/names.ts";
import { biographyLines, momentLines } from "../../ui/report/terminal/explain-lines.ts";
import { groupTimelineLines } from "../../ui/report/terminal/generation-lines.ts";
import { grouped, paint } from "../../ui/report/terminal/text.ts";
import { nearest } from "../../util/nearest.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import { lookUp } from "../help/lookup.ts";
import { rejectOtherFlags } from "../ignored-flags.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { printerOf } from "../output.ts";
import {
  type NamingOptions,
  readFailureArgument,
  readScenarioArgument,
  runAndWarn,
  trialOfFile,
} from "../request/named-trial.ts";
import type { WhyOptions } from "./why-command.ts";

export interface ExplainOptions extends NamingOptions, WhyOptions {
  readonly record?: string;
  readonly at?: string;
  readonly group?: string;
  readonly json?: boolean;
}

export async function explainCommandLine(
  argument: string,
  options: ExplainOptions,
  io: Io,
): Promise<ExitCode> {
  const { record: recordName, group: groupName } = options;
  const isWhy = options.why !== undefined;
  for (const name of isWhy
    ? (["record", "at", "group"] as const)
    : (["budget", "workers", "report", "verbose"] as const)) {
    if (options[name] !== undefined)
      throw new UsageError(`--${name}: ${isWhy ? "cannot be combined with" : "needs"} --why`);
  }
  if (!isWhy && (recordName ?? options.at ?? groupName) === undefined) {
    const ofTrial = options.seed ?? options.set?.[0] ?? options.variant;
    if (ofTrial === undefined && !/\.(json|ya?ml)$/.test(argument)) {
      rejectOtherFlags(options, ["json", "code", "runCode"], "only applies to a trial");
      return lookUp(argument, options, io);
    }
    throw new UsageError("expected --record orders-0@17, --at 12.3s or --group NAME, or --why");
  }
  if (isWhy) return (await import("./why-command.ts")).whyCommand(argument, options, io);
  const at = options.at === undefined ? null : readTime(options.at);
  const file = readFailureArgument(argument, options, io, { reduce: withoutPredicate });
  const trial =
    file === null
      ? (await readScenarioArgument(argument, options, "of the run", io)).trial
      : await trialOfFile(file, io);
  const { scenario } = trial.scenario;
  const record = recordName === undefined ? null : readRecord(recordName, scenario);
  if (groupName !== undefined) checkGroup(groupName, scenario);
  const biography = record === null ? null : traceRecord(trial, record);
  if (biography !== null) checkWritten(biography, recordName as string);
  const group = groupName === undefined ? null : groupTimelineOf(trial, groupName);
  const moment = at === null ? null : momentOf(trial, at);
  if (file === null) runAndWarn(trial, io);
  tell(trial, { biography, group, moment }, options, io);
  return ExitCode.HELD;
}

interface Told {
  readonly biography: RecordTrace | null;
  readonly group: GroupTimeline | null;
  readonly moment: Moment | null;
}

function tell(
  trial: TrialOptions,
  { biography, group, moment }: Told,
  options: ExplainOptions,
  io: Io,
): void {
  const json = options.json === true;
  const colors = paint(io.color && !json);
  const say = printerOf(io, json);
  const parts = [
    ...(biography === null ? [] : [biographyLines(biography, colors)]),
    ...(group === null ? [] : [groupTimelineLines(group, colors)]),
    ...(moment === null ? [] : [momentLines(moment, colors)]),
  ];
  say(parts.flatMap((lines, i) => (i === 0 ? lines : ["", ...lines])));
  if (!json) return;
  const object = {
    scenario: trial.scenario.scenario.name,
    seed: trial.seed,
    variant: variantName(trial.variant),
    ...(biography === null ? {} : { biography }),
    ...(group === null ? {} : { group }),
    ...(moment === null ? {} : { moment }),
    tool: TOOL,
  };
  io.out(jsonLine(object));
}

function readTime(text: string): Micros {
  const at = parseDuration(text);
  if (at === null) {
    throw new UsageError(`--at ${text}: expected a virtual time such as 12.3s or 500ms`);
  }
  return at;
}

/** Parses a record reference such as `orders-0@17`. */
function readRecord(text: string, scenario: Scenario): RecordName {
  const match = /^(.+)-(\d+)@(\d+)$/.exec(text);
  if (match === null) {
    throw new UsageError(`--record ${text}: expected topic-partition@offset, as in orders-0@17`);
  }
  const [, topic, partition, offset] = match as unknown as [string, string, string, string];
  const names = scenario.topics.map(({ name }) => name);
  const known = scenario.topics.find(({ name }) => name === topic);
  // Internal topics such as __consumer_offsets are not listed in the scenario.
  if (known === undefined && !topic.startsWith("__")) {
    const near = nearest(topic, names);
    const hint = near === null ? `Topics: ${names.join(", ")}.` : `Did you mean "${near}"?`;
    throw new UsageError(`--record ${text}: no topic "${topic}". ${hint}`);
  }
  return { topic, partition: Number(partition), offset: Number(offset) };
}

function checkGroup(name: string, { consumers }: Scenario): void {
  const known = [...new Set(consumers.flatMap(({ group }) => group ?? []))];
  if (known.includes(name)) return;
  const near = nearest(name, known);
  const all = known.length === 0 ? "no consumer has a group" : `the groups are ${known.join(", ")}`;
  const hint = near === null ? `In this scenario, ${all}.` : `Did you mean "${near}"?`;
  throw new UsageError(`--group ${name}: no group "${name}". ${hint}`);
}

function checkWritten({ record, lives, logEnd, endedAt }: RecordTrace, text: string): void {
  if (lives.length > 0) return;
  const name = `${record.topic}-${record.partition}`;
  const had =
    logEnd === 0 ? "nothing was ever written there" : `its last offset is ${grouped(logEnd - 1)}`;
  throw new UsageError(
    `--record ${text}: no replica of ${name} ever had this offset; ${had} (until ${formatTime(endedAt)})`,
  );
}
