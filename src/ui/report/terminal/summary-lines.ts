/** Prints a summary on the terminal: the colored status and headline, then wrapped rows. */

import type { Summary, SummaryRow } from "../../../analysis/summary/summary.ts";
import { colorStatus, type Status, statusLabel } from "../../../trial/status.ts";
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

/** Puts an empty line between the blocks that have lines. */
export function paragraphs(blocks: readonly (readonly string[])[]): string[] {
  return blocks
    .filter((block) => block.length > 0)
    .flatMap((block, i) => (i === 0 ? block : ["", ...block]));
}

/** An empty line separates a table from the rows next to it. */
export function rowLines(rows: readonly SummaryRow[]): string[] {
  const shown = rows.filter(({ lines }) => lines.length > 0);
  return shown.flatMap(({ label, lines, role }, index) => {
    if (role === "table") {
      const isAfterText = index > 0 && shown[index - 1]?.role !== "table";
      return [
        ...(isAfterText ? [""] : []),
        ...lines.map((line) => `  ${line}`),
        ...(index < shown.length - 1 ? [""] : []),
      ];
    }
    const plain = lines.length === 1 ? field : item;
    const format = role === "story" || role === "outage" || role === "actions" ? timedItem : plain;
    return lines.map((line, i) => format(i === 0 ? label : "", line));
  });
}
