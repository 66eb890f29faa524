/** `trial view`: writes the report of one trial, a page that opens from disk. */
import { resolve } from "node:path";
import { findScenario, parseSource, readText, shippedScenarios } from "../campaign/library.ts";
import { folderName } from "../campaign/store.ts";
import { TOOL } from "../campaign/version.ts";
import type { Override } from "../scenario/overrides.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { recordedTrial } from "../serve/server/recorded-trial.ts";
import { parseFailureFile } from "../trial/failure-file.ts";
import { headlineOf } from "../trial/outcome/headline.ts";
import type { TrialResult } from "../trial/result.ts";
import type { TrialOptions } from "../trial/trial.ts";
import { reportHtml, writeReport } from "../ui/report/files/html-report.ts";
import type { Moment, Recording, ScenarioSource } from "../ui/report/recording/format.ts";
import { momentOfResult, recordTrial } from "../ui/report/recording/recorder.ts";
import { replayCommands, type TrialName, trialCommands } from "../ui/report/terminal/commands.ts";
import { grouped, plural } from "../ui/report/terminal/text.ts";
import { UsageError } from "../util/usage-error.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { readSeed, readVariant } from "./options.ts";
import { forRealCode, type RealOptions, realCode, realWords } from "./real-option.ts";
import { readSettingsOptions } from "./settings-option.ts";

export interface ViewOptions extends RealOptions {
  readonly seed?: string;
  readonly set?: readonly string[];
  readonly variant?: string;
  readonly out?: string;
  readonly compare?: string;
  readonly perfetto?: boolean;
  readonly json?: boolean;
}

/** A trial that can be run again, and how to say so. */
interface Viewed {
  readonly options: TrialOptions;
  readonly overrides: readonly Override[];
  readonly commands: readonly (readonly [label: string, command: string])[];
  /** Kafka's own code that it runs on; absent: the model. */
  readonly code?: string;
  /** The scenario as written, when it is at hand. */
  readonly source?: ScenarioSource;
}

export async function viewCommandLine(
  argument: string,
  options: ViewOptions,
  io: Io,
): Promise<ExitCode> {
  const recording = record(await onItsCode(find(argument, options, io), io));
  const { trial } = recording;
  const kind = options.perfetto === true ? "perfetto.json" : "html";
  const name =
    options.out ?? `${trial.scenario.name}-${folderName(trial.seed, trial.variant)}.${kind}`;
  const path = resolve(io.cwd, name);
  let text: string;
  if (options.perfetto === true) {
    const { perfettoTrace } = await import("../ui/report/files/perfetto.ts");
    text = JSON.stringify(perfettoTrace(recording));
  } else {
    const other =
      options.compare === undefined
        ? undefined
        : record(await onItsCode(findOther(argument, options.compare, options, io), io));
    text = reportHtml({
      title: reportTitle(recording),
      recording,
      ...(other === undefined ? {} : { other }),
    });
  }
  writeReport(path, name, text);
  const bytes = Buffer.byteLength(text);
  if (options.json === true) {
    const { verdict, fingerprint, seed } = trial;
    io.out(`${JSON.stringify({ file: name, bytes, verdict, fingerprint, seed })}\n`);
  } else {
    io.err(
      [
        headlineOf(trial).text,
        `${trial.verdict.toUpperCase()}  scenario=${trial.scenario.name}  seed=${trial.seed}`,
        `  ${plural(trial.events, "event")}, fingerprint ${trial.fingerprint}`,
        `  ${grouped(bytes / 1024)} KiB, to be opened ${options.perfetto === true ? "at ui.perfetto.dev" : "in a browser"}:`,
        "",
      ].join("\n"),
    );
    io.out(`${name}\n`);
  }
  return ExitCode.HELD;
}

async function onItsCode(viewed: Viewed, io: Io): Promise<Viewed> {
  const { code, options } = viewed;
  if (code === undefined) return viewed;
  const { realGround } = await import("./real-ground.ts");
  return { ...viewed, options: { ...options, ...(await realGround(code, io)) } };
}

