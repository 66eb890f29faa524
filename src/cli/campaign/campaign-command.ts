/** `trial campaign`: many seeds of one or more scenarios on worker threads. */

import { availableParallelism } from "node:os";
import { createRunner } from "../../campaign/workers/work.ts";
import { ChangeSum, isSameChange } from "../../../extensions/real-kafka/change-sum.ts";
import { DifferenceGroups } from "../../../extensions/real-kafka/first-difference/difference-groups.ts";
import { realRunner } from "../../../extensions/real-kafka/workers.ts";
import { nodeRuntime } from "../../../extensions/services/node-runtime.ts";
import { CrashResults } from "../../../extensions/services/twins/crash-results.ts";
import { Campaign } from "../../campaign/campaign.ts";
import { type JournalTrial, readJournalTrials } from "../../campaign/files/journal.ts";
import { Store } from "../../campaign/files/store.ts";
import type { CellQueue } from "../../campaign/overlaps/cell-queue.ts";
import { GridResults } from "../../campaign/overlaps/grid-results.ts";
import { GridSchedule } from "../../campaign/overlaps/grid-schedule.ts";
import { REMOTE_BATCH_MS, Schedule } from "../../campaign/planning/schedule.ts";
import { describeSeeds, formatSeedRange } from "../../campaign/planning/seeds.ts";
import { formatShard, isInShard } from "../../campaign/planning/shard.ts";
import { CampaignSummary } from "../../campaign/results/summary.ts";
import { TOOL } from "../../campaign/version.ts";
import {
  type BatchRunner,
  isFailure,
  isUnreached,
  type TrialSummary,
} from "../../campaign/workers/task.ts";
import { type RealKafka, realKafkaOf } from "../../cluster/backend.ts";
import { gridOf } from "../../scenario/overlaps/grid.ts";
import { siteOf } from "../../scenario/overlaps/site.ts";
import { isVacuous } from "../../trial/failure/requirements.ts";
import { describeVariant } from "../../trial/variant/names.ts";
import { type CampaignTrial, campaignTrial } from "../../ui/report/files/campaign-trial.ts";
import { campaignJson } from "../../ui/report/files/json.ts";
import { commandLines } from "../../ui/report/terminal/commands.ts";
import { differenceGroupLines } from "../../../extensions/real-kafka/screens/first-difference-lines.ts";
import { formatEngine } from "../../ui/report/terminal/setup-lines.ts";
import { plural, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readCount, readWorkers } from "../options.ts";
import { type Output, outputOf, warnAboutStore } from "../output.ts";
import { Progress } from "../progress.ts";
import { closeRunner, stopOrQuit } from "../quit.ts";
import { backendFor } from "../request/backend.ts";
import { realOverrides, rejectChanges, wantedKafka } from "../request/real-option.ts";
import { BackgroundJobs } from "./background-jobs.ts";
import { type CampaignPlan, type PlanOptions, planCampaign } from "./campaign-plan.ts";
import { CampaignRequirements } from "./campaign-requirements.ts";
import { readFailOn, reportFailures, withExitCode } from "./ci-output.ts";
import { describeOverrides, describeServers } from "./cluster-title.ts";
import { Confirmation } from "../../../extensions/real-kafka/cli/confirm.ts";

export interface CampaignCommandOptions extends PlanOptions {
  readonly workers?: string;
  readonly bail?: string;
  readonly verdictOnly?: boolean;
  /** Redis URL for distributing trials to remote workers. */
  readonly queue?: string;
  /** Settings to compare. See sweep-command.ts. */
  readonly with?: readonly string[];
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly junit?: string;
  /** Path of the HTML report, or true to write it next to the journal. */
  readonly report?: string | true;
  /** Set by `trial merge`. */
  readonly missingShards?: readonly string[];
}

/** How often the report is refreshed while the campaign runs. */
const PAGE_MS = 15_000;

/** A campaign's plan, and everything that accumulates its results. */
interface Session {
  readonly plan: CampaignPlan;
  readonly options: CampaignCommandOptions;
  readonly store: Store;
  readonly summary: CampaignSummary;
  readonly requirements: CampaignRequirements;
  readonly confirmation: Confirmation | null;
  readonly differences: DifferenceGroups;
  /** Only collected for `--report`. */
  readonly trials: CampaignTrial[];
}

