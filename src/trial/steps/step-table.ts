/** Defines the table of a counterexample's steps, which the terminal and the HTML report both show. */
import type { Picture } from "./pictures.ts";

interface DescribedStep {
  readonly description: string;
  readonly isFault: boolean;
}

export interface PicturedStep<State> extends DescribedStep {
  readonly after: State;
}

export interface PicturedSteps<State> {
  readonly steps: readonly PicturedStep<State>[];
}

export interface StepRow extends DescribedStep {
  /** The state after the step, with one cell for each column. */
  readonly cells: readonly string[];
}

export interface StepTable<Row = StepRow> {
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** Sentences that explain the cells. */
  readonly legends: readonly string[];
}

/** The steps, each with the leader, the ISR and every replica's log after it. */
export function tabulateSteps({ steps }: PicturedSteps<Picture>): StepTable {
  const brokers = steps.at(-1)?.after.replicas.map(({ broker }) => `b${broker}`) ?? [];
  return {
    columns: ["leader", "ISR", ...brokers],
    rows: steps.map(({ description, isFault, after }) => ({
      description,
      isFault,
      cells: [...cellsOf(after), ...brokers.slice(after.replicas.length).map(() => "")],
    })),
    legends: [],
  };
}

/** A partition's table as lines of text. */
export function stepTable(counterexample: PicturedSteps<Picture>): string[] {
  return formatStepTable(tabulateSteps(counterexample));
}

export function formatStepTable({ columns, rows, legends }: StepTable): string[] {
  const lines = alignedRows([
    ["", ...columns],
    ...rows.map(({ isFault, description, cells }) => [
      `${isFault ? "!" : " "} ${description}`,
      ...cells,
    ]),
  ]);
  return legends.length === 0 ? lines : [...lines, "", ...legends.map((legend) => `  ${legend}`)];
}

/** Pads the cells of each column to one width. */
export function alignedRows(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] as string[]).map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  );
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] as number))
      .join(" ")
      .trimEnd(),
  );
}

function cellsOf({ leader, isr, replicas }: Picture): string[] {
  return [
    leader < 0 ? "none" : `b${leader}`,
    isr.toSorted((a, b) => a - b).join(",") || "none",
    ...replicas.map(({ isUp, log }) => (isUp ? `[${log.join("")}]` : "down")),
  ];
}
