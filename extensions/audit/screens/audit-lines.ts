/** Formats an audit in full: the headline, one table row per incident, the recommendation, and the causes. */

import type { SummaryRow } from "../../../src/analysis/summary/summary.ts";
import { commandLines } from "../../../src/ui/report/terminal/commands.ts";
import { INDENT, items } from "../../../src/ui/report/terminal/fields.ts";
import { colored, headlineLine, rowLines } from "../../../src/ui/report/terminal/summary-lines.ts";
import { type Paint, screenWidth, wrap } from "../../../src/ui/report/terminal/text.ts";
import type { Advice } from "./audit-advice.ts";
import type { AuditReport, IncidentReport } from "./audit-report.ts";
import type { Result } from "./audit-result.ts";
import type { AuditReading } from "./audit-system.ts";

const GAP = "  ";
const FIRST_COLUMNS = ["lost", "noWrites", "noReads"];

/** If a condition has failed, its own line comes first, and this one says what the incidents showed. */
export function auditHeadline(
  { status, incidentStatus, headline }: AuditReport,
  colors: Paint,
): string {
  return headlineLine({ status: status === "failed" ? incidentStatus : status, headline }, colors);
}

export function auditLines(report: AuditReport, colors: Paint): string[] {
  return [
    auditHeadline(report, colors),
    "",
    ...items("Note", report.warnings),
    ...rowLines(report.rows),
    ...commandRow({ label: "Settle with", lines: report.settle }),
    "",
    ...tableLines(report, colors),
    ...adviceLines(report.advice, colors),
    ...report.incidents.flatMap((incident) => incidentLines(incident, colors)),
  ];
}

export function readingLines({ warnings, rows, settings, settle, parts }: AuditReading): string[] {
  return [
    ...items("Note", warnings),
    ...rowLines(rows),
    ...commandRow({ label: "Settle with", lines: settle }),
    ...items("Resources", partTexts(parts)),
    ...items("Settings", settingTexts(settings)),
  ];
}

/** More than two irrelevant resources are only counted. */
function partTexts(parts: AuditReading["parts"]): string[] {
  const relevant = parts.filter(({ status }) => status !== "irrelevant");
  const others = parts.length - relevant.length;
  const texts = (others > 2 ? relevant : parts).map(
    ({ name, status, file, line }) => `${name}: ${status} (${file}:${line})`,
  );
  return others > 2 ? [...texts, `${others} irrelevant resources, which --json lists`] : texts;
}

export function settingTexts(settings: AuditReading["settings"]): string[] {
  return settings.map(({ key, value, origin }) => `${key}=${value} (${origin})`);
}

/** Commands are not wrapped, so that they can be pasted. */
export function commandRow({ label, lines }: SummaryRow): string[] {
  return commandLines(lines.map((line, i) => [i === 0 ? label : "", line] as const));
}

/** The worst trial comes first. The line above each other command names the figures that it repeats. */
export function reproductions({ command, otherCommands }: Result): string[] {
  const newLine = `\n${" ".repeat(INDENT)}`;
  return [
    command,
    ...otherCommands.map((other) => `for ${other.label}:${newLine}${other.command}`),
  ];
}

/** A brief table has the losses, the outages and the other columns that fit beside them. */
export function tableLines(
  { columns, incidents, seeds }: AuditReport,
  colors: Paint,
  isBrief = false,
): string[] {
  const corner = seeds.includes("..") ? `worst of seeds ${seeds}` : `only seed ${seeds}`;
  const first = Math.max(corner.length, ...incidents.map(({ title }) => title.length));
  const widths = columns.map(({ label }, i) =>
    Math.max(label.length, ...incidents.map(({ result }) => result?.cells[i]?.length ?? 0)),
  );
  // Columns that do not fit the screen continue in a second table.
  const blocks: number[][] = [];
  let left = 0;
  const rank = (i: number): number =>
    Number(isBrief && !FIRST_COLUMNS.includes(columns[i]?.measure ?? ""));
  for (const [i, width] of [...widths.entries()].sort(([a], [b]) => rank(a) - rank(b))) {
    if (width + GAP.length > left) {
      blocks.push([]);
      left = screenWidth() - GAP.length - first;
    }
    blocks.at(-1)?.push(i);
    left -= width + GAP.length;
  }
  const omitted = (isBrief ? blocks.splice(1).flat() : []).map((i) => columns[i]?.label);
  const tables = blocks.flatMap((block, index) => {
    block.sort((a, b) => a - b);
    const row = (title: string, cell: (i: number) => string) =>
      GAP + [title.padEnd(first), ...block.map((i) => cell(i).padStart(widths[i] ?? 0))].join(GAP);
    return [
      ...(index === 0 ? [] : [""]),
      colors.bold(row(corner, (i) => columns[i]?.label ?? "")),
      ...incidents.map(({ title, result }) => {
        const line = row(title, (i) => result?.cells[i] ?? "-");
        return result === null || result.status === "passed"
          ? line
          : colored(result.status, line, colors);
      }),
    ];
  });
  const note =
    GAP + wrap(`--verbose also counts: ${omitted.join(", ")}`, screenWidth(), GAP.length);
  return omitted.length > 0 ? [...tables, note] : tables;
}

function incidentLines(incident: IncidentReport, colors: Paint): string[] {
  const { title, description, result, targets, causes } = incident;
  const heading = ["", colors.bold(title)];
  if (result === null) return [...heading, ...items("Not run", [description])];
  const outcomes = targets.map(({ target, effect }) => `${target}: ${effect}`);
  return [
    ...heading,
    ...items("Worst", outcomes.slice(0, 1)),
    ...items("Others", outcomes.slice(1)),
    ...items("Cause", causes),
    ...commandRow({ label: "Reproduce", lines: reproductions(result) }),
  ];
}

function adviceLines(advice: Advice, colors: Paint): string[] {
  const { summary, changes, needs, price, remaining, tradeOffs } = advice;
  return [
    "",
    colors.bold("recommendation"),
    GAP + wrap(summary, screenWidth(), GAP.length),
    ...items(
      "Change",
      changes.map(({ text }) => text),
    ),
    ...commandRow({ label: "Run", lines: advice.commands }),
    ...comparisonLines(advice, colors),
    ...items("Each change", advice.contributions),
    ...items("Needs", needs),
    ...items("Price", price),
    ...items("Remains", remaining),
    ...tradeOffs.flatMap(({ settings, gains, price: own }) => [
      "",
      ...items("Optional", [settings]),
      ...items("Gain", gains),
      ...items("Price", own),
    ]),
  ];
}

function comparisonLines({ comparison }: Advice, colors: Paint): string[] {
  if (comparison.length === 0) return [];
  const rows = [
    ["", "", "before", "after", ""],
    ...comparison.map(({ title, label, before, after, isWorse }, i) => {
      return [
        title === comparison[i - 1]?.title ? "" : title,
        label,
        before,
        after,
        isWorse ? "worse" : "",
      ];
    }),
  ];
  const aligned = (cell: string, column: number): string => {
    const width = Math.max(...rows.map((row) => row[column]?.length ?? 0));
    return column < 2 ? cell.padEnd(width) : cell.padStart(width);
  };
  const [header = "", ...lines] = rows.map((row) => (GAP + row.map(aligned).join(GAP)).trimEnd());
  return ["", colors.bold(header), ...lines, ""];
}
