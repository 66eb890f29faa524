/** What each cell of a campaign's grid gave. */

import { causeName } from "../../checks/waivers/outside.ts";
import type { Cell, Grid } from "../../scenario/overlaps/grid.ts";
import type { Status } from "../../trial/status.ts";
import type { SeedRange } from "../planning/seeds.ts";
import { isInShard, type Shard } from "../planning/shard.ts";
import { isUnreached, type TrialSummary } from "../workers/task.ts";
import { CellQueue } from "./cell-queue.ts";

export interface CellResult extends Omit<Cell, "operation">, CellOutcome {
  readonly operation: string;
}

export interface CellOutcome {
  readonly result: Status | "not-reached" | "not-run" | "not-applicable";
  /** Null if that is unknown, because the cell did not run to its end. */
  readonly reached: boolean | null;
  /** Why it is not applicable, was not reached or is inconclusive. */
  readonly reason?: string;
  /** The violated checks, or else the known bugs and waivers. */
  readonly findings?: readonly string[];
}

/** A campaign that reaches a smaller percentage of its cells is inconclusive. */
export const LEAST_REACHED = 90;

export function cellOutcome(trial: TrialSummary): CellOutcome {
  const { status, overlap, violations, outside } = trial;
  const reason = overlap?.reason ?? trial.why;
  const findings =
    violations.length > 0 ? violations.map(({ check }) => check) : outside.map(causeName);
  const isMissed = isUnreached(trial) || (overlap?.reached === false && status === "expected");
  return {
    result: isMissed ? "not-reached" : status,
    reached: overlap?.reached ?? null,
    ...(reason !== null && { reason }),
    ...(findings.length > 0 && { findings: [...new Set(findings)] }),
  };
}

export class GridResults {
  /** The cells that this campaign is to run. */
  readonly queue: CellQueue;
  readonly #results = new Map<string, CellResult>();

  /** The range selects cells by their position, which starts at 1. */
  constructor({ cells, omitted }: Grid, { from, to }: SeedRange, shard: Shard | null) {
    this.queue = new CellQueue(cells.slice(from - 1, to).filter((_, i) => isInShard(shard, i)));
    for (const cell of [...cells, ...omitted]) {
      const result = "reason" in cell ? "not-applicable" : "not-run";
      this.#results.set(cell.name, {
        ...cell,
        operation: cell.operation.name,
        result,
        reached: null,
      });
    }
  }

  add(trial: TrialSummary): void {
    const cell = this.#results.get(trial.seed);
    if (cell === undefined || trial.rerun?.isExtra) return;
    this.queue.learn(trial);
    this.#results.set(trial.seed, { ...cell, ...cellOutcome(trial) });
  }

  get hasReachedTooFew(): boolean {
    const { ran, reached } = this.toJSON();
    return 100 * reached < LEAST_REACHED * ran;
  }

  toJSON(): { applicable: number; ran: number; reached: number; cells: CellResult[] } {
    const cells = [...this.#results.values()];
    const applicable = cells.filter(({ result }) => result !== "not-applicable");
    return {
      applicable: applicable.length,
      ran: applicable.filter(({ result }) => result !== "not-run").length,
      reached: applicable.filter(({ reached }) => reached).length,
      cells,
    };
  }
}
