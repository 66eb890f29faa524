/** Compares and words the total times of rolling restarts, plans of moves and chains of waits. */
import { type Micros, SECOND } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import { briefly } from "../phrases.ts";
import type { CopyProgress } from "../progress/copies.ts";
import type { ProcedureTime } from "./actions/action-result.ts";

/** A healthy move can take a follower's backoff of one second. */
export const HELD_UP_FROM: Micros = 2 * SECOND;

const WORST_LAST: readonly ProcedureTime["state"][] = ["ended", "unfinished", "endless"];

/** One that has not ended may take any time. */
export function slowerProcedure(first: ProcedureTime, second: ProcedureTime): ProcedureTime {
  const excess =
    WORST_LAST.indexOf(second.state) - WORST_LAST.indexOf(first.state) ||
    second.time - first.time ||
    first.from - second.from;
  return excess > 0 ? second : first;
}

export function formatProcedure(procedure: ProcedureTime): string {
  const { description, time, state, steps, progress, kind } = procedure;
  if (state === "ended") return `${description} took ${briefly(time)}`;
  if (state === "endless") return `${description} never ends`;
  const done = kind === "moves" ? [] : [`${steps} of its steps done`];
  const extent = [...done, ...(progress ? [formatProgress(progress)] : [])].join(", and ");
  return `${description} ${formatCutShort(time)}${extent && `, with ${extent}`}`;
}

export function formatCutShort(time: Micros): string {
  return `had not ended when the load did, after ${briefly(time)}`;
}

export function formatProgress({ copied, left }: CopyProgress): string {
  return `${formatSize(left)} of ${formatSize(copied + left)} left to copy`;
}

/** The time to compare with a limit. It is finite, so that JSON can hold it. */
export function procedureAmount({ state, time }: ProcedureTime): Micros {
  return state === "endless" ? Number.MAX_SAFE_INTEGER : time;
}

/** The time alone, for a table. */
export function formatProcedureTime({ state, time }: ProcedureTime): string {
  if (state === "endless") return "never ends";
  return state === "ended" ? briefly(time) : `not ended after ${briefly(time)}`;
}