export async function campaignCommandLine(
  names: readonly string[],
  options: CampaignCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const limits = {
    bail: readCount("--bail", options.bail, 1),
    workers: readWorkers(options.workers) ?? availableParallelism(),
  };
  readFailOn(options.failOn);
  const store = new Store(io.cwd);
  checkRealOptions(options);
  const planned = planCampaign(names, options, store, io);
  const { plan: provided, kafka } = await provideKafka(planned, options, io);
  const plan = withClientChanges(provided);
  const { scenarios, variant, resumed } = plan;
  // A resumed campaign takes its conditions from the journal.
  readFailOn(plan.failOn);
  const { changedCode, jvmStart } = plan.header;
  const session: Session = {
    plan,
    options,
    store,
    summary: new CampaignSummary(scenarios, changedCode && new ChangeSum(changedCode, jvmStart)),
    requirements: new CampaignRequirements(plan.failOn ?? [], scenarios, variant),
    confirmation: options.confirm === true ? new Confirmation(plan.failOn) : null,
    differences: new DifferenceGroups(),
    trials: [],
  };
  session.summary.notRerun = scenarios.flatMap(({ skipped = [] }) => skipped);
  session.summary.missingShards = options.missingShards ?? [];
  session.summary.variantDigest = plan.header.variantDigest;
  session.summary.isTour = plan.header.isTour === true;
  if (plan.header.isGrid === true) {
    const grid = gridOf(siteOf(plan.overrides, variant));
    session.summary.grid = new GridResults(grid, plan.range, plan.shard);
    if (options.runs !== false) await forecastCells(session.summary.grid.queue, plan, io);
  }
  const crashResults = new CrashResults();
  session.summary.crashes = crashResults;
  for (const [name, crashes] of Object.entries(plan.header.crashes ?? {}))
    crashResults.plan(
      name,
      crashes.filter((_, i) => isInShard(plan.shard, i)),
    );
  if (resumed !== null) {
    readJournalTrials(resumed.path, resumed.shown, (trial, at) => count(session, trial, at));
  }
  const journal = await runTrials(session, limits, io);
  await print(session, journal, kafka, outputOf(options, io));
  return exitCodeOf(session.summary, session.requirements);
}

/** Tells the queue which operations run a patch's methods. */
async function forecastCells(queue: CellQueue, plan: CampaignPlan, io: Io): Promise<void> {
  const { changedCode } = plan.header;
  const kafka = realKafkaOf(plan.header);
  if (kafka?.patch === undefined || changedCode === undefined) return;
  const { installOptions } = await import("../../../extensions/real-kafka/cli/real-setup.ts");
  const { forecastsFor } = await import("../../../extensions/real-kafka/operation-methods.ts");
  const request = { kafka, changedCode, site: siteOf(plan.overrides, null), cells: queue.size };
  queue.expect(await forecastsFor(request, installOptions(kafka.jvmStart, io)));
}

function count(session: Session, { trial, file }: JournalTrial, elapsedMs: number): void {
  session.summary.grid?.add(trial);
  session.summary.crashes.add(trial);
  const hasTable = session.summary.grid !== null || session.summary.crashes.cells.length > 0;
  // Such a cell is neither a pass nor a failure, so only its table shows it.
  if (hasTable && isUnreached(trial)) return;
  if (session.options.report !== undefined)
    session.trials.push(campaignTrial(trial, file, elapsedMs));
  session.summary.add(trial, file);
  session.requirements.add(trial, file);
  // These name a trial by its seed, which may not give a stored trial.
  if (trial.rerun?.isExtra) return;
  session.differences.add(trial);
  session.confirmation?.add(trial);
}

/** Stores a new failure. Returns the path of the trial's file, or null if it has none. */
function failureFileOf({ plan, store, requirements }: Session, trial: TrialSummary): string | null {
  const { scenario, seed, rerun, failureFile: text } = trial;
  if (isUnreached(trial)) return null;
  if (rerun?.failedAgain) return store.reuseFailure(rerun.file);
  if (text === null || !(isFailure(trial) || requirements.wantsFile(scenario))) return null;
  return store.writeFailure(scenario, seed, plan.variant, text);
}

function scheduleOf({ plan, options, summary }: Session): Schedule | GridSchedule {
  const { scenarios, range, variant, shard, failOn, header } = plan;
  const real = realKafkaOf(header);
  const settings = {
    shard,
    verdictOnly: options.verdictOnly ?? false,
    real: real && { ...real, ...(header.firstDifference && { firstDifference: true }) },
    failOn,
    ...(options.queue !== undefined && { batchMs: REMOTE_BATCH_MS }),
  };
  const [first] = scenarios;
  const withCrashes = scenarios.map((scenario) => ({
    ...scenario,
    crashSeeds: summary.crashes.cells.flatMap((cell) =>
      cell.scenario === scenario.name ? cell.seed : [],
    ),
  }));
  return summary.grid && first
    ? new GridSchedule(first, summary.grid.queue, variant, settings)
    : new Schedule(withCrashes, range, variant, settings);
}

