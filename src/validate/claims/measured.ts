/**
 * The seeds and counts stored in measured.json. Tests check the documentation against them, and the
 * exhibits against the model.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { writeOutput } from "../../campaign/files/output-file.ts";
import { OWN_FILE } from "../../campaign/files/output-kinds.ts";
import { packageRoot } from "../../campaign/library.ts";

export interface MeasuredExhibit {
  readonly seed: string;
  readonly faults: number;
}

export interface MeasuredSearch {
  readonly seeds: number;
  readonly trials: number;
  /** The first counterexample's seed and description, or null if there was none. */
  readonly counterexample: { readonly seed: string; readonly observed: string } | null;
}

export interface MeasuredCell {
  /** Trials run up to the first loss, or all of them. */
  readonly trials: number;
  readonly loss: { readonly seed: string; readonly clause: string; readonly check: string } | null;
  /** Absent if a trial lost a record, or if the exhaustive search has no answer for the cell. */
  readonly explored?: ExploredCell;
}

export interface ExploredCell {
  /** The number of faults that the loss takes, or else the bound up to which there is no loss. */
  readonly faults: number;
  /** The clause that explains the loss, or null if there is no loss. */
  readonly clause: string | null;
}

export interface Measured {
  /** The build that took the measurements. */
  readonly build: string;
  /** The release that the claims were searched on. */
  readonly kafka: string;
  readonly seeds: number;
  /** Keyed by file name. */
  readonly exhibits: { readonly [file: string]: MeasuredExhibit };
  /** Keyed by claim, in the order of its searches. */
  readonly claims: { readonly [id: string]: readonly MeasuredSearch[] };
  /** The durability matrix, by release. */
  readonly matrices: { readonly [kafka: string]: MeasuredCells };
  /** A subset of the matrix for each control plane. */
  readonly planes: MeasuredCells;
}

export interface MeasuredCells {
  readonly build: string;
  readonly seeds: number;
  readonly cells: { readonly [cell: string]: MeasuredCell };
}

const NOTHING: Measured = {
  build: "",
  kafka: "",
  seeds: 0,
  exhibits: {},
  claims: {},
  matrices: {},
  planes: { build: "", seeds: 0, cells: {} },
};

function path(): string {
  return join(packageRoot(), "claims", "measured.json");
}

export function readMeasured(): Measured {
  try {
    return { ...NOTHING, ...(JSON.parse(readFileSync(path(), "utf8")) as Measured) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return NOTHING;
    throw error;
  }
}

export function writeMeasured(measured: Measured): void {
  writeOutput(path(), `${JSON.stringify(measured, null, 2)}\n`, OWN_FILE);
}
