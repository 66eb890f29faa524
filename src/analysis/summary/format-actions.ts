/** Describes the operator's actions that were held up or never ended, and what they waited for. */
import { type Micros, SECOND } from "../../sim/index.ts";
import type {
  ActionResult,
  ActionWait,
  MoveCounts,
  ProcedureTime,
} from "../../trial/outcome/actions/action-result.ts";
import { formatError } from "../../trial/outcome/health/operator-log.ts";
import {
  formatCutShort,
  formatProcedure,
  formatProgress,
  HELD_UP_FROM,
  slowerProcedure,
} from "../../trial/outcome/procedure-time.ts";
import { briefly } from "../../trial/phrases.ts";
import { groupBy } from "../../util/group-by.ts";
import { grouped, plural } from "../../util/numbers.ts";

/** A few round trips are no news. */
const VISIBLE_FROM: Micros = SECOND / 4;
const WAITS_LISTED = 4;

type Actions = readonly [ActionResult, ...ActionResult[]];

/** Actions of one kind are summed, unless `verbose`. */
export function actionLines(actions: readonly ActionResult[], verbose: boolean): string[] {
  const worstFirst = actions
    .filter(isHeldUp)
    .sort((a, b) => Number(a.to !== null) - Number(b.to !== null) || b.duration - a.duration);
  const groups = groupBy(worstFirst, (action) => (verbose ? action : action.kind));
  return [...groups.values()].flatMap((alike) => [
    `${titleOf(alike[0])}${othersOf(alike)}`,
    ...waitLines(alike, verbose ? Infinity : WAITS_LISTED),
  ]);
}

/** A probe pauses between its own requests. */
function isHeldUp({ kind, to, duration }: ActionResult): boolean {
  return to === null || (duration >= HELD_UP_FROM && kind !== "probe");
}

/** The longest rolling restart and the longest chain, or with `verbose` all. A plan of moves is an action. */
export function procedureLines(
  procedures: readonly ProcedureTime[] = [],
  verbose: boolean,
): string[] {
  const own = procedures.filter(({ kind }) => kind !== "moves");
  return [...groupBy(own, (one) => (verbose ? one : one.kind)).values()].map((alike) => {
    const slowest = alike.reduce(slowerProcedure);
    return `${formatProcedure(slowest)}${alike.length > 1 ? ` (slowest of ${grouped(alike.length)})` : ""}`;
  });
}

function timeOf({ to, duration, endedAfterLoad, progress }: ActionResult): string {
  if (to !== null) return `took ${briefly(duration)}`;
  const extent = progress ? `, with ${formatProgress(progress)}` : "";
  if (endedAfterLoad !== undefined) return `${formatCutShort(duration)}${extent}`;
  return `had not ended after ${briefly(duration)}${extent && `${extent} at the end of the load`}`;
}

function titleOf(action: ActionResult): string {
  const { operation, duration, error, moves } = action;
  const time = briefly(duration);
  const took = timeOf(action);
  if (moves !== undefined && total(moves) > 1) return `"${operation}" ${took}${formatMoves(moves)}`;
  if (moves?.superseded) return `"${operation}" was canceled or replaced after ${time}`;
  return `"${operation}" ${took}${error === null ? "" : ` (${formatError(error)})`}`;
}

function total({ completed, superseded, failed, unfinished }: MoveCounts): number {
  return completed + superseded + failed + unfinished;
}

function formatMoves(moves: MoveCounts): string {
  if (moves.completed === total(moves)) return "";
  const parts = [
    [moves.unfinished, "unfinished"],
    [moves.failed, "failed"],
    [moves.superseded, "canceled or replaced"],
    [moves.completed, "completed"],
  ] as const;
  return `: ${parts.flatMap(([count, ending]) => (count > 0 ? `${grouped(count)} ${ending}` : [])).join(", ")}`;
}

function othersOf([{ kind }, ...others]: Actions): string {
  if (others.length === 0) return "";
  const noun = kind === "reassign" ? "other reassignment" : "other such action";
  const open = others.filter(({ to }) => to === null).length;
  const superseded = others.filter(({ to, moves }) => to !== null && moves?.superseded).length;
  const endings = [
    ...(open === 0 ? [] : [`${grouped(open)} had not ended`]),
    ...(superseded === 0 ? [] : [`${grouped(superseded)} had a move canceled or replaced`]),
  ];
  const unfinished = endings.length === 0 ? "" : `, of which ${endings.join(" and ")}`;
  const longest = others.reduce((most, { duration }) => Math.max(most, duration), 0);
  const upTo = others.length > 1 ? "up to " : "";
  return `; ${plural(others.length, noun)} took ${upTo}${briefly(longest)}${unfinished}`;
}

/** A table of the longest waits, in the order in which they began. Of several actions, the longest counts. */
function waitLines(actions: Actions, limit: number): string[] {
  const alike = groupBy(
    actions.flatMap(({ waits }) => waits),
    ({ description }) => description,
  );
  const hasSeveralMoves =
    actions.reduce((sum, { moves }) => sum + (moves ? total(moves) : 0), 0) > 1;
  const waits = [...alike.values()]
    .map((same) => ({ ...summed(same), count: same.length }))
    .filter(({ duration }) => duration >= VISIBLE_FROM)
    .sort((a, b) => b.duration - a.duration);
  const [longestOmitted] = waits.slice(limit);
  const rows = waits
    .slice(0, limit)
    .sort((a, b) => a.from - b.from)
    .map(({ duration, description, moves = 0, count }) => {
      const notes = [
        ...(count > 1 ? [`the longest of ${grouped(count)} waits`] : []),
        ...(hasSeveralMoves && (count === 1 || moves > count) ? [plural(moves, "move")] : []),
      ];
      const text = notes.length === 0 ? description : `${description} (${notes.join(", for ")})`;
      return { duration, text };
    });
  if (longestOmitted !== undefined)
    rows.push({
      duration: longestOmitted.duration,
      text: `or less: ${plural(waits.length - limit, "other wait")}`,
    });
  const lengths = rows.map(({ duration }) => `${(duration / SECOND).toFixed(1)}s`);
  const width = Math.max(...lengths.map(({ length }) => length)) + 2;
  return rows.map(({ text }, i) => `${lengths[i]?.padStart(width, "\u00a0")}\u00a0 ${text}`);
}

function summed(waits: readonly [ActionWait, ...ActionWait[]]): ActionWait {
  return waits.reduce((a, b) => ({
    description: a.description,
    from: Math.min(a.from, b.from),
    duration: Math.max(a.duration, b.duration),
    moves: (a.moves ?? 0) + (b.moves ?? 0),
  }));
}
