/** `trial campaign`: many seeds of one or more scenarios on worker threads. */
import { availableParallelism } from "node:os";
import { Campaign } from "../campaign/campaign.ts";
import { type JournalTrial, readJournalTrials } from "../campaign/journal.ts";
import { createRunner, realRunner } from "../campaign/runners.ts";
import { FAR_BATCH_MS, Schedule } from "../campaign/schedule.ts";
import { shardWords } from "../campaign/shard.ts";
import { Store } from "../campaign/store.ts";
import { CampaignSummary } from "../campaign/summary.ts";
import { type BatchRunner, isFailure } from "../campaign/task.ts";
import { TOOL } from "../campaign/version.ts";
import { type CampaignTrial, campaignTrial } from "../ui/report/files/campaign-report.ts";
import { campaignJson } from "../ui/report/files/json.ts";
import { overrideWords } from "../ui/report/terminal/commands.ts";
import { formatTool } from "../ui/report/terminal/run-screen.ts";
import { settingLines } from "../ui/report/terminal/setting-lines.ts";
import { grouped, paint, plural, screenWidth, wrap } from "../ui/report/terminal/text.ts";
import { UsageError } from "../util/usage-error.ts";
import { Attendants } from "./campaign-attendants.ts";
import { CampaignDemands } from "./campaign-demands.ts";
import { type CampaignPlan, type PlanOptions, planCampaign, rangeWords } from "./campaign-plan.ts";
import { Confirmation } from "./confirm.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { jsonLine } from "./json.ts";
import { readCount, readWorkers } from "./options.ts";
import { failedLines, readFailOn, reportFailures } from "./pipeline.ts";
import { Progress } from "./progress.ts";
import { forRealCode, type RealOptions, realCode, realWords } from "./real-option.ts";
import { speaker, tellProblem } from "./run-command.ts";

export interface CampaignCommandOptions extends PlanOptions, RealOptions {
  /** Tries on Kafka's own code what the model lost. */
  readonly confirm?: boolean;
  readonly workers?: string;
  readonly bail?: string;
  readonly verdictOnly?: boolean;
  /** Of a Redis, through which workers on other machines compute. */
  readonly queue?: string;
  /** False: only tells what is in the journal. */
  readonly runs?: boolean;
  /** Settings to hold against each other: sweep-command.ts. */
  readonly with?: readonly string[];
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly junit?: string;
  /** Write a page; true: beside the journal. */
  readonly report?: string | true;
}

/** The page of a campaign that runs is written anew so often. */
const PAGE_MS = 15_000;
/** Two interrupts within so many milliseconds are one. */
const ECHO_MS = 400;

