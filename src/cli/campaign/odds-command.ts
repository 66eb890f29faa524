/**
 * `trial odds`: estimates how often a failure occurs, how many passing seeds show that it is fixed,
 * and how likely a campaign is to find something new.
 */

import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { Campaign } from "../../campaign/campaign.ts";
import { readJournalHeader, readJournalTrials } from "../../campaign/files/journal.ts";
import { findScenario } from "../../campaign/library.ts";
import { Schedule } from "../../campaign/planning/schedule.ts";
import { parseSeedRange } from "../../campaign/planning/seeds.ts";
import { chanceOfNewFailure, quietSeeds, type Rate, rateOf } from "../../campaign/results/odds.ts";
import { TOOL } from "../../campaign/version.ts";
import { isFailure, type TrialSummary } from "../../campaign/workers/task.ts";
import { modelRunner, realRunner } from "../../campaign/workers/work.ts";
import { catalogueEntry } from "../../checks/catalogue.ts";
import { type RealKafka, realKafkaOf } from "../../cluster/backend.ts";
import type { Override } from "../../scenario/overrides.ts";
import { parseFailOn } from "../../trial/failure/conditions.ts";
import { runCommand } from "../../ui/report/terminal/commands.ts";
import {
  elapsed,
  grouped,
  paint,
  plural,
  screenWidth,
  wrap,
} from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import { rejectOtherFlags } from "../ignored-flags.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readBudget, readWorkers } from "../options.ts";
import { printerOf } from "../output.ts";
import { closeRunner, stopOrQuit } from "../quit.ts";
import { backendFor, searchBudgetMs } from "../request/backend.ts";
import {
  type NamingOptions,
  readFailureArgument,
  readScenarioArgument,
  runAndWarn,
  scenarioOfFailure,
} from "../request/named-trial.ts";
import { realOverrides } from "../request/real-option.ts";

export interface OddsOptions extends NamingOptions {
  readonly check?: string;
  readonly seeds?: string;
  readonly budget?: string;
  readonly workers?: string;
  readonly json?: boolean;
}

const CERTAINTIES = [0.9, 0.95, 0.99];
const HOUR_MS = 3_600_000;

/** The check to look for, and the scenario to run. */
interface Subject {
  readonly argument: string;
  readonly variant: string | null;
  readonly overrides: readonly Override[];
  readonly check: string;
  /** Null for the model. */
  readonly kafka: RealKafka | null;
}

export async function oddsCommandLine(
  argument: string,
  options: OddsOptions,
  io: Io,
): Promise<ExitCode> {
  const say = printerOf(io, options.json === true);
  if (argument.endsWith(".ndjson")) return ofJournal(argument, options, say, io);
  const subject = await subjectOf(argument, options, io);
  const { rate, wallMs, reason } = await measure(subject, options, io);
  if (options.json === true) {
    const quiet = CERTAINTIES.map((sure) => ({ sure, seeds: quietSeeds(soonest(rate), sure) }));
    const { kafka, ...rest } = subject;
    io.out(jsonLine({ ...rest, ...kafka, ...rate, quiet, tool: TOOL }));
  }
  const isCut = reason === "interrupted";
  if (isCut) say([`interrupted after ${plural(rate.seeds, "seed")}`]);
  if (rate.seeds > 0) say(lines(subject, rate, wallMs, io));
  return isCut ? ExitCode.INTERRUPTED : ExitCode.HELD;
}

function rejectConditions(argument: string, failOn: readonly string[] = []): void {
  if (failOn.length === 0) return;
  throw new UsageError(
    `${argument}: odds counts only the failures of checks, and not of ${failOn.join(", ")}. A campaign counts the seeds that meet a condition`,
  );
}

async function subjectOf(argument: string, options: OddsOptions, io: Io): Promise<Subject> {
  if (options.check !== undefined && parseFailOn(options.check) && !catalogueEntry(options.check))
    rejectConditions("--check", [options.check]);
  const file = readFailureArgument(argument, options, io);
  if (file !== null) {
    const { variant, violations } = file;
    const check = options.check ?? violations[0]?.check;
    if (check === undefined) {
      rejectConditions(argument, file.failOn);
      throw new UsageError(`${argument}: no check failed in it`);
    }
    const { scenario, overrides } = scenarioOfFailure(file, argument, io);
    const { kafka } = await backendFor(realKafkaOf(file), io);
    return { argument: scenario, variant, overrides, check, kafka };
  }
  const { trial, request, kafka } = await readScenarioArgument(
    argument,
    options,
    "that failed",
    io,
  );
  const subject = { argument, variant: trial.variant, overrides: request.overrides, kafka };
  const [first] = runAndWarn(trial, io).violations;
  const check = options.check ?? first?.check;
  if (check !== undefined) return { ...subject, check };
  rejectConditions(argument, trial.scenario.scenario.failOn);
  throw new UsageError(
    `${argument}: nothing failed with seed ${trial.seed}; name a check with --check`,
  );
}

