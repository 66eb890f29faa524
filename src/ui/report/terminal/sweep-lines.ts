/** Formats a comparison of settings (`--with`): the conclusion, then one column per combination. */

import { shapeOf } from "../../../analysis/summary/alike.ts";
import { withDecision } from "../../../analysis/summary/decided-summary.ts";
import { warningRow } from "../../../analysis/summary/row.ts";
import type { Summary, SummaryRow } from "../../../analysis/summary/summary.ts";
import { type Table, tableLines, tableRow, widthOf } from "../../../analysis/summary/table.ts";
import type { Decision } from "../../../trial/gate/decide.ts";
import { distinctBy } from "../../../util/group-by.ts";
import type { SweepRow, SweepTable } from "../sweep-table.ts";
import { type DistinctFailure, failureRows } from "./campaign-findings.ts";
import { type Commands, commandLines, labeledOnce, replayCommand } from "./commands.ts";
import { headlineLine, paragraphs, rowLines } from "./summary-lines.ts";
import { type Paint, plural, screenWidth } from "./text.ts";

export interface SweepScreen {
  readonly outcome: Pick<Summary, "status" | "headline">;
  readonly tables: readonly SweepTable[];
  readonly decision: Decision;
  /** The violated and inconclusive trials under any setting. */
  readonly failed: readonly DistinctFailure[];
  readonly warnings: readonly string[];
  readonly remarks: readonly SummaryRow[];
  /** The lines that describe the campaign. */
  readonly setup: readonly string[];
  readonly verbose: boolean;
}

export function sweepLines(screen: SweepScreen, colors: Paint): string[] {
  const { outcome, tables, decision, failed, warnings, verbose } = screen;
  // The only table's headline stands for the campaign, unless a trial outside the table was worse.
  const lead = tables.find(
    ({ status, seeds }) => tables.length === 1 && seeds > 0 && status === outcome.status,
  );
  const opening = withDecision({ ...(lead ?? outcome), rows: [] }, decision);
  const rows = [
    ...opening.rows,
    ...failureRows(failed, verbose),
    warningRow(verbose ? warnings : distinctBy(warnings, (warning) => shapeOf(warning))),
    ...tables.flatMap((table) => scenarioRows(table, table === lead, verbose, colors)),
    ...screen.remarks,
  ];
  const commands: Commands = [
    ...failed.flatMap(({ trials: [{ file }] }) =>
      file === null ? [] : [["Replay", replayCommand(file)] as const],
    ),
    ...tables
      .flatMap(({ columns }) => columns.flatMap(({ command }) => command ?? []))
      .map((command) => ["A loss", command] as const),
  ];
  return paragraphs([
    [headlineLine(opening, colors)],
    rowLines(rows),
    screen.setup,
    commandLines(labeledOnce(commands, verbose)),
  ]);
}

/** Without `verbose`, a figure that is the same under all settings leaves the table. */
function scenarioRows(
  table: SweepTable,
  isInHeadline: boolean,
  verbose: boolean,
  colors: Paint,
): SummaryRow[] {
  const { scenario, seeds, headline, effects, rows } = table;
  if (seeds === 0) return [warningRow([`${scenario}: no seed ran under all settings`])];
  const compared = rows.filter(
    ({ cells }, i) => verbose || i === 0 || new Set(cells.map(({ words }) => words)).size > 1,
  );
  const same = rows
    .filter((row) => !compared.includes(row))
    .flatMap(({ name, cells: [cell] }) => (cell?.amount ? `${name}: ${cell.words}` : []));
  return [
    {
      label: "Scenario",
      lines: [`${scenario}: the same ${plural(seeds, "seed")} with each setting`],
    },
    { label: "Result", lines: isInHeadline ? [] : [headline] },
    { label: "Effect", lines: effects },
    { label: "Unchanged", lines: same.length === 0 ? [] : [same.join("; ")] },
    ...blocksOf({ ...table, rows: compared }, colors).map(tableRow),
  ];
}

/** Splits the columns into tables that fit the screen. */
function blocksOf({ keys, columns, rows }: SweepTable, colors: Paint): Table[] {
  const tableOf = (block: readonly number[]): Table => ({
    columns: [
      [keys.join("\n"), "left"],
      ...block.map((i) => [columns[i]?.values.join("\n") ?? "", "right"] as const),
    ],
    cells: rows.map((row) => [
      row.name,
      ...block.map((i) => colorOf(row, i, colors)(row.cells[i]?.words ?? "")),
    ]),
  });
  const fits = (block: readonly number[]): boolean =>
    tableLines(tableOf(block)).every((line) => widthOf(line) + 2 <= screenWidth());
  const blocks: number[][] = [];
  for (const i of columns.keys()) {
    const last = blocks.at(-1);
    if (last !== undefined && fits([...last, i])) last.push(i);
    else blocks.push([i]);
  }
  return blocks.map(tableOf);
}

type Color = (text: string) => string;

/** Colors the best and worst values of a row. */
function colorOf({ cells }: SweepRow, i: number, { green, red }: Paint): Color {
  const amounts = cells.map(({ amount }) => amount);
  const [least, most] = [Math.min(...amounts), Math.max(...amounts)];
  const amount = amounts[i];
  if (least === most) return String;
  if (amount === least) return green;
  return amount === most ? red : String;
}
