/** `trial run`: one scenario under one seed, told from the seed to the commands to go on with. */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { writeHistoryFile } from "../campaign/history-file.ts";
import { findScenario, parseSource } from "../campaign/library.ts";
import { refuseTooLarge } from "../campaign/memory.ts";
import { Store } from "../campaign/store.ts";
import { TOOL } from "../campaign/version.ts";
import type { Override } from "../scenario/overrides.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { failureFile, formatFailureFile } from "../trial/failure-file.ts";
import type { TrialResult } from "../trial/result.ts";
import { runTrial, type Trial, type TrialOptions } from "../trial/trial.ts";
import { type Difference, verifyTrial } from "../trial/verify.ts";
import { runJson } from "../ui/report/files/json.ts";
import { attachFullLog } from "../ui/report/log/full-log.ts";
import { ShortLog } from "../ui/report/log/short-log.ts";
import {
  commandLines,
  runCommand,
  type TrialName,
  trialCommands,
} from "../ui/report/terminal/commands.ts";
import { outcomeLines } from "../ui/report/terminal/outcome-lines.ts";
import { pictureOf } from "../ui/report/terminal/picture.ts";
import { planLines } from "../ui/report/terminal/plan-lines.ts";
import { openingLines, verdictLines } from "../ui/report/terminal/run-screen.ts";
import { type Paint, paint, plural } from "../ui/report/terminal/text.ts";
import { UsageError } from "../util/usage-error.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { jsonLine } from "./json.ts";
import { readLog, readSeed, readVariant } from "./options.ts";
import { demandsBroken, failedLines, readFailOn, reportFailures } from "./pipeline.ts";
import { fixable, forRealCode, type RealOptions, realCode, realWords } from "./real-option.ts";
import { readSettingsOptions, type SettingsOptions } from "./settings-option.ts";
import { TrialProgress } from "./trial-progress.ts";

export interface RunOptions extends SettingsOptions, RealOptions {
  readonly seed?: string;
  readonly variant?: string;
  readonly log?: string | true;
  readonly verbose?: boolean;
  readonly verify?: boolean;
  readonly json?: boolean;
  readonly out?: string;
  readonly history?: string;
  readonly failOn?: readonly string[];
  readonly junit?: string;
  /** Write a report; true: beside the failure file, or here when the trial held. */
  readonly report?: string | true;
  /** Where its logs and files are kept. */
  readonly logs?: string;
}