export async function campaignCommandLine(
  names: readonly string[],
  options: CampaignCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const bail = readCount("--bail", options.bail, 1);
  const workers = readWorkers(options.workers) ?? availableParallelism();
  readFailOn(options.failOn);
  const store = new Store(io.cwd);
  const confirmation = options.confirm === true ? new Confirmation() : null;
  const plan = planCampaign(names, settingsOf(options, io), store, io);
  const { scenarios, range, variant, overrides, budgetMs, resumed } = plan;
  const code = plan.header.real ?? null;
  const onCode = confirmation === null ? code : (realCode({ ...options, real: true }, io) ?? code);
  const { queue, runs = true, verdictOnly = false } = options;
  if (onCode !== null) await provide(onCode, code !== null && queue !== undefined, io);
  const batchMs = queue === undefined ? {} : { batchMs: FAR_BATCH_MS };
  const schedule = new Schedule(scenarios, range, variant, {
    shard: plan.shard,
    verdictOnly,
    real: code,
    ...batchMs,
  });
  const summary = new CampaignSummary(scenarios);
  const say = speaker(io, options.json === true);
  const trials: CampaignTrial[] = [];
  const demands = new CampaignDemands(readFailOn(plan.failOn), scenarios, variant);
  const before = resumed?.elapsedMs ?? 0;
  const began = io.now() - before;
  const count = ({ trial, file }: JournalTrial, elapsedMs: number) => {
    if (options.report !== undefined) trials.push(campaignTrial(trial, elapsedMs));
    summary.add(trial, file);
    demands.add(trial);
    confirmation?.add(trial);
  };
  if (resumed !== null) readJournalTrials(resumed.path, resumed.shown, count);
  say(introduction(plan, summary, schedule.total, runs));
  const threads = runs ? Math.min(workers, schedule.total ?? workers) : 0;
  const runner = await (queue !== undefined
    ? farRunner(queue, io)
    : code !== null
      ? realRunner(threads)
      : createRunner(threads, { waits: bail === 1, isWatched: io.terminal }));
  const journal = resumed?.shown ?? store.beginJournal(plan.header, new Date());
  if (resumed !== null) store.continueJournal(resumed.path, new Date());
  const attendants = new Attendants(runner, summary, store, io);
  if (runs && variant === null && code === null) attendants.startCanary();
  const campaign = new Campaign({
    scenarios,
    schedule,
    runner,
    budgetMs: runs ? budgetMs : 0,
    bail,
    onTrial: (trial) => {
      const { scenario, seed, failureFile: text } = trial;
      const file = text === null ? null : store.writeFailure(scenario, seed, variant, text);
      const elapsedMs = io.now() - began;
      store.journal(trial, variant, file, elapsedMs);
      if (trial.known && !isFailure(trial)) store.noteQuiet(scenario, seed, variant, new Date());
      if (bail === null && variant === null && code === null) attendants.found(trial, file);
      count({ trial, file }, elapsedMs);
    },
    now: io.now,
  });
  const progress = new Progress({ io, summary, total: schedule.total, budgetMs, runner });
  const title = `seeds ${rangeWords(range)}${variant === null ? "" : `, variant ${variant}`}`;
  const pages = options.report === undefined ? null : await import("./report-option.ts");
  const page = (isRunning: boolean) =>
    pages?.writeCampaignReport(
      options.report ?? true,
      { title, summary, trials, journal, runs: isRunning },
      io,
    ) ?? null;
  const growing = pages === null ? undefined : setInterval(() => page(true), PAGE_MS);
  try {
    const settled = () => (bail === null ? attendants.settled() : Promise.resolve());
    await conduct(campaign, summary, progress, runner, io, settled);
  } finally {
    clearInterval(growing);
  }
  if (summary.end !== null) {
    summary.end = { ...summary.end, wallMs: summary.end.wallMs + before };
  }
  store.endJournal({ reason: summary.end?.reason, trials: summary.trials });
  tellProblem(store, io);
  const { campaignLines } = await import("../ui/report/terminal/campaign-screen.ts");
  const argumentOf = (name: string) =>
    scenarios.find((scenario) => scenario.name === name)?.source.argument ?? name;
  const colours = paint(io.colour && options.json !== true);
  const { verbose = false } = options;
  say(
    campaignLines(
      {
        summary,
        variant,
        overrides: [...overrides, ...realWords(code)],
        argumentOf,
        journal,
        verbose,
      },
      colours,
    ),
  );
  if (confirmation !== null && onCode !== null && summary.end?.reason !== "interrupted") {
    const real = await realRunner(1);
    const origin = { scenarios, overrides, code: onCode };
    await confirmation.run(real, origin, say).finally(() => real.close());
  }
  const failures = demands.broken();
  say(failedLines(failures, colours));
  reportFailures(demands.cases, options.junit, say, io);
  const report = page(false);
  if (report !== null) say([`  ${"Report".padEnd(10)} ${report}`]);
  if (options.json === true) {
    const json = { ...campaignJson(summary, TOOL), demandsNotMet: failures };
    io.out(jsonLine(report === null ? json : { ...json, report }));
  }
  return exitCodeOf(summary, demands);
}

/** With `--real` and `--confirm` as Kafka's own code can have them. Throws UsageError. */
function settingsOf(options: CampaignCommandOptions, io: Io): PlanOptions {
  const { real, confirm = false, variant, resume } = options;
  if (real === undefined && !confirm) return options;
  if (resume !== undefined) {
    if (real === undefined) return options;
    throw new UsageError("--real: a campaign that goes on has its own; leave it out");
  }
  if (real !== undefined && confirm) {
    throw new UsageError(
      "--confirm: tries on Kafka's own code what the model lost, without --real",
    );
  }
  if (variant !== undefined) {
    throw new UsageError(`--variant ${variant}: changes the model, not Kafka's own code`);
  }
  return { ...forRealCode(options), code: realCode(options, io) };
}

