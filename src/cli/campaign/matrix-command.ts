/** `trial claims --matrix` and `--planes`: which settings keep acknowledged records under which failure. */
import Table from "cli-table3";
import { TOOL } from "../../campaign/version.ts";
import { type Paint, paint, plural } from "../../ui/report/terminal/text.ts";
import { UsageError } from "../../util/usage-error.ts";
import {
  cellCommand,
  cellName,
  cellsOf,
  FAILURES,
  type LossCell,
  MATRIX_ROWS,
  measureLosses,
  measureMatrix,
} from "../../validate/claims/matrix.ts";
import { cellLabel, clausesOf, electionLabel } from "../../validate/claims/matrix-labels.ts";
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
    const cells = MATRIX_ROWS.flatMap(cellsOf);
    const { value, interrupted } = await conducted(workers, null, io, (search) =>
      measureMatrix(cells, { seeds, kafka, ...search }),
    );
    if (interrupted) return ExitCode.INTERRUPTED;
    matrix = { build: TOOL.build, seeds, cells: value };
    if (options.write === true)
      writeMeasured({ ...stored, matrices: { ...stored.matrices, [kafka]: matrix } });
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
  const table = tableOf(["acks", "RF", "min\nISR", "unclean", ...failures]);
  for (const row of MATRIX_ROWS) {
    const cells = cellsOf(row).map((cell) => painted(matrix.cells[cellName(cell)], colors));
    const { acks, replicationFactor, minInsyncReplicas } = row;
    table.push([acks, replicationFactor, minInsyncReplicas, electionLabel(row), ...cells]);
  }
  const title = `DURABILITY  does Kafka ${kafka} lose an acknowledged record?   build ${matrix.build}`;
  return linesAround(title, matrix, table);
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
    const { value, interrupted } = await conducted(workers, null, io, (search) =>
      measureLosses(cells, { seeds, ...search }),
    );
    if (interrupted) return ExitCode.INTERRUPTED;
    planes = { build: TOOL.build, seeds, cells: value };
    if (options.write === true) writeMeasured({ ...stored, planes });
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
  const table = tableOf(["acks", "min\nISR", "unclean", "failure", ...heads]);
  for (const row of PLANE_ROWS) {
    const cells = planeCellsOf(row).map(({ name }) => painted(planes.cells[name], colors));
    table.push([row.acks, row.minInsyncReplicas, electionLabel(row), row.words, ...cells]);
  }
  const title = `DURABILITY BY CONTROL PLANE  with three replicas   build ${planes.build}`;
  return linesAround(title, planes, table);
}

// --- both -------------------------------------------------------------------------------------------------

function checkMeasured(measured: MeasuredCells | undefined, option: string): asserts measured {
  if (Object.keys(measured?.cells ?? {}).length > 0) return;
  throw new UsageError(
    `${option}: there are no stored measurements; add --seeds, as in --seeds 20`,
  );
}

function tableOf(head: string[]): Table.Table {
  const style = { head: [], border: [], compact: true, "padding-left": 0 };
  return new Table({ head, style });
}

function painted(cell: MeasuredCell | undefined, colors: Paint): string {
  const text = cell?.loss?.clause ?? cellLabel(cell);
  return cell?.loss === null ? colors.green(text) : colors.yellow(text);
}

function linesAround(title: string, measured: MeasuredCells, table: Table.Table): string[] {
  return [
    title,
    table.toString(),
    `  ${"ok".padEnd(6)}no acknowledged record was lost in ${plural(measured.seeds, "seed")}`,
    "  A code means that records were lost, and gives the reason:",
    ...clausesOf(measured).map(([clause, reason]) => `  ${clause.padEnd(6)}${reason}`),
    "  --json has the seed and command for each loss.",
    "  docs/reference/guarantees.md explains the codes.",
  ];
}

function cellJson(measured: MeasuredCell | undefined, cell: Omit<LossCell, "name">): object {
  const loss = measured?.loss ?? null;
  return {
    verdict: loss === null ? "held" : "lost",
    trials: measured?.trials ?? 0,
    clause: loss?.clause ?? null,
    seed: loss?.seed ?? null,
    command: loss === null ? null : cellCommand(cell, loss.seed),
  };
}

function exitCodeOf({ cells }: MeasuredCells): ExitCode {
  const isBug = Object.values(cells).some(({ loss }) => loss?.clause === "violation");
  return isBug ? ExitCode.VIOLATED : ExitCode.HELD;
}