/** Returns the path of the journal, or null if it could not be written. */
async function runTrials(
  session: Session,
  { bail, workers }: { readonly bail: number | null; readonly workers: number },
  io: Io,
): Promise<string | null> {
  const { plan, options, store, summary, requirements } = session;
  const { scenarios, variant, budgetMs, resumed } = plan;
  const real = realKafkaOf(plan.header);
  const { queue, runs = true } = options;
  const schedule = scheduleOf(session);
  const before = resumed?.elapsedMs ?? 0;
  const began = io.now() - before;
  const title = titleOf(session);
  // The result has the title too. It must come first in a log, so only a terminal gets this line.
  if (io.terminal && runs) io.err(`${wrap(`Running ${title}`, screenWidth(), 2)}\n\n`);
  const threads = runs ? Math.min(workers, schedule.total ?? workers) : 0;
  const runner = await (queue !== undefined
    ? remoteRunner(queue, io)
    : real !== null
      ? realRunner(threads)
      : createRunner(threads, { waits: bail === 1, isWatched: io.terminal }));
  const journal = resumed?.shown ?? store.beginJournal(plan.header, new Date());
  if (resumed !== null) store.continueJournal(resumed.path, new Date());
  const jobs = new BackgroundJobs(runner, summary, store, io);
  const isUnmodifiedModel = variant === null && real === null;
  if (runs && isUnmodifiedModel) jobs.startCanary();
  const onTrial = (trial: TrialSummary) => {
    const file = failureFileOf(session, trial);
    const elapsedMs = io.now() - began;
    store.journal(trial, variant, file, elapsedMs);
    if (trial.rerun?.failedAgain === false) store.noteQuiet(trial.rerun.file, new Date());
    if (bail === null && isUnmodifiedModel) jobs.found(trial, file);
    count(session, { trial, file }, elapsedMs);
  };
  const { now } = io;
  const campaign = new Campaign({
    scenarios,
    schedule,
    runner,
    budgetMs: runs ? budgetMs : 0,
    bail,
    failsDemand: (trial) => requirements.unmetBy(trial).length > 0,
    onTrial,
    now,
  });
  const { total } = schedule;
  const progress = new Progress({ io, summary, requirements, total, budgetMs, runner, jobs });
  const writePage = await pageWriter(session, journal, io);
  const refresh = setInterval(() => writePage(true), PAGE_MS);
  try {
    const settled = () => (bail === null ? jobs.settled() : Promise.resolve());
    await conduct(campaign, summary, progress, runner, io, settled);
  } finally {
    clearInterval(refresh);
  }
  if (summary.end !== null) summary.end = { ...summary.end, wallMs: summary.end.wallMs + before };
  store.endJournal({ reason: summary.end?.reason, trials: summary.trials });
  warnAboutStore(store, io);
  return journal;
}

/** Returns a function that writes the `--report` page and returns its path, or null without that option. */
async function pageWriter(
  session: Session,
  journal: string | null,
  io: Io,
): Promise<(isRunning: boolean) => string | null> {
  const { options, summary, trials } = session;
  const { report } = options;
  if (report === undefined) return () => null;
  const { writeCampaignReport } = await import("../run/report-option.ts");
  const title = titleOf(session);
  const { scenarios, variant, header } = session.plan;
  const campaign = {
    title,
    summary,
    trials,
    journal,
    scenarios,
    variant,
    kafka: realKafkaOf(header),
  };
  return (runs) => writeCampaignReport(report, { ...campaign, runs }, io);
}

