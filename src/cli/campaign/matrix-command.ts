/** `trial claims --matrix` and `--planes`: which settings keep acknowledged records under which failure. */
import { tableLines } from "../../analysis/summary/table.ts";
import { TOOL } from "../../campaign/version.ts";
import { type Paint, paint, screenWidth, wrap } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import { exploreCommand, questionOf } from "../../validate/claims/cell-question.ts";
import { exploreCells } from "../../validate/claims/explore-cells.ts";
import {
  cellCommand,
  cellName,
  cellsOf,
  FAILURES,
  type LossCell,
  MATRIX_ROWS,
  matrixCells,
  measureLosses,
} from "../../validate/claims/matrix.ts";
import {
  cellLabel,
  clausesOf,
  electionLabel,
  lossClause,
  passesOf,
} from "../../validate/claims/matrix-labels.ts";
import {
  type Measured,
  type MeasuredCell,
  type MeasuredCells,
  readMeasured,
  writeMeasured,
} from "../../validate/claims/measured.ts";
import { PLANE_ROWS, PLANES, planeCellsOf } from "../../validate/claims/planes.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { printerOf } from "../output.ts";
import { conducted } from "../validate/claims-search.ts";

interface MatrixOptions {
  readonly write?: boolean;
  readonly json?: boolean;
}

/** Prints the shipped measurements, or measures again if `seeds` is given. */
export async function showMatrix(
  seeds: number | null,
  workers: number,
  options: MatrixOptions & { readonly kafka: string },
  io: Io,
): Promise<ExitCode> {
  const say = printerOf(io, options.json === true);
  const stored = readMeasured();
  const { kafka } = options;
  let matrix = stored.matrices[kafka];
  if (seeds !== null) {
    const { value, interrupted } = await measure(matrixCells(kafka), seeds, workers, io);
    if (interrupted) return ExitCode.INTERRUPTED;
    matrix = { build: TOOL.build, seeds, cells: value };
    const matrices = { ...stored.matrices, [kafka]: matrix };
    if (options.write === true) io.outputs.attempt(() => writeMeasured({ ...stored, matrices }));
  }
  checkMeasured(matrix, `--matrix --kafka ${kafka}`);
  say(matrixLines(matrix, kafka, paint(io.color && options.json !== true)));
  if (options.json === true) {
    const cells = MATRIX_ROWS.flatMap(cellsOf).map((cell) => ({
      ...cell,
      ...cellJson(matrix.cells[cellName(cell)], { ...cell, set: { kafka } }),
    }));
    io.out(
      `${JSON.stringify({ build: matrix.build, kafka, seeds: matrix.seeds, matrix: cells })}\n`,
    );
  }
  return exitCodeOf(matrix);
}

function matrixLines(matrix: MeasuredCells, kafka: string, colors: Paint): string[] {
  const failures = FAILURES.map(({ words }) => words.replace(/ (?=\w+$)/, "\n"));
  const rows = MATRIX_ROWS.map((row) => {
    const cells = cellsOf(row).map((cell) => painted(matrix.cells[cellName(cell)], colors));
    const { acks, replicationFactor, minInsyncReplicas } = row;
    return [acks, replicationFactor, minInsyncReplicas, electionLabel(row), ...cells];
  });
  const title = `DURABILITY  does Kafka ${kafka} lose an acknowledged record?   build ${matrix.build}`;
  return linesAround(title, matrix, ["acks", "RF", "min\nISR", "unclean", ...failures], rows);
}

// --- by control plane -----------------------------------------------------------------------------------

