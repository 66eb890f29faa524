/** `trial campaign`: many seeds of one or more scenarios on worker threads. */

import { availableParallelism } from "node:os";
import { Campaign } from "../../campaign/campaign.ts";
import { type JournalTrial, readTrialsOfAll } from "../../campaign/files/journal.ts";
import { Store } from "../../campaign/files/store.ts";
import { GridResults } from "../../campaign/overlaps/grid-results.ts";
import { GridSchedule } from "../../campaign/overlaps/grid-schedule.ts";
import { REMOTE_BATCH_MS, Schedule } from "../../campaign/planning/schedule.ts";
import { describeSeeds, formatSeedRange } from "../../campaign/planning/seeds.ts";
import { formatShard } from "../../campaign/planning/shard.ts";
import { CampaignSummary } from "../../campaign/results/summary.ts";
import { TOOL } from "../../campaign/version.ts";
import {
  type BatchRunner,
  isFailure,
  isUnreached,
  type TrialSummary,
} from "../../campaign/workers/task.ts";
import { modelRunner, realRunner } from "../../campaign/workers/work.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import { gridOf } from "../../scenario/overlaps/grid.ts";
import { siteOf } from "../../scenario/overlaps/site.ts";
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import type { Decision } from "../../trial/gate/decide.ts";
import { describeVariant } from "../../trial/variant/names.ts";
import { campaignOutcome } from "../../ui/report/campaign-outcome.ts";
import { type CampaignTrial, campaignTrial } from "../../ui/report/files/campaign-trial.ts";
import { campaignJson, decisionJson } from "../../ui/report/files/json.ts";
import { distinctFailures, leadingFile } from "../../ui/report/terminal/campaign-findings.ts";
import { commandLines } from "../../ui/report/terminal/commands.ts";
import { formatEngine } from "../../ui/report/terminal/setup-lines.ts";
import { plural, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readCount, readWorkers } from "../options.ts";
import { type Output, outputOf, warnAboutStore } from "../output.ts";
import { Progress } from "../progress.ts";
import { closeRunner, stopOrQuit } from "../quit.ts";
import { realOverrides } from "../request/real-option.ts";
import { gateOf } from "../stored-code.ts";
import { BackgroundJobs } from "./background-jobs.ts";
import { type CampaignPart, joinCampaign } from "./campaign-parts.ts";
import { type CampaignPlan, type PlanOptions, planCampaign } from "./campaign-plan.ts";
import { CampaignRequirements } from "./campaign-requirements.ts";
import { readFailOn, reportFailures, withWholeCase } from "./ci-output.ts";
import { describeOverrides, describeServers } from "./cluster-title.ts";
import { idleScenarios, untestedSeeds } from "./untested-seeds.ts";

export interface CampaignCommandOptions extends PlanOptions {
  readonly workers?: string;
  readonly bail?: string;
  readonly verdictOnly?: boolean;
  /** Settings to compare. See sweep-command.ts. */
  readonly with?: readonly string[];
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly junit?: string;
  /** Path of the HTML report, or true to write it next to the journal. */
  readonly report?: string | true;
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
  readonly parts: readonly CampaignPart[];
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
  readFailOn(options.failOn, options.allowKnownBugs);
  const store = new Store(io.cwd, undefined, gateOf(io));
  const parts = await joinCampaign(options, io);
  let plan = planCampaign(
    names,
    options,
    store,
    io,
    parts.find((part) => part.readFlags)?.readFlags,
  );
  for (const part of parts) plan = (await part.completePlan?.(plan)) ?? plan;
  const { scenarios, variant, resumed } = plan;
  // A resumed campaign takes its conditions from the journal.
  readFailOn(plan.failOn);
  const session: Session = {
    plan,
    options,
    store,
    summary: new CampaignSummary(scenarios),
    requirements: new CampaignRequirements(
      { failOn: plan.failOn, allowKnownBugs: plan.header.allowKnownBugs },
      scenarios,
      variant,
    ),
    parts,
    trials: [],
  };
  session.summary.notRerun = scenarios.flatMap(({ skipped = [] }) => skipped);
  session.summary.missingShards = options.merged?.missing ?? [];
  session.summary.variantDigest = plan.header.variantDigest;
  session.summary.isTour = plan.header.isTour === true;
  if (plan.header.isGrid === true) {
    const grid = gridOf(siteOf(plan.overrides, variant));
    session.summary.grid = new GridResults(grid, plan.range, plan.shard);
  }
  for (const part of parts) await part.begin?.(plan, session.summary);
  if (resumed !== null) {
    readTrialsOfAll(resumed.journals, (trial, at) => count(session, trial, at));
  }
  const journal = await runTrials(session, limits, io);
  return print(session, journal, outputOf(options, io));
}

/** What the campaign as a whole has left untested. Its journal keeps this for `merge`. */
function untestedOfWhole({ plan, options, summary }: Session): UntestedRequirement[] {
  // A tour asks nothing about any one scenario, and a shard may have no seed of one.
  const needsAll = plan.header.isTour !== true && plan.shard === null;
  return [
    ...(options.merged?.untested ?? []),
    ...plan.scenarios.flatMap(({ untested = [] }) => untested),
    ...untestedSeeds(summary),
    ...(needsAll ? idleScenarios(summary) : []),
  ];
}

