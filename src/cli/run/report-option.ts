/** Writes the HTML pages for `--report`. */

import { dirname, resolve } from "node:path";
import { joinPath } from "../../campaign/files/paths.ts";
import { folderName } from "../../campaign/files/store.ts";
import { shellWord } from "../../campaign/shell-word.ts";
import { TOOL } from "../../campaign/version.ts";
import type { Override } from "../../scenario/overrides.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { variantName } from "../../trial/variant/names.ts";
import { campaignReport } from "../../ui/report/files/campaign-report.ts";
import { reportHtml, writeReport } from "../../ui/report/files/html-report.ts";
import type { SweepReport } from "../../ui/report/sweep-table.ts";
import type { Commands } from "../../ui/report/terminal/commands.ts";
import { overrideArguments } from "../../ui/report/terminal/commands.ts";
import { type LinkedCampaign, writeLinkedReports } from "../inspect/linked-reports.ts";
import { trialReport } from "../inspect/view-command.ts";
import type { Io } from "../io.ts";
import { realOverrides } from "../request/real-option.ts";

export interface ReportedTrial {
  readonly options: TrialOptions;
  readonly overrides: readonly Override[];
  readonly commands: Commands;
  /** The failure file; null when none was written. */
  readonly file: string | null;
  readonly result: TrialResult;
  readonly failOn?: readonly string[] | undefined;
}

/** Writes a trial's report and returns the path to print. */
export function writeTrialReport(where: string | true, trial: ReportedTrial, io: Io): string {
  const { options, overrides, commands, file, result, failOn } = trial;
  const beside =
    file === null
      ? `${options.scenario.scenario.name}-${folderName(options.seed, variantName(options.variant))}.html`
      : joinPath(dirname(file), "report.html");
  const path = where === true ? beside : where;
  writeReport(
    resolve(io.cwd, path),
    path,
    trialReport({ options, overrides, commands, failOn }, result),
  );
  return path;
}

/**
 * Writes a campaign's page and returns its path. Its trials' reports are only written once the campaign
 * has ended, because each one reruns a trial.
 */
export function writeCampaignReport(
  where: string | true,
  campaign: LinkedCampaign & {
    readonly title: string;
    /** The journal's path, or null. By default the page is written next to it. */
    readonly journal: string | null;
    readonly runs?: boolean;
  },
  io: Io,
): string {
  const { title, summary, trials, journal, scenarios, variant, kafka, runs = false } = campaign;
  const path = where === true ? (journal ?? "campaign").replace(/(\.ndjson)?$/, ".html") : where;
  const links = runs ? new Map() : writeLinkedReports(campaign, path, io);
  const runArguments = Object.fromEntries(
    scenarios.map(({ name, source, overrides = [] }) => {
      const flags = overrideArguments([...overrides, ...realOverrides(kafka)]);
      if (variant !== null) flags.push("--variant", shellWord(variant));
      return [name, [shellWord(source.argument), ...flags].join(" ")];
    }),
  );
  const report = campaignReport({ tool: TOOL, title, summary, trials, links, runArguments });
  writeReport(
    resolve(io.cwd, path),
    path,
    reportHtml({ title: `campaign · ${title}`, campaign: report }),
  );
  return path;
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