/** `kafka` is the real Kafka that `--confirm` runs on. */
async function print(
  session: Session,
  journal: string | null,
  kafka: RealKafka | null,
  output: Output,
): Promise<void> {
  const { plan, options, summary, requirements, confirmation } = session;
  const { scenarios, variant, overrides } = plan;
  const { io, say, colors, verbose } = output;
  const { campaignLines } = await import("../../ui/report/terminal/campaign-screen.ts");
  const failures = requirements.broken();
  const screen = {
    summary,
    variant,
    overrides: [...overrides, ...realOverrides(realKafkaOf(plan.header))],
    argumentOf: (name: string) =>
      scenarios.find((one) => one.name === name)?.source.argument ?? name,
    historical: scenarios.flatMap(({ name, historical: release, overrides: own = [] }) =>
      release === undefined ? [] : [{ name, release, overrides: own }],
    ),
    title: titleOf(session),
    notes: plan.notes,
    unenforced: requirements.warnings(),
    journal,
    verbose,
  };
  const failedCommand = requirements.cases.find((trial) => trial.failures.length > 0)?.command;
  say(campaignLines({ ...screen, failures, failedCommand }, colors));
  say(commandLines(requirements.replayCommands()));
  const firstDifferences = session.differences.ranked();
  say(differenceGroupLines(firstDifferences, verbose));
  if (confirmation !== null && kafka !== null && summary.end?.reason !== "interrupted") {
    const runner = await realRunner(1);
    await confirmation
      .run(runner, { scenarios, overrides, kafka }, say)
      .finally(() => runner.close());
  }
  const cases = withExitCode(requirements.cases, exitCodeOf(summary, requirements), failures);
  reportFailures(cases, options.junit, say, io);
  const report = (await pageWriter(session, journal, io))(false);
  if (report !== null) say(commandLines([["Report", report]]));
  if (options.json === true) {
    const json = {
      ...campaignJson(summary, TOOL),
      demandsNotMet: failures,
      ...(summary.crashes.cells.length > 0 && { crashes: summary.crashes.cells }),
      ...(summary.grid && { grid: summary.grid.toJSON() }),
      ...(plan.header.firstDifference && { firstDifferences }),
    };
    io.out(jsonLine(report === null ? json : { ...json, report }));
  }
}

/** Rejects the options that conflict with `--resume` or `--confirm`. Throws UsageError. */
function checkRealOptions(options: CampaignCommandOptions): void {
  const { real, confirm = false, resume } = options;
  if (resume !== undefined) {
    if (real !== undefined)
      throw new UsageError("--real: cannot be changed when resuming a campaign");
    rejectChanges(options, "cannot be changed when resuming a campaign");
    if (options.cold === true && !confirm) {
      throw new UsageError("--cold: cannot be changed when resuming a campaign");
    }
  }
  if (confirm) rejectChanges(options, "needs --real, and cannot be combined with --confirm");
  if (real !== undefined && confirm) {
    throw new UsageError(
      "--confirm: reruns the model's losses on real Kafka, so it cannot be combined with --real",
    );
  }
}

/**
 * Installs the real Kafka that the campaign or `--confirm` runs on, unless remote workers will. The
 * returned plan records how its JVMs actually start. Throws UsageError.
 */
async function provideKafka(
  plan: CampaignPlan,
  options: CampaignCommandOptions,
  io: Io,
): Promise<{ readonly plan: CampaignPlan; readonly kafka: RealKafka | null }> {
  const own = realKafkaOf(plan.header);
  const mode = plan.overrides.findLast(({ key }) => key === "mode")?.value;
  const confirming = { ...options, real: true, ...(mode && { mode }) } as const;
  const wanted = own ?? (options.confirm === true ? wantedKafka(confirming, io) : null);
  if (wanted === null || options.runs === false) return { plan, kafka: wanted };
  if (own !== null && options.queue !== undefined) {
    rejectChanges(options, "workers of a --queue only run unchanged releases. Use --shard instead");
    if (own.zookeeper !== undefined)
      throw new UsageError(
        "--queue: workers cannot run ZooKeeper by itself or in another release. Use --shard instead",
      );
    if (!own.real.includes("/")) return { plan, kafka: own };
    throw new UsageError(
      `--queue: workers download a Kafka release and cannot use ${own.real}. Use --shard instead`,
    );
  }
  const { kafka, changedCode } = await backendFor(wanted, io);
  if (own === null) return { plan, kafka };
  if (plan.resumed !== null && kafka?.jvmStart !== own.jvmStart) {
    throw new UsageError(
      "--resume: the campaign ran on warm JVMs, so it cannot continue on cold ones",
    );
  }
  if (plan.resumed !== null && !isSameChange(plan.header.changedCode, changedCode)) {
    throw new UsageError("--resume: the changed classes differ from those that the campaign ran");
  }
  const header = { ...plan.header, ...kafka, ...(changedCode && { changedCode }) };
  return { plan: { ...plan, header }, kafka };
}

