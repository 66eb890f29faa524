/** Prints a summary on the terminal: the colored status and headline, then wrapped rows. */
import { colorStatus, type Status, statusLabel } from "../../../trial/status.ts";
import type { Summary, SummaryRow } from "../../../trial/summary/summary.ts";
import { field, item, timedItem } from "./fields.ts";
import { type Paint, screenWidth, wrap } from "./text.ts";

/** Only a pass is green. */
const COLORS = {
  violated: "red",
  inconclusive: "yellow",
  "known-bug": "magenta",
  expected: "yellow",
  passed: "green",
} as const;

export function colored(status: Status, text: string, colors: Paint): string {
  return colors[COLORS[status]](text);
}

export function headlineLine(summary: Omit<Summary, "rows">, colors: Paint): string {
  const { headline } = summary;
  const status = colorStatus(summary);
  const label = statusLabel(summary);
  const indent = label.length + 2;
  return `${colors.bold(colored(status, label, colors))}  ${wrap(headline, screenWidth(), indent)}`;
}

export function rowLines(rows: readonly SummaryRow[]): string[] {
  return rows.flatMap(({ label, lines, role }) => {
    const plain = lines.length === 1 ? field : item;
    const format = role === "story" || role === "outage" || role === "actions" ? timedItem : plain;
    return lines.map((line, i) => format(i === 0 ? label : "", line));
  });
}