/** `isFar`: workers of a queue run it, and each fetches it for itself. Throws UsageError. */
async function provide(code: string, isFar: boolean, io: Io): Promise<void> {
  if (!isFar) await (await import("./real-ground.ts")).installReal(code, io);
  else if (code.includes("/")) {
    throw new UsageError(
      `--queue: workers fetch a release of Kafka, and have no ${code}. Share the seeds out with --shard`,
    );
  }
}

/** Its libraries take a while to load. */
async function farRunner(url: string, io: Io): Promise<BatchRunner> {
  const { queueRunner } = await import("../campaign/queue.ts");
  const runner = await queueRunner(url, io.err);
  if (runner.threads === 0) io.err(`no worker is there yet: npx trial worker --queue ${url}\n`);
  return runner;
}

/** Runs to the end; Ctrl-C ends early with what there is, a second one at once. */
export async function conduct(
  campaign: Campaign,
  summary: CampaignSummary,
  progress: Progress,
  runner: BatchRunner,
  io: Io,
  /** What else has to be done before the workers may go. */
  settled: () => Promise<void> = async () => {},
): Promise<void> {
  let interruptedAt: number | null = null;
  const release = io.onInterrupt(() => {
    if (interruptedAt !== null) {
      // npm passes a Ctrl-C on that the terminal has delivered already: that is no second one.
      if (io.now() - interruptedAt > ECHO_MS) process.exit(ExitCode.INTERRUPTED);
      return;
    }
    interruptedAt = io.now();
    io.err("\ninterrupted: waiting for trials under way (Ctrl-C again to quit at once)\n");
    campaign.interrupt();
  });
  try {
    await progress.start();
    summary.end = await campaign.run();
    if (summary.end.reason !== "interrupted") await settled();
  } finally {
    release();
    progress.stop();
    await runner.close();
  }
}

/** Of more scenarios than these only the number is said. */
const SCENARIOS_NAMED = 6;

function introduction(
  plan: CampaignPlan,
  summary: CampaignSummary,
  total: number | null,
  runs: boolean,
): string[] {
  const { scenarios, range, variant, overrides, notes, resumed } = plan;
  const words = plural(scenarios.length, "scenario");
  const names = scenarios.map(({ name }) => name).join(", ");
  const about = `${words}${scenarios.length > SCENARIOS_NAMED ? "" : `: ${names}`}`;
  const settings = overrideWords(overrides).join(" ");
  const part = plan.shard === null ? "" : `, part ${shardWords(plan.shard)}`;
  const lines = [
    `SEEDS ${rangeWords(range)}${part}   ${formatTool(TOOL)}`,
    `  ${wrap(`${about}${variant === null ? "" : `; variant ${variant}`}`, screenWidth(), 2)}`,
    ...(settings === "" ? [] : [`  ${wrap(`with ${settings}`, screenWidth(), 2)}`]),
    ...(plan.header.real === undefined ? [] : [`  Apache Kafka itself: ${plan.header.real}`]),
    ...settingLines(notes),
  ];
  if (resumed === null) return lines;
  const { shown, header } = resumed;
  const of = total === null ? "" : ` of ${grouped(total)}`;
  const failures = summary.failures.length;
  const found = failures === 0 ? "no failures" : plural(failures, "failure");
  const other = header.tool.build === TOOL.build ? "" : `; begun by build ${header.tool.build}`;
  const far = `${grouped(summary.trials)}${of} trials${runs ? " done before" : ""}, ${found}${other}`;
  const where = runs ? `goes on from ${shown}:` : `put together in ${shown}:`;
  return [...lines, `  ${where}`, `  ${wrap(far, screenWidth(), 2)}`];
}

export function exitCodeOf(summary: CampaignSummary, demands: CampaignDemands): ExitCode {
  if (summary.end?.reason === "interrupted") return ExitCode.INTERRUPTED;
  if (summary.errors > 0 || summary.canary?.caught === false) return ExitCode.INTERNAL;
  if (summary.nondeterministic > 0) return ExitCode.NOT_DETERMINISTIC;
  if (demands.broken().length > 0) return ExitCode.VIOLATED;
  if (summary.violated > demands.expected("violated")) return ExitCode.VIOLATED;
  return summary.unknown > demands.expected("unknown") || summary.trials === 0
    ? ExitCode.UNKNOWN
    : ExitCode.HELD;
}