function count(session: Session, { trial, file }: JournalTrial, elapsedMs: number): void {
  session.summary.grid?.add(trial);
  session.summary.crashes.add(trial);
  const hasTable = session.summary.grid !== null || session.summary.crashes.cells.length > 0;
  // Such a cell is neither a pass nor a failure, so only its table shows it.
  if (hasTable && isUnreached(trial)) return;
  session.summary.add(trial, file);
  const decision = session.requirements.add(trial, file);
  if (session.options.report !== undefined)
    session.trials.push(campaignTrial(trial, decision, file, elapsedMs));
  // These name a trial by its seed, which may not give a stored trial.
  if (trial.rerun?.isExtra) return;
  for (const part of session.parts) part.add?.(trial);
}

/** Stores a new failure. Returns the path of the trial's file, or null if it has none. */
function failureFileOf({ plan, store, requirements }: Session, trial: TrialSummary): string | null {
  const { scenario, seed, rerun, failureFile: text } = trial;
  if (isUnreached(trial)) return null;
  // What the campaign's own scenario has just found is the user's, even if someone else stored it first.
  const isFoundAnew = rerun?.isExtra === false && text !== null && !store.isOwn(rerun.file);
  if (rerun?.failedAgain && !isFoundAnew) return store.reuseFailure(rerun.file);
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
    allowKnownBugs: header.allowKnownBugs === true,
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

/** Returns the journal's path, or null if it could not be written. */
function openJournal({ plan: { resumed, header }, options, store }: Session): string | null {
  if (resumed === null) return store.beginJournal(header, new Date());
  if (options.merged?.saved === null) return null;
  store.continueJournal(resumed.path, new Date());
  return resumed.shown;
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
      ? realRunner(threads, io.extensions)
      : modelRunner(threads, io.extensions, { waits: bail === 1, isWatched: io.terminal }));
  const journal = openJournal(session);
  const jobs = new BackgroundJobs(runner, summary, store, io);
  const isUnmodifiedModel = variant === null && real === null;
  if (runs && isUnmodifiedModel) jobs.startCanary();
  const onTrial = (trial: TrialSummary) => {
    const file = failureFileOf(session, trial);
    const elapsedMs = io.now() - began;
    store.journal(trial, variant, file, elapsedMs);
    if (trial.rerun?.failedAgain === false && !trial.rerun.isUnrepeatable)
      store.noteQuiet(trial.rerun.file, new Date());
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
    failsDemand: (trial) => requirements.failedBy(trial).length > 0,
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
  store.endJournal({
    reason: summary.end?.reason,
    trials: summary.trials,
    untested: untestedOfWhole(session),
  });
  const failures = distinctFailures(summary, options.verbose === true);
  store.offer(leadingFile(failures) ?? requirements.offeredFiles()[0]);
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
    question: session.requirements.question,
  };
  return (runs) => {
    if (runs) session.requirements.decide(summary, untestedOfWhole(session));
    return writeCampaignReport(report, { ...campaign, runs }, io);
  };
}

async function print(session: Session, journal: string | null, output: Output): Promise<ExitCode> {
  const { plan, options, summary, requirements, parts } = session;
  const { scenarios, variant, overrides } = plan;
  const { io, say, colors, verbose } = output;
  const { campaignLines } = await import("../../ui/report/terminal/campaign-screen.ts");
  const decision = requirements.decide(summary, untestedOfWhole(session));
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
    // A shard's journal goes to `merge`, and an interrupted campaign resumes from its own.
    journal:
      verbose || plan.shard !== null || summary.end?.reason === "interrupted" ? journal : null,
    question: requirements.question,
    failedCommands: requirements.commands(),
    verbose,
  };
  say(campaignLines(screen, colors));
  const added = {};
  for (const part of parts) Object.assign(added, await part.report?.(plan, summary, output));
  const code = exitCodeOf(summary, decision);
  const cases = withWholeCase(requirements.cases, decision, campaignOutcome(summary).headline);
  reportFailures(cases, options.junit, say, io);
  const report = (await pageWriter(session, journal, io))(false);
  if (report !== null) say(commandLines([["Report", report]]));
  if (options.json === true) {
    const json = {
      ...campaignJson(summary, TOOL),
      ...decisionJson(decision, io.outputs.exitCode(code)),
      demandsNotMet: requirements.broken(),
      ...(summary.crashes.cells.length > 0 && { crashes: summary.crashes.cells }),
      ...(summary.grid && { grid: summary.grid.toJSON() }),
      ...added,
    };
    io.out(jsonLine(report === null ? json : { ...json, report }));
  }
  return code;
}

/** Imported on demand, because the queue's libraries are slow to load. */
async function remoteRunner(url: string, io: Io): Promise<BatchRunner> {
  const { queueRunner } = await import("../../campaign/workers/queue.ts");
  const runner = await queueRunner(url, io.err);
  if (runner.threads === 0)
    io.err(`no workers are connected yet: ${TRIAL_COMMAND} worker --queue ${url}\n`);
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
    progress.start();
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
    ...(resumed?.changed ?? []).map((name) => `${name} has changed since then`),
  ]
    .filter((part) => part !== "")
    .join("; ");
}

/** A campaign that was interrupted or cannot be trusted has an exit code of its own. */
export function exitCodeOf(summary: CampaignSummary, decision: Decision): ExitCode {
  if (summary.end?.reason === "interrupted") return ExitCode.INTERRUPTED;
  if (summary.errors > 0 || summary.canary?.caught === false) return ExitCode.INTERNAL;
  if (summary.nondeterministic > 0) return ExitCode.NOT_DETERMINISTIC;
  return decision.exitCode;
}
