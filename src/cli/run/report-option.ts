/** Writes the HTML pages for `--report`. */
import { dirname, join, relative, resolve } from "node:path";
import { folderName } from "../../campaign/store.ts";
import type { CampaignSummary, FailureEntry } from "../../campaign/summary.ts";
import { TOOL } from "../../campaign/version.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { type CampaignTrial, campaignReport } from "../../ui/report/files/campaign-report.ts";
import { reportHtml, writeReport } from "../../ui/report/files/html-report.ts";
import type { SweepReport } from "../../ui/report/sweep-table.ts";
import { failureReport, trialReport } from "../inspect/view-command.ts";
import type { Io } from "../io.ts";

export interface ReportedTrial {
  readonly options: TrialOptions;
  readonly overrides: readonly Override[];
  readonly commands: readonly (readonly [label: string, command: string])[];
  /** The failure file; null when none was written. */
  readonly file: string | null;
  readonly result: TrialResult;
}

/** Writes a trial's report and returns the path to print. */
export function writeTrialReport(where: string | true, trial: ReportedTrial, io: Io): string {
  const { options, overrides, commands, file, result } = trial;
  const beside =
    file === null
      ? `${options.scenario.scenario.name}-${folderName(options.seed, options.variant ?? null)}.html`
      : join(dirname(file), "report.html");
  const path = where === true ? beside : where;
  writeReport(resolve(io.cwd, path), path, trialReport({ options, overrides, commands }, result));
  return path;
}

/** Maximum number of failure reports per campaign. The page has commands for the rest. */
const REPORTS_MAX = 20;

/**
 * Writes a campaign's page and returns its path. Failure reports are only written once the campaign
 * has ended, because each one reruns a trial.
 */
export function writeCampaignReport(
  where: string | true,
  campaign: {
    readonly title: string;
    readonly summary: CampaignSummary;
    readonly trials: readonly CampaignTrial[];
    /** The journal's path, or null. By default the page is written next to it. */
    readonly journal: string | null;
    readonly runs?: boolean;
  },
  io: Io,
): string {
  const { title, summary, trials, journal, runs = false } = campaign;
  const path = where === true ? (journal ?? "campaign").replace(/(\.ndjson)?$/, ".html") : where;
  const links = new Map<string, string>();
  for (const { file, error } of runs ? [] : oneOfEachFirst(summary)) {
    if (file === null || error !== null || links.size >= REPORTS_MAX) continue;
    const report = join(dirname(file), "report.html");
    const page = failureReport(file, io);
    if (page === null) continue;
    writeReport(resolve(io.cwd, report), report, page);
    const link = relative(dirname(resolve(io.cwd, path)), resolve(io.cwd, report));
    links.set(file, link.split("\\").join("/"));
  }
  const report = campaignReport({ tool: TOOL, title, summary, trials, links });
  writeReport(
    resolve(io.cwd, path),
    path,
    reportHtml({ title: `campaign · ${title}`, campaign: report }),
  );
  return path;
}

/** Orders failures so that every kind appears before any kind repeats. */
function oneOfEachFirst(summary: CampaignSummary): FailureEntry[] {
  const placed = summary
    .failureKinds()
    .flatMap(({ trials }) => trials.map((trial, place) => ({ trial, place })));
  return placed.sort((a, b) => a.place - b.place).map(({ trial }) => trial);
}

/** Writes the page that compares settings and returns its path. */
export function writeSweepReport(
  where: string | true,
  report: Omit<SweepReport, "tool">,
  io: Io,
): string {
  const path = where === true ? "settings.html" : where;
  const content: SweepReport = { tool: TOOL, ...report };
  writeReport(
    resolve(io.cwd, path),
    path,
    reportHtml({ title: "settings side by side", sweep: content }),
  );
  return path;
}
