/** The result screen of one trial. It aims for 25 lines, and `--verbose` appends the details. */

import { inBriefForm } from "../../../analysis/summary/row.ts";
import { type Summary, storyRow, summarize } from "../../../analysis/summary/summary.ts";
import { isUnder } from "../../../checks/waivers/table.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { type Commands, commandLines, screenCommands } from "./commands.ts";
import { type Details, detailLines } from "./detail-lines.ts";
import { field, items } from "./fields.ts";
import { type Layout, layouts, SCREEN_LINES } from "./screen-layouts.ts";
import { settingLines } from "./setting-lines.ts";
import { clusterLines, type Setup, scenarioLine } from "./setup-lines.ts";
import { headlineLine, rowLines } from "./summary-lines.ts";
import type { Paint } from "./text.ts";

export interface RunScreen {
  readonly result: TrialResult;
  readonly resolved: Setup["resolved"];
  /** Null unless `--verbose` was given. */
  readonly details: Details | null;
  /** Replaces the result's own summary. */
  readonly summary?: Summary | undefined;
  readonly commands?: Commands;
  /** What the command itself adds above the result, and below its rows. */
  readonly above?: readonly string[];
  readonly below?: readonly string[];
}

export function runLines(screen: RunScreen, colors: Paint): string[] {
  const verbose = screen.details !== null;
  const summary = screen.summary ?? summarize(screen.result, verbose);
  let lines: string[] = [];
  for (const layout of verbose ? [{ events: Infinity, isBrief: false }] : layouts()) {
    lines = linesIn(layout, screen, summary, colors);
    if (heightOf(lines) <= SCREEN_LINES) break;
  }
  return lines;
}

/** A command counts as one line, however long it is, so that flags and paths cost the result no row. */
function heightOf(lines: readonly string[]): number {
  return lines.join("\n").split("\n").length;
}

function linesIn(layout: Layout, screen: RunScreen, summary: Summary, colors: Paint): string[] {
  const { result, resolved, details, commands = [], above = [], below = [] } = screen;
  const verbose = details !== null;
  const { seed, variant, real = null, fingerprint } = result;
  const rows = summary.rows
    .map((row) => (row.role === "story" ? storyRow(result, layout.events, row.narrative) : row))
    .map((row) => (layout.isBrief ? inBriefForm(row) : row));
  const shown = verbose ? commands : screenCommands(commands, !layout.isBrief);
  const setup = { resolved, seed, variant, real, zookeeper: result.zookeeper };
  // That command has the scenario, the seed, the variant and the fingerprint.
  const isNamed = !verbose && shown.some(([, command]) => command.endsWith(fingerprint));
  return [
    ...above,
    headlineLine(summary, colors),
    "",
    ...rowLines(rows),
    ...(verbose ? settingLines(resolved.notes ?? []) : []),
    ...(verbose ? items("Note", result.notes ?? []) : []),
    ...unmetExpectationLines(result),
    ...(isNamed && variant === null ? [] : [scenarioLine(setup, verbose)]),
    ...clusterLines({ ...setup, services: result.services ?? [] }, verbose, layout.isBrief),
    ...(verbose || shown.length === 0 ? [field("Fingerprint", fingerprint)] : []),
    ...(details === null ? [] : detailLines(result, details, colors)),
    ...below,
    ...(shown.length === 0 ? [] : ["", ...commandLines(shown)]),
  ];
}

function unmetExpectationLines({ scenario, outside }: TrialResult): string[] {
  const missing = scenario.expect.outside.filter(
    (code) => !outside.some((one) => isUnder(one, code)),
  );
  if (missing.length === 0) return [];
  return [
    field("Note", `the scenario expects ${missing.join(", ")}, which this seed did not show`),
  ];
}