/** Compares a few settings under ZooKeeper and KRaft. */
export async function showPlanes(
  seeds: number | null,
  workers: number,
  options: MatrixOptions,
  io: Io,
): Promise<ExitCode> {
  const say = printerOf(io, options.json === true);
  const stored = readMeasured();
  let { planes } = stored;
  const cells = PLANE_ROWS.flatMap(planeCellsOf);
  if (seeds !== null) {
    const { value, interrupted } = await measure(cells, seeds, workers, io);
    if (interrupted) return ExitCode.INTERRUPTED;
    planes = { build: TOOL.build, seeds, cells: value };
    if (options.write === true) io.outputs.attempt(() => writeMeasured({ ...stored, planes }));
  }
  checkMeasured(planes, "--planes");
  say(planesLines(planes, paint(io.color && options.json !== true)));
  if (options.json === true) {
    const found = cells.map((cell) => {
      const { name, set: _, ...settings } = cell;
      return { ...settings, ...cellJson(planes.cells[name], cell) };
    });
    const { build, seeds: each } = planes;
    io.out(`${JSON.stringify({ build, seeds: each, planes: found })}\n`);
  }
  return exitCodeOf(planes);
}

function planesLines(planes: Measured["planes"], colors: Paint): string[] {
  const heads = PLANES.map(({ short }) => short);
  const rows = PLANE_ROWS.map((row) => {
    const cells = planeCellsOf(row).map(({ name }) => painted(planes.cells[name], colors));
    return [row.acks, row.minInsyncReplicas, electionLabel(row), row.words, ...cells];
  });
  const title = `DURABILITY BY CONTROL PLANE  with three replicas   build ${planes.build}`;
  return linesAround(title, planes, ["acks", "min\nISR", "unclean", "failure", ...heads], rows);
}

// --- both -------------------------------------------------------------------------------------------------

function measure(
  cells: readonly LossCell[],
  seeds: number,
  workers: number,
  io: Io,
): Promise<{ readonly value: MeasuredCells["cells"]; readonly interrupted: boolean }> {
  return conducted(workers, null, io, async (search) => {
    const sampled = await measureLosses(cells, { seeds, ...search });
    if (search.stopped?.() === true) return sampled;
    io.err("Searching the cells without a loss exhaustively\n");
    return exploreCells(cells, sampled, search.stopped);
  });
}

function checkMeasured(measured: MeasuredCells | undefined, option: string): asserts measured {
  if (Object.keys(measured?.cells ?? {}).length > 0) return;
  throw new UsageError(
    `${option}: there are no stored measurements; add --seeds, as in --seeds 20`,
  );
}

function painted(cell: MeasuredCell | undefined, colors: Paint): string {
  const text = cellLabel(cell);
  if (lossClause(cell) !== null) return colors.yellow(text);
  return cell?.explored === undefined ? text : colors.green(text);
}

function linesAround(
  title: string,
  measured: MeasuredCells,
  headings: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string[] {
  const entry = ([label, meaning]: readonly [string, string]): string =>
    `  ${label.padEnd(6)} ${wrap(meaning, screenWidth(), 9)}`;
  return [
    title,
    "",
    ...tableLines({
      columns: headings.map((heading) => [heading, "left"]),
      cells: rows.map((row) => row.map(String)),
    }),
    "",
    ...passesOf(measured).map(entry),
    "  More faults can still lose records, and so can what the search leaves out,",
    "  such as one power loss just after a segment rolls (gap-between-segments).",
    "  A code means that records were lost, and gives the reason:",
    ...clausesOf(measured).map(entry),
    "  --json has the command for each loss.",
    "  docs/reference/guarantees.md explains the codes.",
  ];
}

function cellJson(measured: MeasuredCell | undefined, cell: Omit<LossCell, "name">): object {
  const loss = measured?.loss ?? null;
  const clause = lossClause(measured);
  const question = questionOf(cell);
  const explored =
    measured?.explored === undefined || question === null
      ? null
      : { ...measured.explored, command: exploreCommand(question) };
  const command = loss === null ? explored?.command : cellCommand(cell, loss.seed);
  return {
    verdict: clause === null ? "held" : "lost",
    isSample: clause === null && explored === null,
    trials: measured?.trials ?? 0,
    clause,
    seed: loss?.seed ?? null,
    command: clause === null ? null : command,
    explored,
  };
}

function exitCodeOf({ cells }: MeasuredCells): ExitCode {
  const isBug = Object.values(cells).some((cell) => lossClause(cell) === "violation");
  return isBug ? ExitCode.VIOLATED : ExitCode.HELD;
}
