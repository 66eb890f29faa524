/** `trial audit FILES...`: runs common incidents against a model of the user's cluster. */

import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { NEW_FILE, REPORT } from "../../../src/campaign/files/output-kinds.ts";
import { checkFolder } from "../../../src/campaign/files/output-place.ts";
import { joinPath } from "../../../src/campaign/files/paths.ts";
import { textDigest } from "../../../src/campaign/files/scenario-digest.ts";
import {
  formatSeedRange,
  parseSeedRange,
  type SeedRange,
} from "../../../src/campaign/planning/seeds.ts";
import { TOOL } from "../../../src/campaign/version.ts";
import { modelRunner } from "../../../src/campaign/workers/work.ts";
import { failedLines, readFailOn } from "../../../src/cli/campaign/ci-output.ts";
import { ExitCode } from "../../../src/cli/exit-code.ts";
import type { Io } from "../../../src/cli/io.ts";
import { jsonLine } from "../../../src/cli/json.ts";
import { readWorkers } from "../../../src/cli/options.ts";
import { outputOf } from "../../../src/cli/output.ts";
import { flagOverrides, type SettingsOptions } from "../../../src/cli/request/settings-option.ts";
import { isWarning, settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { conditionKind } from "../../../src/trial/conditions/index.ts";
import { conditionsIn } from "../../../src/trial/failure/requirements.ts";
import { reportHtml } from "../../../src/ui/report/files/html-report.ts";
import { commandLines } from "../../../src/ui/report/terminal/commands.ts";
import { settingLines } from "../../../src/ui/report/terminal/setting-lines.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { LIBRARY_NAMES, type LibraryName } from "../../settings-files/clients/client-libraries.ts";
import type { Readings } from "../../settings-files/system/readings.ts";
import type { Given } from "../../settings-files/system/unknowns.ts";
import { type Audit, requireRunnable, runAudit } from "../audit.ts";
import { TRADE_OFFS } from "../changes.ts";
import { decideAudit, type Question } from "../decision.ts";
import { otherSources, type Run } from "../impact.ts";
import { INCIDENTS } from "../incidents.ts";
import { assemble } from "../reading/assemble.ts";
import { boundsOf } from "../reading/bounds.ts";
import { withPossibleTopics } from "../reading/possible-topics.ts";
import { stepFor } from "../reading/settling.ts";
import { auditLines, readingLines } from "../screens/audit-lines.ts";
import { auditReport, withDecision } from "../screens/audit-report.ts";
import type { FileOf } from "../screens/audit-result.ts";
import {
  briefAudit,
  briefReading,
  exposureLines,
  heightOf,
  SCREEN_LINES,
  unexposedLines,
} from "../screens/audit-screen.ts";
import { type AuditReading, auditReading, systemReport } from "../screens/audit-system.ts";
import { toolCommands } from "../state/tool-commands.ts";
import type { System } from "../system.ts";
import { scenarioText } from "../trials.ts";
import { readInputs } from "./audit-inputs.ts";
import { DEFAULT_PAGE, DEFAULT_SEEDS } from "./audit-outputs.ts";
import type { LiveOptions } from "./live-cluster.ts";
import { writeScenarios } from "./write-scenarios.ts";

export interface AuditCommandOptions extends SettingsOptions, LiveOptions {
  readonly seeds?: string;
  readonly client?: string;
  readonly workers?: string;
  readonly write?: string;
  readonly report?: string | true;
  readonly failOn?: readonly string[];
  readonly strict?: boolean;
  readonly allowKnownBugs?: boolean;
  readonly dryRun?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
}

const SEEDS_MAX = 10_000;

export async function auditCommandLine(
  paths: readonly string[],
  options: AuditCommandOptions,
  io: Io,
): Promise<ExitCode> {
  checkFlags(options);
  const range = readSeeds(options);
  const workers = readWorkers(options.workers) ?? availableParallelism();
  const overrides = flagOverrides(options);
  const { files, readings } = await readInputs(paths, options, overrides, io);
  const given = { overrides, library: readLibrary(options.client) };
  const read = readSystem(readings, given, options, io);
  requireRunnable(read, INCIDENTS, files.join(", "), io.extensions);
  const bounds = boundsOf(read, readings, given);
  if (options.dryRun === true) {
    printReading(auditReading(read, readings, overrides, bounds), read, options, io);
    return ExitCode.HELD;
  }
  const { safe: system, unsafe } = bounds;
  checkScenarioFolder(options.write, io);
  const about = {
    tool: TOOL,
    files,
    seeds: formatSeedRange(range),
    ...systemReport(system, readings, bounds),
  };
  const { say, colors, verbose } = outputOf(options, io);
  const opening = exposureLines(about, verbose, colors);
  say(opening);
  const runner = await modelRunner(workers, io.extensions);
  const onTrial = () => io.terminal && io.err(".");
  const audit = await runAudit({
    system,
    incidents: INCIDENTS,
    unsafe: unsafe === system ? undefined : unsafe,
    triesTradeOffs: showsTradeOffs(options),
    range,
    runner,
    onTrial,
    now: io.now,
  }).finally(() => runner.close());
  if (io.terminal) io.err("\n");
  const question = questionOf(options, readings);
  const { fileOf, commands } = writeFiles(audit, options, io);
  const found = auditReport(about, audit, fileOf, commands, question);
  const report = withDecision(found, decideAudit(audit, question));
  const failures = report.demandsNotMet;
  const page = options.report === true ? DEFAULT_PAGE : options.report;
  const closing = commandLines(page === undefined ? [] : [["Report", page]]);
  // The table shows the other incidents that fail.
  const failed = failedLines(verbose ? failures : failures.slice(0, 1), colors);
  // What can change the answer to a condition is in the rows, so a gate leaves its notes to `--verbose`.
  const brief = question.failOn.length > 0 ? { ...report, warnings: [] } : report;
  const room = SCREEN_LINES - heightOf([...opening, ...failed, ...closing]);
  say([...failed, ...(verbose ? auditLines(report, colors) : briefAudit(brief, colors, room))]);
  if (verbose) say(["", ...settingLines(system.notes.filter((note) => !isWarning(note)))]);
  let isSaved = false;
  if (page !== undefined) {
    const content = {
      title: `audit · ${files.join(", ")}`,
      extension: { slot: "audit", data: report },
    };
    isSaved = io.outputs.tryWrite(page, reportHtml(content), REPORT);
    if (isSaved) say(closing);
  }
  if (options.json === true) io.out(jsonLine({ ...report, ...(isSaved && { report: page }) }));
  return report.exitCode;
}

function questionOf(options: AuditCommandOptions, readings: Readings): Question {
  return {
    failOn: conditionsIn(options.failOn),
    isStrict: options.strict,
    allowKnownBugs: options.allowKnownBugs,
    remedyFor: (guess) => stepFor(guess, readings),
  };
}

/** These flags concern the trials, of which a dry run has none. */
const TRIAL_FLAGS = {
  failOn: "--fail-on",
  allowKnownBugs: "--allow-known-bugs",
  seeds: "--seeds",
  workers: "--workers",
  write: "--write",
  report: "--report",
} as const;

function checkFlags(options: AuditCommandOptions): void {
  const conditions = readFailOn(options.failOn);
  const scope = conditions.find((condition) => condition.scope !== undefined)?.scope;
  if (scope !== undefined)
    throw new UsageError(
      `--fail-on: an audit cannot limit a condition to a topic or a group, but trial run and trial campaign can. Remove "${scope}:"`,
    );
  for (const [i, condition] of conditions.entries()) {
    const { written } = conditionKind(condition).needs(condition);
    if (written !== null)
      throw new UsageError(
        `--fail-on ${conditionsIn(options.failOn)[i]}: an audit has no ${written}, so it cannot measure this. Use trial run or trial campaign`,
      );
  }
  if (options.strict === true && conditions.length === 0)
    throw new UsageError("--strict needs --fail-on, such as --fail-on loss");
  const [, flag] =
    Object.entries(TRIAL_FLAGS).find(
      ([name]) => [Reflect.get(options, name) ?? []].flat().length > 0,
    ) ?? [];
  if (options.dryRun === true && flag !== undefined)
    throw new UsageError(`${flag}: does not apply to --dry-run, which runs no trial`);
}

/** The default screen has no room for them, so an audit need not run their trials for it. */
function showsTradeOffs({ verbose, json, report, write: folder }: AuditCommandOptions): boolean {
  return verbose === true || json === true || report !== undefined || folder !== undefined;
}

/** A topic that cannot be created is an error in the files, but does not hide how exposed the others are. */
function readSystem(files: Readings, given: Given, options: AuditCommandOptions, io: Io): System {
  try {
    return assemble(files, given);
  } catch (error) {
    const rest = withPossibleTopics(error, files, given);
    const report = rest && systemReport(rest.safe, files, rest);
    const { say, colors, verbose } = outputOf(options, io);
    if (report?.exposed.length) say(exposureLines(report, verbose, colors));
    throw error;
  }
}

function printReading(
  reading: AuditReading,
  { notes }: System,
  options: AuditCommandOptions,
  io: Io,
): void {
  if (options.json === true) {
    io.out(jsonLine(reading));
    return;
  }
  const { say, colors, verbose } = outputOf(options, io);
  const opening = [...exposureLines(reading, verbose, colors), ...unexposedLines(reading)];
  say(opening);
  if (verbose)
    say([
      ...readingLines(reading),
      ...settingLines(notes.filter((note) => !isWarning(note) && note.key === null)),
    ]);
  else say(briefReading(reading, SCREEN_LINES - heightOf(opening)));
}

function readLibrary(name: string | undefined): LibraryName | undefined {
  const library = LIBRARY_NAMES.find((one) => one === name?.toLowerCase());
  if (name === undefined || library !== undefined) return library;
  throw new UsageError(`--client ${name}: expected one of ${LIBRARY_NAMES.join(", ")}`);
}

/**
 * Writes the scenario behind each figure and any reassignment, so that the printed commands work. The default
 * folder is named after its contents, so a later audit cannot change what an earlier command runs.
 */
function writeFiles(
  audit: Audit,
  options: AuditCommandOptions,
  io: Io,
): { fileOf: FileOf; commands: string[] } {
  const { system, impacts, recommended, tradeOffs } = audit;
  const comments = [
    ...(system.assumptions.length > 0 ? [`Assumed: ${system.assumptions.join("; ")}`] : []),
    ...settingWarnings(system.notes).map((warning) => `Note: ${warning}`),
  ].map((line) => `# ${line.replace(/\s+/g, " ")}\n`);
  const scenarios = [
    { folder: ".", all: impacts },
    ...(recommended === null ? [] : [{ folder: RECOMMENDED, all: recommended.after }]),
    ...tradeOffs.map(({ name, after }) => ({ folder: folderOf(name), all: after })),
  ].flatMap(({ folder, all }) =>
    [...all].flatMap(([{ name }, impact]) => {
      const runs = [impact.worst, ...otherSources(impact).keys()];
      const attacks = [...new Set(runs.map(({ attack }) => attack))];
      return attacks.map((attack, i) => ({
        runs: runs.filter((run) => run.attack === attack),
        path: joinPath(folder, i === 0 ? `${name}.yaml` : `${name}-${i + 1}.yaml`),
        text: (folder === "." ? comments.join("") : "") + scenarioText(attack),
      }));
    }),
  );
  const digest = textDigest(scenarios.map(({ text }) => text).join("")).slice(0, 6);
  const root = options.write ?? joinPath("store", `audit-${digest}`);
  const written = writeScenarios(
    scenarios.map((scenario) => ({ ...scenario, path: joinPath(root, scenario.path) })),
    io,
  );
  const files = new Map<Run, string>(
    written.flatMap(({ runs, path }) => runs.map((run) => [run, path] as const)),
  );
  const save = (plan: string): string => {
    const path = joinPath(root, `reassignment-${textDigest(plan).slice(0, 6)}.json`);
    io.outputs.tryWrite(path, plan, NEW_FILE);
    return path;
  };
  return {
    fileOf: (run) => files.get(run) as string,
    commands:
      recommended && system.deployment.isLive
        ? toolCommands(system, recommended, options, save)
        : [],
  };
}

const RECOMMENDED = "recommended";

function folderOf(tradeOff: string): string {
  return tradeOff.replaceAll(" ", "-");
}

/** A place that cannot be written should not be noticed only after all the trials. */
function checkScenarioFolder(folder: string | undefined, io: Io): void {
  if (folder === undefined) {
    checkFolder(resolve(io.cwd, "store"), "store (see --write)");
    return;
  }
  for (const inner of [".", RECOMMENDED, ...TRADE_OFFS.map(({ name }) => folderOf(name))])
    checkFolder(resolve(io.cwd, folder, inner), joinPath(folder, inner));
}

function readSeeds(options: AuditCommandOptions): SeedRange {
  const range = parseSeedRange(options.seeds ?? DEFAULT_SEEDS);
  if (range.to === Number.POSITIVE_INFINITY) {
    throw new UsageError(`--seeds ${options.seeds}: expected a closed range, such as 1..10`);
  }
  if (range.to - range.from >= SEEDS_MAX) {
    throw new UsageError(
      `--seeds ${options.seeds}: expected at most ${SEEDS_MAX} seeds, because each runs every incident many times`,
    );
  }
  return range;
}
