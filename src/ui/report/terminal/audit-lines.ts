/** Formats an audit: the headline, one table row per incident, and then causes, remedies and commands. */
import type { AuditReading, AuditReport, IncidentReport } from "../audit-report.ts";
import { commandLines } from "./commands.ts";
import { items } from "./fields.ts";
import { colored, headlineLine, rowLines } from "./summary-lines.ts";
import { type Paint, screenWidth } from "./text.ts";

const GAP = "  ";

export function auditLines(report: AuditReport, colors: Paint): string[] {
  return [
    headlineLine(report, colors),
    "",
    ...items("Warning", report.warnings),
    ...rowLines(report.rows),
    "",
    ...tableLines(report, colors),
    ...report.incidents.flatMap((incident) => incidentLines(incident, colors)),
  ];
}

export function readingLines({ warnings, rows, settings }: AuditReading): string[] {
  const listed = settings.map(({ key, value, origin }) => `${key}=${value} (${origin})`);
  return [...items("Warning", warnings), ...rowLines(rows), ...items("Settings", listed)];
}

function tableLines({ columns, incidents, seeds }: AuditReport, colors: Paint): string[] {
  const corner = seeds.includes("..") ? `worst of seeds ${seeds}` : `only seed ${seeds}`;
  const first = Math.max(corner.length, ...incidents.map(({ title }) => title.length));
  const widths = columns.map(({ label }, i) =>
    Math.max(label.length, ...incidents.map(({ result }) => result?.cells[i]?.length ?? 0)),
  );
  // Columns that do not fit the screen continue in a second table.
  const blocks: number[][] = [];
  let left = 0;
  widths.forEach((width, i) => {
    if (width + GAP.length > left) {
      blocks.push([]);
      left = screenWidth() - GAP.length - first;
    }
    blocks.at(-1)?.push(i);
    left -= width + GAP.length;
  });
  return blocks.flatMap((block, index) => {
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
}

function incidentLines(incident: IncidentReport, colors: Paint): string[] {
  const { title, description, result, causes, remedies } = incident;
  const heading = ["", colors.bold(title)];
  if (result === null) return [...heading, ...items("Not run", [description])];
  return [
    ...heading,
    ...items("Cause", causes),
    ...items(
      "Better with",
      remedies.map(({ settings, effect }) => `${settings}: ${effect}`),
    ),
    ...commandLines([["Reproduce", result.command]]),
  ];
}
