/** A cell of the durability matrix in words, and what the clauses in it mean. */
import type { MatrixRow } from "./matrix.ts";
import type { MeasuredCell, MeasuredCells } from "./measured.ts";

const LEGEND: { readonly [clause: string]: string } = {
  "C-1a": "all members of the ISR lost power together",
  "C-1c": "a replica joined the ISR because of what it had before it lost power",
  "C-1d": "a broker lost power and was registered again before any controller noticed",
  "C-1h": "a leader was deposed and elected again without hearing of it",
  "C-1": "a failure left a hole in a log, which nothing in Kafka notices",
  "C-2": "the leader was alone in the ISR, and lost power",
  "K-31": "only the last leader was left to elect, and it had lost power",
  "C-4": "acknowledged by the leader alone, and gone with its leadership",
  "C-5": "nobody answered",
  "C-8": "a replica outside the ISR was elected",
  "C-9": "the last replica of the ISR lost power, others had the record",
  violation: "a bug: please report it",
};

export function electionWords({ replicationFactor, unclean }: MatrixRow): string {
  return replicationFactor === 1 ? "-" : unclean ? "allowed" : "no";
}

/** A cell in short: `ok`, or clause and seed. */
export function cellWords(cell: MeasuredCell | undefined): string {
  if (cell === undefined) return "?";
  if (cell.loss === null) return "ok";
  return `${cell.loss.clause}, 1 of ${cell.trials}`;
}

/** How a record was lost, for each clause that the matrix names. */
export function clausesOf({ cells }: MeasuredCells): (readonly [string, string])[] {
  const used = new Set<string>();
  for (const { loss } of Object.values(cells)) if (loss !== null) used.add(loss.clause);
  return Object.entries(LEGEND).filter(([clause]) => used.has(clause));
}