/** A failure file by its path, or a scenario under a seed. */
function find(argument: string, options: ViewOptions, io: Io): Viewed {
  if (argument.endsWith(".json")) return fromFailure(argument, options, io);
  const code = realCode(options, io);
  const settings = code === null ? options : forRealCode(options);
  const { overrides } = readSettingsOptions(settings, io.cwd);
  const variant = readVariant(options.variant);
  const source = findScenario(argument, io.cwd);
  if (options.seed === undefined) {
    throw new UsageError(`view ${argument}: a scenario needs --seed, as in --seed 1`);
  }
  const { seed } = readSeed(options.seed);
  const name: TrialName = {
    scenario: argument,
    seed,
    variant,
    overrides: [...readSettingsOptions(options, io.cwd).overrides, ...realWords(code)],
  };
  const file = parseSource(source);
  return {
    ...(code === null ? {} : { code }),
    options: { scenario: resolveScenario(file, seed, overrides, [], variant), seed, variant },
    overrides,
    source: file.value,
    commands: trialCommands(name, null),
  };
}

function fromFailure(path: string, options: ViewOptions, io: Io): Viewed {
  for (const [option, value] of [
    ["--seed", options.seed],
    ["--variant", options.variant],
    ["--real", options.real],
  ] as const) {
    if (value !== undefined && options.compare === undefined) {
      throw new UsageError(`${option} ${value}: ${path} is a failure file and says it itself`);
    }
  }
  const file = parseFailureFile(readText(resolve(io.cwd, path), path, "failure file"), path);
  const { seed, variant, scenario, real } = file;
  const overrides = [...file.overrides, ...realWords(real)];
  const shipped = shippedScenarios().includes(scenario.name);
  const name = { scenario: scenario.name, seed, variant, overrides };
  return {
    ...(real === undefined ? {} : { code: real }),
    options: recordedTrial(file),
    overrides: file.overrides,
    commands: shipped ? trialCommands(name, path) : replayCommands(path),
  };
}

/** `--compare 7` is another seed of the same scenario; anything else a trial of its own. */
function findOther(argument: string, compare: string, options: ViewOptions, io: Io): Viewed {
  if (!/^\d+$/.test(compare)) return find(compare, options, io);
  if (argument.endsWith(".json")) {
    throw new UsageError(`--compare ${compare}: expected a failure file beside ${argument}`);
  }
  return find(argument, { ...options, seed: compare }, io);
}

/** The report of a failure file as a page; null on Kafka's own code, where it takes a while. */
export function failureReport(path: string, io: Io): string | null {
  const viewed = fromFailure(path, {}, io);
  if (viewed.code !== undefined) return null;
  const recording = record(viewed);
  return reportHtml({ title: reportTitle(recording), recording });
}

function reportTitle({ trial }: Recording): string {
  return `${trial.verdict} · ${trial.scenario.name} · seed ${trial.seed}`;
}

/** The report of a trial that was run just now, with this result. */
export function trialReport(viewed: Viewed, result: TrialResult): string {
  // Where a run takes a while, none is spent on looking for turning points.
  const recording = record(viewed, result.real === undefined ? undefined : momentOfResult(result));
  return reportHtml({ title: reportTitle(recording), recording });
}

function record(viewed: Viewed, known?: Moment): Recording {
  const { options, overrides, commands } = viewed;
  const source = viewed.source ?? shippedSource(options, overrides);
  const moment = known === undefined ? {} : { known };
  return recordTrial({ trial: options, tool: TOOL, overrides, commands, source, ...moment });
}

/** The shipped scenario of the trial's name, if the trial's seed still draws this very trial of it. */
function shippedSource(
  { scenario, seed, variant = null }: TrialOptions,
  overrides: readonly Override[],
): ScenarioSource | null {
  const { name } = scenario.scenario;
  if (!shippedScenarios().includes(name)) return null;
  const file = parseSource(findScenario(name, "/"));
  try {
    const drawn = resolveScenario(file, seed, overrides, [], variant);
    const same = JSON.stringify(drawn.scenario) === JSON.stringify(scenario.scenario);
    return same ? file.value : null;
  } catch {
    // Overrides of another build's scenario may have lost their meaning.
    return null;
  }
}
