/** Labels for the cells of the durability matrix, and a legend for its clauses. */
import { plural } from "../../util/numbers.ts";
import type { MatrixRow } from "./matrix.ts";
import type { MeasuredCell, MeasuredCells } from "./measured.ts";

const LEGEND: { readonly [clause: string]: string } = {
  "C-1a": "all ISR members lost power at the same time",
  "C-1c": "a replica joined the ISR based on records that it then lost in a power loss",
  "C-1d": "a broker lost power and re-registered before any controller noticed",
  "C-1h": "a leader was deposed and reelected without noticing",
  "C-1": "a failure left a hole in a log, which Kafka does not detect",
  "C-2": "the leader was the only ISR member and lost power",
  "K-31": "only the last leader could be elected, and it had lost power",
  "C-4": "only the leader had the record, and it lost leadership",
  "C-5": "the producer did not wait for an acknowledgment",
  "C-8": "a replica outside the ISR was elected",
  "C-9": "the last ISR member lost power, although other replicas had the record",
  violation: "a bug: please report it",
};

export function electionLabel({ replicationFactor, unclean }: MatrixRow): string {
  return replicationFactor === 1 ? "-" : unclean ? "allowed" : "no";
}

/** The clause of the loss that a trial or the exhaustive search found, or null if neither found one. */
export function lossClause(cell: MeasuredCell | undefined): string | null {
  return cell?.loss?.clause ?? cell?.explored?.clause ?? null;
}

/** A cell's short label: the clause of its loss, the bound of its search, or `sample`. */
export function cellLabel(cell: MeasuredCell | undefined): string {
  if (cell === undefined) return "?";
  return (
    lossClause(cell) ?? (cell.explored === undefined ? "sample" : `ok ≤${cell.explored.faults}`)
  );
}

/** Explains each label of the cells that have no loss. */
export function passesOf({ cells, seeds }: MeasuredCells): (readonly [string, string])[] {
  const sample = `a sample of ${plural(seeds, "seed")}`;
  const legend = new Map<string, string>();
  for (const cell of Object.values(cells)) {
    if (lossClause(cell) !== null) continue;
    legend.set(
      cellLabel(cell),
      cell.explored === undefined
        ? `no loss in ${sample}, which does not rule one out`
        : `no loss in an exhaustive search of up to ${plural(cell.explored.faults, "fault")}, or in ${sample}`,
    );
  }
  return [...legend];
}

/** Explains how a record was lost for each clause in the matrix. */
export function clausesOf({ cells }: MeasuredCells): (readonly [string, string])[] {
  const used = new Set(Object.values(cells).map(lossClause));
  return Object.entries(LEGEND).filter(([clause]) => used.has(clause));
}
