/** Lays out a table as a row of a summary, so that screens, pages and error messages have the same one. */
import type { SummaryRow, Table } from "./row.ts";

export type { Table };

const GAP = "  ";

/** A color starts with the terminal's private-use placeholder for an escape, and takes no room. */
const COLOR = /\p{Co}\[\d+m/gu;

export function widthOf(text: string): number {
  return text.replace(COLOR, "").length;
}

/** Returns the headings and then the cells, as aligned lines that must not be wrapped. */
export function tableLines({ columns, cells }: Table): string[] {
  const lines = [columns.map(([heading]) => heading), ...cells].flatMap(linesOfCells);
  const widths = columns.map((_, i) => Math.max(...lines.map((line) => widthOf(line[i] ?? ""))));
  return lines.map((line) =>
    columns
      .map(([, side], i) => {
        const text = line[i] ?? "";
        const padding = " ".repeat((widths[i] as number) - widthOf(text));
        return side === "left" ? text + padding : padding + text;
      })
      .join(GAP)
      .trimEnd(),
  );
}

function linesOfCells(cells: readonly string[]): string[][] {
  const split = cells.map((cell) => cell.split("\n"));
  const height = Math.max(...split.map(({ length }) => length));
  return Array.from({ length: height }, (_, i) => split.map((lines) => lines[i] ?? ""));
}

/** A table without cells gives a row without lines, which no summary shows. */
export function tableRow(table: Table): SummaryRow {
  return {
    label: "",
    role: "table",
    lines: table.cells.length === 0 ? [] : tableLines(table),
    table,
  };
}
