/**
 * The ways in which a whole trial can shrink.
 *
 * fast-check follows a `path` without running any trial, so the list of moves depends only on the trial and
 * never on a result. It therefore offers far more moves than are worth a run. `Shrinking` knows the results,
 * and passes over the others at no cost.
 */

import { type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { TIME_STEP } from "./fault-fields.ts";

/** The load can be cut at this many points. A later cut is finer, because the load is shorter by then. */
const CUTS = 32;
/** A run of faults in the middle of a plan is removed in pieces of at most this length. */
const LONGEST_RUN = 8;
/** When a plan moves to the front, the first writes still precede it. */
export const EARLY_START: Micros = SECOND;
const ISOLATED_LENGTHS = [1, 2, 3];
/** At most this many runs of each length are tried by themselves. */
const MOST_ISOLATED = 8;
/** With `timeouts: fast`, a session lasts this long. */
const LONG_ALONE: Micros = 1.5 * SECOND;
const LONG_TOGETHER: Micros = SECOND;

/** A fault or an action, of which only the times matter here. */
export interface Timed {
  readonly at?: string;
  readonly for?: string;
  readonly when?: string;
}

/** The faults from position `from` to before position `to`, in order of time. */
export interface FaultRun {
  readonly from: number;
  readonly to: number;
}

export type Move =
  /** Keeps only these faults, moves them to `EARLY_START`, and ends the load soon after them. */
  | ({ readonly kind: "isolate" } & FaultRun)
  /** Ends the load earlier, and removes the generated faults and actions that would start later. */
  | { readonly kind: "cut"; readonly end: Micros }
  /** Removes the first `count` faults, and moves the others to `EARLY_START`. */
  | { readonly kind: "advance"; readonly count: number }
  | ({ readonly kind: "remove" } & FaultRun)
  /** Takes a smaller value from the arbitrary of one part. */
  | { readonly kind: "simplify" }
  /** Removes faults that may have been needed before the rest of the trial shrank. */
  | ({ readonly kind: "retry" } & FaultRun)
  /** Takes back this many steps. With 0, it ends the search. */
  | { readonly kind: "return"; readonly steps: number };

/** A triggered fault without a time can fire from the start. */
export function startOf({ at }: Timed): Micros {
  return parseDuration(at ?? "") ?? 0;
}

export function endOf(fault: Timed): Micros {
  return startOf(fault) + (parseDuration(fault.for ?? "") ?? 0);
}

/**
 * The short runs that may cause harm without the rest of the plan: single faults that outlast a session,
 * and neighbors that overlap and include two long faults.
 */
export function runsToIsolate(plan: readonly Timed[], load: Micros, scale: number): FaultRun[] {
  const faults = plan.toSorted((a, b) => startOf(a) - startOf(b));
  const isPromising = ({ from, to }: FaultRun): boolean => {
    const run = faults.slice(from, to);
    const [starts, ends] = [run.map(startOf), run.map(endOf)];
    const isShort = Math.max(...ends) - Math.min(...starts) <= load / 2;
    const overlaps = starts.every((at, i) => i === 0 || at <= Math.max(...ends.slice(0, i)));
    const least = scale * (run.length === 1 ? LONG_ALONE : LONG_TOGETHER);
    const long = run.filter((one) => !one.when && endOf(one) - startOf(one) >= least);
    return isShort && overlaps && long.length >= Math.min(run.length, 2);
  };
  return ISOLATED_LENGTHS.filter((length) => length < faults.length).flatMap((length) =>
    Array.from({ length: faults.length - length + 1 }, (_, from) => ({ from, to: from + length }))
      .filter(isPromising)
      .slice(0, MOST_ISOLATED),
  );
}

/** The times at which a load can be cut, earliest first. */
export function cutsOf(load: Micros): Micros[] {
  const step = Math.ceil(load / CUTS / TIME_STEP) * TIME_STEP;
  return Array.from({ length: Math.ceil(load / step) - 1 }, (_, i) => (i + 1) * step);
}

/** The runs that can be removed, longest first, and then from the back. One fault always stays. */
export function* runsOf(faults: number, longest = faults): Generator<FaultRun> {
  for (let length = Math.min(longest, faults - 1); length > 0; length--) {
    for (let to = faults; to >= length; to--) {
      const from = to - length;
      if (length <= LONGEST_RUN || from === 0 || to === faults) yield { from, to };
    }
  }
}
