/** The default screen of an audit: the whole recommendation, and what else fits into 60 lines. */

import type { SummaryRow } from "../../../src/analysis/summary/summary.ts";
import { field, items } from "../../../src/ui/report/terminal/fields.ts";
import { rowLines } from "../../../src/ui/report/terminal/summary-lines.ts";
import { type Paint, screenWidth, wrap } from "../../../src/ui/report/terminal/text.ts";
import { grouped } from "../../../src/util/numbers.ts";
import {
  auditHeadline,
  commandRow,
  reproductions,
  settingTexts,
  tableLines,
} from "./audit-lines.ts";
import type { AuditReport } from "./audit-report.ts";
import type { AuditReading, SystemReport } from "./audit-system.ts";
import { toldIncidents } from "./audit-worst.ts";

export const SCREEN_LINES = 60;
const EXPOSURE_LINES = 10;

/** Formatted entries, of which the first ones are shown. */
interface Section {
  readonly label: string;
  readonly entries: readonly string[];
  /** It gets one entry in this round, and another in each later one. */
  readonly round: number;
}

/** The rows that are not listed here get the room that is left. */
const ROUNDS: { readonly [label: string]: number } = {
  "Bug's loss": -6,
  "To test it": -6,
  Untested: -5,
  Found: -5,
  Unknown: -4,
  "Settle with": -4,
  "If unsafe": -3,
  Note: -1,
  Cluster: 0,
  Confirmed: 0,
  Assumed: 2,
  Worst: 2,
  Reproduce: 1,
};
const LAST_ROUND = 5;

export function heightOf(entries: readonly string[]): number {
  return entries.reduce((sum, entry) => sum + entry.split("\n").length, 0);
}

/** What a dry run says instead of the exposed topics. An audit leaves that to its trials. */
export function unexposedLines({ exposed }: SystemReport): string[] {
  const text =
    "Each topic that was read has the replicas to spare a broker. Only the incidents show whether it can lose records.";
  return exposed.length > 0 ? [] : [wrap(text, screenWidth(), 0), ""];
}

/** Opens an audit, before any trial has run. */
export function exposureLines(
  { exposed }: SystemReport,
  isVerbose: boolean,
  colors: Paint,
): string[] {
  if (exposed.length === 0) return [];
  const lines = exposed
    .slice(0, isVerbose ? undefined : EXPOSURE_LINES)
    .map(({ text }) => `  ${text}`);
  const more = exposed.length - lines.length;
  return [
    colors.bold("exposed"),
    ...lines,
    ...(more > 0 ? [`  and ${grouped(more)} more, which --verbose lists`] : []),
    "",
  ];
}

/** `room` is the number of lines that are left. */
export function briefReading(reading: AuditReading, room: number): string[] {
  const settings = settingTexts(reading.settings.slice(0, room));
  return fitted(
    [...systemSections(reading), section({ label: "Settings", lines: settings })],
    room,
    (cut) => cut && `--verbose shows the rest of: ${cut}`,
  );
}

export function briefAudit(report: AuditReport, colors: Paint, room: number): string[] {
  const { summary, changes, commands, gains, contributions, needs, price, remaining } =
    report.advice;
  const advice = [
    ...items(
      "Change",
      changes.map(({ text }) => text),
    ),
    ...commandRow({ label: "Run", lines: commands }),
    ...items("Needs", needs),
    ...items("Gain", gains),
    ...items("Price", price),
    ...items("Each change", contributions),
    ...items("Remains", remaining),
  ];
  const fixed = (...entries: string[]): Section => ({
    label: "",
    entries: [entries.join("\n")],
    round: -SCREEN_LINES,
  });
  const told = toldIncidents(report.incidents);
  return fitted(
    [
      fixed(auditHeadline(report, colors)),
      ...systemSections(report),
      fixed("", ...tableLines(report, colors, true)),
      section({
        label: "Worst",
        lines: told.map(({ text }) => text),
      }),
      section(
        {
          label: "Reproduce",
          lines: told.flatMap(({ incident: { result } }) => (result ? reproductions(result) : [])),
        },
        commandRow,
      ),
      fixed("", colors.bold("recommendation"), `  ${wrap(summary, screenWidth(), 2)}`, ...advice),
    ],
    room + heightOf(advice),
    (cut) =>
      `--verbose and --report try shorter timeouts, and show each incident in full${cut && ` and the rest of: ${cut}`}`,
  );
}

function systemSections({ warnings, rows, settle }: SystemReport): Section[] {
  return [
    section({ label: "Note", lines: warnings }),
    ...rows.map((row) => section(row, (own) => rowLines([own]))),
    section({ label: "Settle with", lines: settle }, commandRow),
  ];
}

function listRow({ label, lines }: SummaryRow): string[] {
  return items(label, lines);
}

function section(
  { label, lines }: SummaryRow,
  format: (row: SummaryRow) => string[] = listRow,
): Section {
  return {
    label,
    entries: format({ label, lines: lines.slice(0, SCREEN_LINES) }),
    round: ROUNDS[label] ?? LAST_ROUND,
  };
}

/** Shows the most urgent entries that fit. `more` words the last row, given the rows that were cut. */
function fitted(
  sections: readonly Section[],
  room: number,
  more: (cut: string) => string,
): string[] {
  const counts = sections.map(() => 0);
  const render = (): string[] => {
    const cut = sections
      .filter(({ entries }, i) => entries.length !== counts[i])
      .map(({ label }) => label);
    const hint = more(cut.join(", "));
    return [
      ...sections.flatMap(({ entries }, i) => entries.slice(0, counts[i])),
      ...(hint === "" ? [] : [field("More", hint)]),
    ];
  };
  for (let round = -SCREEN_LINES; round < SCREEN_LINES; round++) {
    for (const [i, { entries, round: first }] of sections.entries()) {
      const count = counts[i] ?? 0;
      if (round !== first + count || count === entries.length) continue;
      counts[i] = count + 1;
      if (round > -SCREEN_LINES && heightOf(render()) > room) counts[i] = count;
    }
  }
  return render();
}
