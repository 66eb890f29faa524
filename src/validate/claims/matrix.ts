/**
 * The durability matrix: which settings preserve acknowledged records under which kinds of failure.
 * This file samples each cell up to its first lost record.
 */

import { shellWord } from "../../campaign/shell-word.ts";
import { isLoss } from "../../trial/judge/losses.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { claimSource, overridesOf, scenarioPath } from "./exhibit.ts";
import type { MeasuredCell } from "./measured.ts";
import { runSearches, type SearchOptions } from "./search.ts";

export const FAILURES = [
  { name: "crash", words: "process crash" },
  { name: "pause", words: "pause" },
  { name: "partition", words: "partition" },
  { name: "one-power-loss", words: "one power loss" },
  { name: "power-loss", words: "power losses" },
] as const;

export type FailureName = (typeof FAILURES)[number]["name"];

export interface MatrixRow {
  readonly acks: "all" | "1" | "0";
  readonly replicationFactor: number;
  readonly minInsyncReplicas: number;
  readonly unclean: boolean;
}

export interface MatrixCell extends MatrixRow {
  readonly failure: FailureName;
}

/** A search for the first lost acknowledged record. */
export interface LossCell extends MatrixRow {
  /** The cell's key in the measured data. */
  readonly name: string;
  /** The name of its scenario in scenarios/claims. */
  readonly failure: string;
  /** Overrides in addition to the row's settings. */
  readonly set?: { readonly [key: string]: string };
}

/** Ordered from the strongest settings to the weakest. */
export const MATRIX_ROWS: readonly MatrixRow[] = (["all", "1", "0"] as const).flatMap((acks) =>
  [
    [3, 3],
    [3, 2],
    [3, 1],
    [2, 2],
    [2, 1],
    [1, 1],
  ].flatMap(([replicationFactor = 1, minInsyncReplicas = 1]) =>
    // With one replica, unclean election makes no difference.
    (replicationFactor === 1 ? [false] : [false, true]).map((unclean) => ({
      acks,
      replicationFactor,
      minInsyncReplicas,
      unclean,
    })),
  ),
);

export function cellsOf(row: MatrixRow): MatrixCell[] {
  return FAILURES.map(({ name }) => ({ ...row, failure: name }));
}

export function rowName({
  acks,
  replicationFactor,
  minInsyncReplicas,
  unclean,
}: MatrixRow): string {
  const election = unclean ? "unclean" : "clean";
  return `acks=${acks} rf=${replicationFactor} min=${minInsyncReplicas} ${election}`;
}

/** Returns a cell's key in the measured data. */
export function cellName(cell: MatrixCell): string {
  return `${rowName(cell)} ${cell.failure}`;
}

export function cellSettings(cell: Omit<LossCell, "name" | "failure">): {
  readonly [key: string]: string;
} {
  return {
    ...cell.set,
    acks: cell.acks,
    "min.insync.replicas": String(cell.minInsyncReplicas),
    "unclean.leader.election.enable": String(cell.unclean),
    "topics[0].replicationFactor": String(cell.replicationFactor),
  };
}

/** Returns the command that reproduces a loss. */
export function cellCommand(cell: Omit<LossCell, "name">, seed: string): string {
  return `${TRIAL_COMMAND} run ${scenarioPath(cell.failure)} --seed ${seed} ${settingFlags(cellSettings(cell))}`;
}

export function settingFlags(settings: { readonly [key: string]: string }): string {
  const flags = Object.entries(settings).map(([key, value]) => {
    if (key === "mode" || key === "kafka") return `--${key} ${value}`;
    return `--set ${shellWord(`${key}=${value}`)}`;
  });
  return flags.join(" ");
}

export function matrixCells(kafka: string): LossCell[] {
  return MATRIX_ROWS.flatMap(cellsOf).map((cell) => ({
    ...cell,
    name: cellName(cell),
    set: { kafka },
  }));
}

export async function measureLosses(
  cells: readonly LossCell[],
  options: SearchOptions,
): Promise<{ [cell: string]: MeasuredCell }> {
  const jobs = cells.map((cell) => ({
    source: claimSource(cell.failure),
    overrides: overridesOf(cellSettings(cell)),
    judge: cell.acks === "0" ? unheardLossIn : lossIn,
  }));
  const outcomes = await runSearches(jobs, options);
  const measured: { [cell: string]: MeasuredCell } = {};
  cells.forEach((cell, i) => {
    const { trials, found } = outcomes[i] as (typeof outcomes)[number];
    const loss = found === null ? null : { seed: found.seed, ...found.what };
    measured[cell.name] = { trials, loss };
  });
  return measured;
}

/** Picks one representative cell per clause and kind of failure. */
export function waysToLose(cells: {
  readonly [cell: string]: MeasuredCell;
}): Map<string, MatrixCell> {
  const ways = new Map<string, MatrixCell>();
  for (const row of MATRIX_ROWS) {
    for (const cell of cellsOf(row)) {
      const loss = cells[cellName(cell)]?.loss;
      if (loss == null) continue;
      const name = `${loss.clause}-${cell.failure}`;
      if (!ways.has(name)) ways.set(name, cell);
    }
  }
  return ways;
}

interface Findings {
  readonly violations: readonly { readonly check: string }[];
  readonly outside: readonly { readonly check: string; readonly clause: string }[];
}

interface Loss {
  readonly check: string;
  readonly clause: string;
}

/** With acks=0 nothing is acknowledged, so every loss falls under C-5. */
function unheardLossIn(findings: Findings): Loss | null {
  const loss = lossIn(findings);
  return loss?.clause === "violation" ? { ...loss, clause: "C-5" } : loss;
}

/** Returns the first acknowledged record that a trial lost. A violation gets the clause "violation". */
export function lossIn({ violations, outside }: Findings): Loss | null {
  const violation = violations.find(isLoss);
  if (violation !== undefined) return { check: violation.check, clause: "violation" };
  const lost = outside.find(isLoss);
  return lost === undefined ? null : { check: lost.check, clause: lost.clause };
}
