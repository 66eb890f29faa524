/**
 * `trial campaign SCENARIO --with key=value,value`: runs the same seeds under each combination of
 * settings.
 */

import { availableParallelism } from "node:os";
import { formatCoverage } from "../../analysis/summary/format-coverage.ts";
import { Campaign } from "../../campaign/campaign.ts";
import { REPORT } from "../../campaign/files/output-kinds.ts";
import { Store } from "../../campaign/files/store.ts";
import { parseOnce } from "../../campaign/library.ts";
import { describeSeeds } from "../../campaign/planning/seeds.ts";
import { CampaignSummary } from "../../campaign/results/summary.ts";
import { type Alternative, namedRunner, SweepSchedule, SweepSums } from "../../campaign/sweep.ts";
import type { TrialRequest } from "../../campaign/trial-request.ts";
import { prepare } from "../../campaign/trial-request.ts";
import { TOOL } from "../../campaign/version.ts";
import type { TrialSummary } from "../../campaign/workers/task.ts";
import { isFailure } from "../../campaign/workers/task.ts";
import { modelRunner } from "../../campaign/workers/work.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { ResolvedScenario } from "../../scenario/scenario.ts";
import { ScenarioError } from "../../scenario/scenario-error.ts";
import { expectedAnywhere } from "../../trial/failure/requirements.ts";
import { campaignOutcome, decided } from "../../ui/report/campaign-outcome.ts";
import { remarkRows } from "../../ui/report/campaign-remarks.ts";
import { campaignJson, decisionJson } from "../../ui/report/files/json.ts";
import { sweepTables } from "../../ui/report/sweep-table.ts";
import { distinctFailures, leadingFile } from "../../ui/report/terminal/campaign-findings.ts";
import { commandLines, overrideArguments } from "../../ui/report/terminal/commands.ts";
import { field } from "../../ui/report/terminal/fields.ts";
import { settingLines } from "../../ui/report/terminal/setting-lines.ts";
import { sweepLines } from "../../ui/report/terminal/sweep-lines.ts";
import { paint } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import type { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { readCount, readWorkers } from "../options.ts";
import { printerOf, warnAboutStore } from "../output.ts";
import { Progress } from "../progress.ts";
import { readWith } from "../request/with-option.ts";
import { type CampaignCommandOptions, conduct, exitCodeOf } from "./campaign-command.ts";
import { type CampaignPlan, planCampaign } from "./campaign-plan.ts";
import { CampaignRequirements } from "./campaign-requirements.ts";
import { readFailOn, reportFailures, withWholeCase } from "./ci-output.ts";
import { idleScenarios, untestedSeeds } from "./untested-seeds.ts";

export async function sweepCommandLine(
  names: readonly string[],
  options: CampaignCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const { with: values = [] } = options;
  const combinations = readWith(values);
  const bail = readCount("--bail", options.bail, 1);
  const workers = readWorkers(options.workers) ?? availableParallelism();
  readFailOn(options.failOn, options.allowKnownBugs);
  if (names.length === 0) {
    throw new UsageError("--with: expected a scenario, as in trial campaign leader-crash --with");
  }
  const page = options.report === true ? "settings.html" : options.report;
  if (page !== undefined) io.outputs.check(page, REPORT);
  const store = new Store(io.cwd);
  const plan = planCampaign(names, options, store, io);
  const { range, variant, budgetMs } = plan;
  const alternatives = alternativesOf(plan, combinations, io);
  const say = printerOf(io, options.json === true);
  const colors = paint(io.color && options.json !== true);
  const given = [...overrideArguments(plan.overrides), ...values.map((value) => `--with ${value}`)];
  const scenarios = plan.scenarios.map(({ name }) => name).join(", ");
  const title = `${scenarios} ${given.join(" ")}, ${describeSeeds(range)}`;
  const summary = new CampaignSummary(alternatives);
  const sums = new SweepSums(alternatives);
  const requirements = new CampaignRequirements(options, alternatives, variant);
  const scenarioOf = (name: string) => alternatives.find((one) => one.name === name)?.scenario;
  const onTrial = (trial: TrialSummary) => {
    const { failureFile: text, seed, scenario: name } = trial;
    const scenario = scenarioOf(name) ?? name;
    const file =
      text === null || !isFailure(trial) ? null : store.writeFailure(scenario, seed, variant, text);
    summary.add(trial, file);
    sums.add(trial);
    requirements.add(trial);
  };
  const schedule = new SweepSchedule(alternatives, range, variant, options);
  const runner = namedRunner(await modelRunner(workers, io.extensions), alternatives);
  const campaign = new Campaign({
    scenarios: alternatives,
    schedule,
    runner,
    budgetMs,
    bail,
    failsDemand: (trial) => requirements.failedBy(trial).length > 0,
    onTrial,
    now: io.now,
  });
  const progress = new Progress({ io, summary, requirements, total: schedule.total, budgetMs });
  await conduct(campaign, summary, progress, runner, io);
  const flags = { variant, failOn: options.failOn, allowKnownBugs: options.allowKnownBugs };
  const tables = sweepTables(alternatives, sums, flags, ({ source, overrides }) =>
    scenarioOfSeed({ source, overrides, variant }, String(range.from), io),
  );
  const decision = requirements.decide(summary, [
    ...untestedSeeds(summary),
    ...idleScenarios(summary),
  ]);
  const code = exitCodeOf(summary, decision);
  const outcome = campaignOutcome(summary);
  const warnings = outcome.warnings.map(({ warning }) => warning);
  const verbose = options.verbose === true;
  const remarks = remarkRows(summary, verbose);
  const coverage = summary.coverage.coverage();
  const setup = [
    ...(verbose ? settingLines(plan.notes) : []),
    field("Campaign", title),
    ...(verbose ? [field("Checked", formatCoverage(coverage))] : []),
  ];
  const failed = distinctFailures(summary, verbose);
  store.offer(leadingFile(failed));
  warnAboutStore(store, io);
  const screen = { outcome, tables, failed, warnings, remarks, setup, verbose };
  say(sweepLines({ ...screen, decision }, colors));
  const cases = withWholeCase(requirements.cases, decision, outcome.headline);
  reportFailures(cases, options.junit, say, io);
  let report: string | null = null;
  if (page !== undefined) {
    const { writeSweepReport } = await import("../run/report-option.ts");
    const { status, headline } = outcome;
    const failure = code === 0 ? null : decided({ status, headline, rows: [] }, summary);
    report = writeSweepReport(
      page,
      { title: describeSeeds(range), warnings, remarks, failure, tables },
      io,
    );
    if (report !== null) say(commandLines([["Report", report]]));
  }
  if (options.json === true) {
    const json = {
      ...campaignJson(summary, TOOL),
      ...decisionJson(decision, io.outputs.exitCode(code)),
      demandsNotMet: requirements.broken(),
      with: withJson(alternatives, sums),
    };
    io.out(jsonLine(report === null ? json : { ...json, report }));
  }
  return code;
}

/** Validates every combination before anything runs. Throws ScenarioError. */
function alternativesOf(
  { scenarios, range, overrides, variant }: CampaignPlan,
  combinations: readonly (readonly Override[])[],
  io: Io,
) {
  return scenarios.flatMap(({ name: scenario, source, expected, notes = [] }) => {
    return combinations.map((settings) => {
      const all = [...overrides, ...settings];
      checkSettings({ source, overrides: all, variant }, String(range.from), settings, io);
      const words = settings.map(({ key, value }) => `${key}=${value}`).join(" ");
      return {
        name: `${scenario} ${words}`,
        scenario,
        source,
        settings,
        overrides: all,
        notes,
        weight: 1,
        knownSeeds: [],
        expectedOutside: [],
        expected: expectedAnywhere(expected, source.isShipped),
      };
    });
  });
}

function scenarioOfSeed(request: TrialRequest, seed: string, { extensions }: Io): ResolvedScenario {
  const file = parseOnce(request.source, extensions);
  return prepare({ ...request, extensions }, file).scenarioFor(seed);
}

function checkSettings(
  request: TrialRequest,
  seed: string,
  settings: readonly Override[],
  io: Io,
): void {
  try {
    scenarioOfSeed(request, seed, io);
  } catch (error) {
    if (!(error instanceof ScenarioError)) throw error;
    const words = settings.map(({ key, value }) => `--with ${key}=${value}`).join(" ");
    if (["--set", "--clients"].includes(error.file))
      throw ScenarioError.of("--with", error.problems);
    const problems = error.problems.map((one) => ({
      ...one,
      message: `${one.message} (${words})`,
    }));
    throw ScenarioError.of(error.file, problems);
  }
}

/** Returns the outcome of each combination. */
function withJson(alternatives: readonly Alternative[], sums: SweepSums): unknown {
  return alternatives.map((one) => {
    const { scenario, settings } = one;
    const { outcomes, statuses, lossSeed } = sums.of(one);
    return {
      scenario,
      settings: Object.fromEntries(settings.map(({ key, value }) => [key, value])),
      outcome: outcomes.summary(),
      statuses,
      lossSeed,
    };
  });
}