export async function runCommandLine(
  argument: string,
  options: RunOptions,
  io: Io,
): Promise<ExitCode> {
  const code = realCode(options, io);
  const settings = code === null ? options : forRealCode(options);
  const { overrides, notes } = readSettingsOptions(settings, io.cwd);
  const variant = readVariant(options.variant);
  refuseOnRealCode(code, options);
  const log = readLog(options.log);
  const verbose = options.verbose === true;
  const { seed, drawn } = readSeed(options.seed);
  const failOn = readFailOn(options.failOn);
  const source = findScenario(argument, io.cwd);
  const resolved = resolveScenario(parseSource(source), seed, overrides, notes, variant);
  refuseTooLarge(resolved.scenario, source.file);
  const colours = paint(io.colour && options.json !== true);
  const say = speaker(io, options.json === true);
  const ground = code === null ? {} : await groundOf(code, options, io);
  // On Kafka's own code a trial takes a while.
  const opening = new Opening(say, log !== null || code !== null);
  const seedDrawn = drawn;
  opening.say(
    openingLines({ tool: TOOL, resolved, code, seed, variant, seedDrawn, verbose }, colours),
  );
  const trialOptions: TrialOptions = {
    scenario: resolved,
    seed,
    variant,
    ...ground,
    onWorld: (trial) => {
      opening.say(planLines(trial.scenario, trial.nemesis, verbose));
      attachLog(log, trial, say);
    },
  };
  const outcome = fixable(() =>
    opening.during(() => execute(trialOptions, options.verify === true, io)),
  );
  const { result } = outcome;
  const typed = readSettingsOptions(options, io.cwd).overrides;
  const file = writeFiles(result, typed, options.out, io);
  const name: TrialName = {
    scenario: argument,
    seed,
    variant,
    overrides: [...typed, ...realWords(code)],
  };
  const commands = trialCommands(name, file);
  conclude({
    outcome,
    commands: verbose ? commands : [...commands, ["Details", `${runCommand(name)} --verbose`]],
    trialOptions,
    opening: opening.held,
    colours,
    say,
    verbose,
  });
  const failures = demandsBroken(failOn, resolved.expected ?? {}, result);
  say(failedLines(failures, colours));
  // The verdict is known by now, should the file not be writable.
  if (options.history !== undefined) writeHistoryFile(options.history, io.cwd, result.history);
  const reported = {
    name: `${result.scenario.name} seed ${seed}`,
    file: source.file,
    wallMs: outcome.wallMs,
    failures,
    verdict: result,
    command: runCommand(name),
  };
  reportFailures([reported], options.junit, say, io);
  let report: string | null = null;
  if (options.report !== undefined) {
    const { writeTrialReport } = await import("./report-option.ts");
    const plain = { scenario: resolved, seed, variant, ...ground };
    const { overrides } = name;
    const trial = { options: plain, overrides, commands, file, result };
    report = writeTrialReport(options.report, trial, io);
    say([`  ${"Report".padEnd(10)} ${report}`]);
  }
  if (options.json === true) {
    const { wallMs, difference } = outcome;
    const json = { ...runJson(result, { tool: TOOL, wallMs, file, difference }), failures };
    io.out(jsonLine(report === null ? json : { ...json, report }));
  }
  if (outcome.difference == null && failures.length > 0) return ExitCode.VIOLATED;
  const isExpected = resolved.expected?.verdict === result.verdict && outcome.difference == null;
  return isExpected ? ExitCode.HELD : exitCodeOf(outcome);
}

/** A variant is of the model; files that JVMs leave are of Kafka's own code. Throws UsageError. */
function refuseOnRealCode(code: string | null, { variant, logs }: RunOptions): void {
  if (code !== null && variant !== undefined) {
    throw new UsageError(`--variant ${variant}: changes the model; --real runs Kafka's own code`);
  }
  if (code === null && logs !== undefined) {
    throw new UsageError(`--logs ${logs}: only with --real, which leaves such files`);
  }
}

async function groundOf(code: string, { logs }: RunOptions, io: Io) {
  const { realGround } = await import("./real-ground.ts");
  return realGround(code, io, logs === undefined ? null : resolve(io.cwd, logs));
}

/** What was put on trial: told after the answer, unless a log comes before that. */
export class Opening {
  readonly #say: (lines: readonly string[]) => void;
  readonly #atOnce: boolean;
  readonly held: string[] = [];

  constructor(say: (lines: readonly string[]) => void, atOnce: boolean) {
    this.#say = say;
    this.#atOnce = atOnce;
  }

