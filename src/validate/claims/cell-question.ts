/** Translates a cell of the durability matrix into a question for the exhaustive search. */

import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { cellSettings, type LossCell, settingFlags } from "./matrix.ts";

export interface CellQuestion {
  readonly set: { readonly [key: string]: string };
  /** The kind of fault, as `--only` takes it. */
  readonly only: string;
  /** Null for the default of the search. */
  readonly faults: number | null;
}

/** `last-power-loss` is missing because it prescribes an order of faults, which the search cannot do. */
const COLUMNS: { readonly [failure: string]: Omit<CellQuestion, "set"> } = {
  crash: { only: "kill", faults: null },
  // The search has the same steps for pauses as for partitions.
  pause: { only: "pause,partition", faults: null },
  partition: { only: "pause,partition", faults: null },
  "one-power-loss": { only: "power-off", faults: 1 },
  "power-loss": { only: "power-off", faults: null },
};

/** Returns null if the search does not apply to the cell's kind of failure. */
export function questionOf(cell: Omit<LossCell, "name">): CellQuestion | null {
  const column = COLUMNS[cell.failure];
  return column === undefined ? null : { ...column, set: cellSettings(cell) };
}

export function exploreCommand({ set, only, faults }: CellQuestion): string {
  const bound = faults === null ? "" : ` --faults ${faults}`;
  return `${TRIAL_COMMAND} explore ${settingFlags(set)} --only ${only}${bound} --fail-on loss`;
}
