/** `trial audit FILES...`: runs common incidents against the cluster that the user's files describe. */
import { mkdirSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { type AuditedIncident, runAudit } from "../audit/audit.ts";
import { type Incident, incidentsOf } from "../audit/incidents.ts";
import { systemOf } from "../audit/system.ts";
import { refuseTooLarge } from "../campaign/memory.ts";
import { createRunner } from "../campaign/runners.ts";
import { textDigest } from "../campaign/scenario-digest.ts";
import { formatSeedRange, parseSeedRange } from "../campaign/seeds.ts";
import { TOOL } from "../campaign/version.ts";
import { isWarning } from "../scenario/settings/relevance.ts";
import { brokenBy, type FailOn } from "../trial/outcome/requirements.ts";
import { auditReading, auditReport } from "../ui/report/audit-report.ts";
import { reportHtml, writeReport } from "../ui/report/files/html-report.ts";
import { auditLines, readingLines } from "../ui/report/terminal/audit-lines.ts";
import { commandLines } from "../ui/report/terminal/commands.ts";
import { settingLines } from "../ui/report/terminal/setting-lines.ts";
import { paint } from "../ui/report/terminal/text.ts";
import { UsageError } from "../util/usage-error.ts";
import { failedLines, readFailOn } from "./ci-output.ts";
import { ExitCode } from "./exit-code.ts";
import type { Io } from "./io.ts";
import { jsonLine } from "./json.ts";
import { readWorkers } from "./options.ts";
import { printerOf } from "./output.ts";
import { readSettingsOptions, type SettingsOptions } from "./settings-option.ts";

export interface AuditCommandOptions extends Omit<SettingsOptions, "config"> {
  readonly seeds: string;
  readonly workers?: string;
  readonly write?: string;
  readonly report?: string | true;
  readonly failOn?: readonly string[];
  readonly dryRun?: boolean;
  readonly verbose?: boolean;
  readonly json?: boolean;
}

export async function auditCommandLine(
  files: readonly string[],
  options: AuditCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const range = parseSeedRange(options.seeds);
  if (range.to === Number.POSITIVE_INFINITY) {
    throw new UsageError(`--seeds ${options.seeds}: expected a closed range, such as 1..10`);
  }
  const workers = readWorkers(options.workers) ?? availableParallelism();
  const failOn = readFailOn(options.failOn);
  const given = readSettingsOptions({ ...options, config: files }, io.cwd, true);
  const system = systemOf({ files, ...given });
  refuseTooLarge(system.scenario, files.join(", "));
  if (options.dryRun === true) {
    const reading = auditReading(system, given.overrides);
    const others = settingLines(
      system.notes.filter((note) => !isWarning(note) && note.key === null),
    );
    if (options.json === true) io.out(jsonLine(reading));
    else printerOf(io, false)([...readingLines(reading), ...others]);
    return ExitCode.HELD;
  }
  const incidents = written(incidentsOf(system), options.write, io);
  const runner = await createRunner(workers);
  const onTrial = () => io.terminal && io.err(".");
  const audited = await runAudit({
    system,
    incidents,
    range,
    runner,
    onTrial,
    now: io.now,
  }).finally(() => runner.close());
  if (io.terminal) io.err("\n");
  const report = auditReport({ tool: TOOL, files, seeds: formatSeedRange(range) }, system, audited);
  const json = options.json === true;
  const [say, colors] = [printerOf(io, json), paint(io.color && !json)];
  const failures = unmet(failOn, audited);
  say([...failedLines(failures, colors), ...auditLines(report, colors)]);
  if (options.verbose === true)
    say(["", ...settingLines(system.notes.filter((note) => !isWarning(note)))]);
  const page = options.report === true ? "audit.html" : options.report;
  if (page !== undefined) {
    writeReport(
      resolve(io.cwd, page),
      page,
      reportHtml({ title: `audit · ${files.join(", ")}`, audit: report }),
    );
    say(["", ...commandLines([["Report", page]])]);
  }
  if (json) io.out(jsonLine({ ...report, demandsNotMet: failures, ...(page && { report: page }) }));
  if (report.status === "violated" || failures.length > 0) return ExitCode.VIOLATED;
  return report.status === "inconclusive" ? ExitCode.UNKNOWN : ExitCode.HELD;
}

/**
 * Writes the scenarios, so that the printed commands work. The default folder is named after its
 * contents, so a later audit cannot change what an earlier command runs.
 */
function written(incidents: readonly Incident[], chosen: string | undefined, io: Io) {
  const digest = textDigest(incidents.map(({ text }) => text).join("")).slice(0, 6);
  const folder = chosen ?? join("store", `audit-${digest}`);
  return incidents.map((incident) => {
    const { name, text } = incident;
    if (text === null) return { ...incident, source: null };
    const file = join(folder, `${name}.yaml`);
    try {
      mkdirSync(resolve(io.cwd, folder), { recursive: true });
      writeFileSync(resolve(io.cwd, file), text);
    } catch (error) {
      const hint = chosen === undefined ? ". Choose another folder with --write" : "";
      throw new UsageError(`${file}: cannot be written: ${(error as Error).message}${hint}`);
    }
    return { ...incident, source: { argument: file, file, text } };
  });
}

/** Describes the first seed of each incident that meets each `--fail-on` condition. */
function unmet(failOn: readonly FailOn[], audited: readonly AuditedIncident[]): string[] {
  return audited.flatMap(({ title, impact }) =>
    failOn.flatMap((condition) => {
      const trials = impact === null ? [] : [impact.worst, ...impact.trials];
      const [broken] = trials.flatMap((trial) => brokenBy(condition, trial) ?? []);
      return broken === undefined ? [] : `${title}: ${broken}`;
    }),
  );
}