  say(lines: readonly string[]): void {
    if (this.#atOnce) this.#say(lines);
    else this.held.push(...lines);
  }

  /** If it throws, seed and scenario are what one needs to know. */
  during<Result>(run: () => Result): Result {
    try {
      return run();
    } catch (error) {
      this.#say(this.held);
      throw error;
    }
  }
}

export interface Executed {
  readonly result: TrialResult;
  /** Of the first run. */
  readonly wallMs: number;
  /** undefined: not verified. */
  readonly difference: Difference | null | undefined;
}

/** Text for people goes to stdout, with --json to stderr. */
export function speaker(io: Io, json: boolean): (lines: readonly string[]) => void {
  const write = json ? io.err : io.out;
  return (lines) => {
    if (lines.length > 0) write(`${lines.join("\n")}\n`);
  };
}

export function attachLog(
  log: "short" | "full" | null,
  trial: Trial,
  say: (lines: readonly string[]) => void,
): void {
  if (log === null) return;
  say([""]);
  // Lines are gathered: a write per line would cost more than the trial.
  let lines: string[] = [];
  const write = (line: string) => {
    lines.push(line);
    if (lines.length < 500) return;
    say(lines);
    lines = [];
  };
  if (log === "short") new ShortLog(trial, write);
  else attachFullLog(trial, write);
  flushers.set(trial, () => say(lines));
}

/** What a log still holds when its trial ends. */
const flushers = new WeakMap<Trial, () => void>();

export function execute(options: TrialOptions, verify: boolean, io: Io): Executed {
  let flush: (() => void) | undefined;
  const progress = new TrialProgress(io);
  const watched: TrialOptions = {
    ...options,
    onWorld: (trial) => {
      options.onWorld?.(trial);
      flush = flushers.get(trial);
      if (flush === undefined) progress.attach(trial);
    },
  };
  const from = io.now();
  try {
    if (!verify) {
      const result = runTrial(watched);
      return { result, wallMs: io.now() - from, difference: undefined };
    }
    const { result, difference } = verifyTrial(watched);
    return { result, wallMs: (io.now() - from) / 2, difference };
  } finally {
    flush?.();
    progress.clear();
  }
}

export interface Conclusion {
  readonly outcome: Executed;
  /** To paste, with their labels. */
  readonly commands: readonly (readonly [label: string, command: string])[];
  readonly trialOptions: TrialOptions;
  /** Lines on what was put on trial, if they have not been said. */
  readonly opening: readonly string[];
  readonly colours: Paint;
  readonly say: (lines: readonly string[]) => void;
  readonly verbose: boolean;
}

export function conclude(conclusion: Conclusion): void {
  const { outcome, commands, trialOptions, opening, colours, say, verbose } = conclusion;
  const { result, wallMs, difference } = outcome;
  const violation = result.violations[0];
  // It takes the trial once more.
  const picture =
    violation === undefined || result.real !== undefined
      ? []
      : pictureOf(violation, (onWorld) => {
          runTrial({ ...trialOptions, onWorld: (trial) => onWorld(trial.world) });
        });
  say(outcomeLines(result, colours, verbose));
  if (opening.length > 0) say(["", ...opening]);
  say(verdictLines({ result, wallMs, picture, verbose }, colours));
  if (difference !== undefined) say(["", ...differenceLines(difference, result, colours)]);
  say(["", ...commandLines(commands)]);
}

export function differenceLines(
  difference: Difference | null,
  result: TrialResult,
  colours: Paint,
): string[] {
  if (difference === null) {
    return [
      `${colours.green("SAME")}  two runs, ${plural(result.events, "event")}, one fingerprint`,
    ];
  }
  const { event, first, second } = difference;
  return [
    `${colours.red(colours.bold("NOT DETERMINISTIC"))}  the runs differ from event ${event} on`,
    `  first    ${first}`,
    `  second   ${second}`,
  ];
}

/** The failure file of a trial that did not hold, and the file asked for with --out. */
function writeFiles(
  result: TrialResult,
  overrides: readonly Override[],
  out: string | undefined,
  io: Io,
): string | null {
  const text = formatFailureFile(failureFile(result, TOOL, overrides));
  if (out !== undefined) {
    try {
      writeFileSync(resolve(io.cwd, out), text);
    } catch (error) {
      throw new UsageError(`--out ${out}: cannot be written: ${(error as Error).message}`);
    }
  }
  if (result.verdict === "held") return out ?? null;
  const { scenario, seed, variant } = result;
  const store = new Store(io.cwd);
  const file = store.writeFailure(scenario.name, seed, variant, text);
  tellProblem(store, io);
  return file;
}

/** The verdict counts whether or not it could be kept. */
export function tellProblem({ problem }: Store, io: Io): void {
  if (problem !== null) io.err(`warning: not everything was kept in store/: ${problem}\n`);
}

export function exitCodeOf({ result, difference }: Executed): ExitCode {
  if (difference !== undefined && difference !== null) return ExitCode.NOT_DETERMINISTIC;
  if (result.verdict === "violated") return ExitCode.VIOLATED;
  return result.verdict === "unknown" ? ExitCode.UNKNOWN : ExitCode.HELD;
}
