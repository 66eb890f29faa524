/** Labels for the cells of the durability matrix, and a legend for its clauses. */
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

/** A cell's short label: `ok`, or the clause and the number of trials it took. */
export function cellLabel(cell: MeasuredCell | undefined): string {
  if (cell === undefined) return "?";
  if (cell.loss === null) return "ok";
  return `${cell.loss.clause}, 1 of ${cell.trials}`;
}

/** Explains how a record was lost for each clause in the matrix. */
export function clausesOf({ cells }: MeasuredCells): (readonly [string, string])[] {
  const used = new Set<string>();
  for (const { loss } of Object.values(cells)) if (loss !== null) used.add(loss.clause);
  return Object.entries(LEGEND).filter(([clause]) => used.has(clause));
}