/** Imported on demand, because the queue's libraries are slow to load. */
async function remoteRunner(url: string, io: Io): Promise<BatchRunner> {
  const { queueRunner } = await import("../../campaign/workers/queue.ts");
  const runner = await queueRunner(url, io.err);
  if (runner.threads === 0)
    io.err(`no workers are connected yet: npx trial worker --queue ${url}\n`);
  return runner;
}

/**
 * Runs the campaign. Ctrl-C stops it and keeps the results so far; a second Ctrl-C exits
 * immediately.
 */
export async function conduct(
  campaign: Campaign,
  summary: CampaignSummary,
  progress: Progress,
  runner: BatchRunner,
  io: Io,
  /** Resolves when the background jobs no longer need the workers. */
  settled: () => Promise<void> = async () => {},
): Promise<void> {
  const kept = "The finished trials are in the journal.";
  const release = stopOrQuit(io, () => campaign.interrupt(), kept);
  try {
    await progress.start();
    summary.end = await campaign.run();
    if (summary.end.reason !== "interrupted") await settled();
  } finally {
    release();
    progress.stop();
    await closeRunner(runner);
  }
}

/** A title counts the scenarios instead of naming them if there are more than this. */
const SCENARIOS_NAMED = 3;

function titleOf({ plan, options }: Session): string {
  const { scenarios, range, variant, overrides, shard, resumed, header } = plan;
  const names = scenarios.map(({ name }) => name);
  const done = scenarios.reduce((sum, one) => sum + (one.done?.seeds.size ?? 0), 0);
  const build = resumed?.header.tool.build ?? TOOL.build;
  const kafka = realKafkaOf(header);
  return [
    names.length > SCENARIOS_NAMED ? plural(names.length, "scenario") : names.join(", "),
    header.crashes === undefined ? "" : "a crash at every step",
    header.isGrid ? `cells ${formatSeedRange(range)}` : describeSeeds(range),
    shard === null ? "" : `shard ${formatShard(shard)}`,
    variant === null ? "" : describeVariant(variant),
    ...describeServers(kafka),
    ...new Set(scenarios.flatMap(({ engines = [] }) => engines.map(formatEngine))),
    describeOverrides(overrides, kafka),
    resumed === null || options.runs === false ? "" : `resumed after ${plural(done, "trial")}`,
    build === TOOL.build ? "" : `started by build ${build}`,
  ]
    .filter((part) => part !== "")
    .join("; ");
}

export function exitCodeOf(summary: CampaignSummary, requirements: CampaignRequirements): ExitCode {
  if (summary.end?.reason === "interrupted") return ExitCode.INTERRUPTED;
  if (summary.errors > 0 || summary.canary?.caught === false) return ExitCode.INTERNAL;
  if (summary.nondeterministic > 0) return ExitCode.NOT_DETERMINISTIC;
  if (requirements.broken().length > 0) return ExitCode.VIOLATED;
  if (summary.violated > requirements.expected("violated")) return ExitCode.VIOLATED;
  if (isVacuous(readFailOn(requirements.failOn), summary.outcomes.summary()))
    return ExitCode.UNKNOWN;
  if (summary.variantDoubt !== null) return ExitCode.UNKNOWN;
  if (summary.hasMissedChange || summary.crashes.hasReachedTooFew || summary.grid?.hasReachedTooFew)
    return ExitCode.UNKNOWN;
  return summary.unknown > requirements.expected("unknown") || summary.trials === 0
    ? ExitCode.UNKNOWN
    : ExitCode.HELD;
}

/** Returns the plan unchanged if real brokers have changes, which include the client's. Throws UsageError. */
function withClientChanges(plan: CampaignPlan): CampaignPlan {
  const { header, scenarios, resumed } = plan;
  const clients = scenarios.find((one) => one.clients?.patch !== undefined)?.clients;
  if (clients === undefined || (header.patch ?? header.base) !== undefined) return plan;
  const cold = header.jvmStart === "cold" && { cold: true };
  const driver = nodeRuntime().driver({ ...clients, ...cold });
  if (typeof driver === "string") throw new UsageError(driver);
  const { code: changedCode, start } = driver.java ?? {};
  if (changedCode === undefined || start === undefined) return plan;
  if (resumed !== null && header.changedCode?.digest !== changedCode.digest) {
    throw new UsageError("--resume: the changed classes differ from those that the campaign ran");
  }
  return { ...plan, header: { jvmStart: start, ...header, changedCode } };
}