/** Runs the scenario until the seeds or the budget run out. */
async function measure(
  { argument, variant, overrides, check, kafka }: Subject,
  options: OddsOptions,
  io: Io,
): Promise<{ readonly rate: Rate; readonly wallMs: number; readonly reason: string }> {
  const source = findScenario(argument, io.cwd, io.extensions);
  const scenarios = [{ name: argument, source, weight: 1, knownSeeds: [], overrides }];
  const range = parseSeedRange(options.seeds ?? "1..");
  const workers = readWorkers(options.workers) ?? availableParallelism();
  const isOpen = range.to === Number.POSITIVE_INFINITY;
  const budgetMs = readBudget(options.budget) ?? (isOpen ? searchBudgetMs(kafka) : null);
  let [shown, seeds] = [0, 0];
  const onTrial = ({ violations }: TrialSummary) => {
    seeds++;
    if (violations.some((finding) => finding.check === check)) shown++;
  };
  const runner = await (kafka === null
    ? modelRunner(workers, io.extensions)
    : realRunner(workers, io.extensions));
  const schedule = new Schedule(scenarios, range, variant, { real: kafka });
  const { now } = io;
  const campaign = new Campaign({
    scenarios,
    schedule,
    runner,
    budgetMs,
    bail: null,
    onTrial,
    now,
  });
  const release = stopOrQuit(io, () => campaign.interrupt());
  try {
    const { wallMs, reason } = await campaign.run();
    return { rate: rateOf(shown, seeds), wallMs, reason };
  } finally {
    release();
    await closeRunner(runner);
  }
}

/** A conservative estimate of the failure rate. */
function soonest({ low, high }: Rate): number {
  return low > 0 ? low : high;
}

/** Formats a confidence interval, as in `1 of 90 to 400 seeds` or `74 to 100 % of all seeds`. */
function often(low: number, high: number): string {
  if (high < 0.1) {
    const [most, least] = [high, low].map((rate) => grouped(Math.round(1 / rate)));
    return low === 0 ? `1 of ${most} seeds` : `1 of ${most} to ${least} seeds`;
  }
  const [least, most] = [low, high].map((rate) => Number((rate * 100).toPrecision(2)));
  return `${low === 0 ? "" : `${least} to `}${most} % of all seeds`;
}

function lines(subject: Subject, rate: Rate, wallMs: number, io: Io): string[] {
  const { argument, variant, check, kafka } = subject;
  const overrides = [...subject.overrides, ...realOverrides(kafka)];
  const { shown, seeds, low, high } = rate;
  const colors = paint(io.color);
  const about = `  ${check}, ${argument}${variant === null ? "" : `, variant ${variant}`}`;
  if (shown === 0) {
    const most = `with 95 % confidence it occurs in fewer than ${often(0, high)}`;
    return [
      wrap(`${colors.bold("NOT SEEN")} in ${plural(seeds, "seed")}: ${most}`, screenWidth(), 2),
      about,
    ];
  }
  const between = `with 95 % confidence it occurs in ${often(low, high)}`;
  const most = quietSeeds(low, 0.95);
  const command = runCommand({ scenario: argument, seed: "1", variant: null, overrides });
  return [
    wrap(
      `${colors.bold("FAILS")} in ${shown} of ${plural(seeds, "seed")}: ${between}`,
      screenWidth(),
      2,
    ),
    about,
    "",
    "Passing seeds needed to confirm a fix, by confidence level:",
    ...CERTAINTIES.map((sure) => {
      const count = quietSeeds(low, sure);
      const time = `${elapsed(((wallMs / seeds) * count + 1) * 1000).replace(/\.\d+s/, "s")} on this machine`;
      return `  ${Math.round(sure * 100)} %  ${plural(count, "seed").padStart(14)}   ${time}`;
    }),
    "",
    `  ${command.replace(" run ", " campaign ").replace(/--seed 1\b/, `--seeds 1..${most}`)}`,
  ];
}

/** Estimates the chance of a new result from the failures and waived clauses in a journal. */
function ofJournal(
  argument: string,
  options: OddsOptions,
  say: (lines: readonly string[]) => void,
  io: Io,
): ExitCode {
  rejectOtherFlags(options, ["json", "code", "runCode"], "does not apply to a journal");
  const colors = paint(io.color);
  const path = resolve(io.cwd, argument);
  readJournalHeader(path, argument, "");
  const kinds = new Map<string, number>();
  let trials = 0;
  const elapsedMs = readJournalTrials(path, argument, ({ trial }) => {
    trials++;
    const found = new Set(trial.outside.map(({ clause }) => `${trial.scenario} ${clause}`));
    const check = trial.violations[0]?.check ?? trial.verdict;
    if (isFailure(trial)) found.add(`${trial.scenario} ${check}`);
    for (const kind of found) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  });
  const nextHour = elapsedMs === 0 ? 0 : Math.round((trials * HOUR_MS) / elapsedMs);
  const chance = chanceOfNewFailure([...kinds.values()], trials, nextHour);
  const once = [...kinds.values()].filter((count) => count === 1).length;
  if (options.json === true) {
    io.out(jsonLine({ trials, kinds: kinds.size, once, nextHour, chance, tool: TOOL }));
  }
  if (kinds.size === 0) {
    const rest = `any failure occurs in fewer than ${often(0, rateOf(0, trials).high)}`;
    const words = `Nothing was found in ${plural(trials, "trial")}: with 95 % confidence ${rest}`;
    say([colors.bold(wrap(words, screenWidth(), 2))]);
    return ExitCode.HELD;
  }
  const percent = `${(chance * 100).toFixed(chance < 0.1 ? 1 : 0)} %`;
  const news = `The chance that another hour finds a new kind of failure or waived finding is ${percent}`;
  const sofar = `${plural(trials, "trial")} found ${plural(kinds.size, "kind")}, ${once} of them only once`;
  say([
    colors.bold(wrap(news, screenWidth(), 2)),
    `  ${wrap(`${sofar}; at this pace an hour is ${plural(nextHour, "trial")}`, screenWidth(), 2)}`,
  ]);
  return ExitCode.HELD;
}
