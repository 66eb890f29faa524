/** Finds out when a harm became inevitable, by continuing the trial from many times with other timings. */
import type { Micros } from "../../sim/index.ts";
import type { TimelineEvent } from "../../trial/result.ts";
import { type Arm, type Count, compareArms, countHarm, isCertain, type Runner } from "./counts.ts";

export interface Point extends Count {
  readonly at: Micros;
}

/** A span in which the harm became more likely than luck explains. */
export interface Jump {
  readonly before: Point;
  readonly after: Point;
  readonly events: readonly TimelineEvent[];
}

/** It is filled in as the experiment goes. Both lists are in time order. */
export interface Curve {
  /** What happens to the faults at the time of each point. */
  readonly faults: "continue" | "end";
  points: Point[];
  readonly jumps: Jump[];
}

/** The part of a trial that a curve covers. */
interface Course {
  readonly events: readonly TimelineEvent[];
  readonly until: Micros;
  /** When the trial had ended all its faults by itself. */
  readonly healedAt: Micros;
}

/** A harm can also become inevitable while nothing happens, so this many evenly spaced times are added. */
const GRID = 50;

/** Returns the arm that repeats `base` until `from`, and goes on as the curve says. */
function continued(base: Arm, from: Micros, { faults }: Curve, healedAt: Micros): Arm {
  if (faults === "continue" || from > healedAt) return { ...base, from };
  // At the start of the load, the faults have not been scheduled yet, so there is nothing to heal.
  const change =
    from === base.from
      ? { scenario: { ...base.twin.scenario, faults: [] } }
      : { faultsEndAt: from };
  return { twin: { ...base.twin, ...change }, from };
}

/**
 * Traces the curve with a part of the load. The rest can suffer the same harm earlier or prevent it, so the
 * whole load must have the same counts around each jump. Otherwise the curve is traced with the whole load.
 */
export async function traceCheaply(
  runner: Runner,
  base: Arm,
  cheap: Arm,
  course: Course,
  curve: Curve,
): Promise<void> {
  if (cheap === base) return traceCurve(runner, base, course, curve);
  const draft: Curve = { faults: curve.faults, points: [], jumps: [] };
  await traceCurve(runner, cheap, course, draft);
  const ends = draft.jumps.flatMap(({ before, after }) => [before, after]);
  for (const point of ends.length > 0 ? ends : draft.points.slice(0, 1)) {
    const arm = continued(base, point.at, curve, course.healedAt);
    const whole = await countHarm(runner, arm, point.timings + point.inconclusive);
    if (whole.harmed !== point.harmed) return traceCurve(runner, base, course, curve);
  }
  Object.assign(curve, draft);
}

/** Bisects the times just before and just after each event, from the start of the load to `until`. */
export async function traceCurve(
  runner: Runner,
  base: Arm,
  { events, until, healedAt }: Course,
  curve: Curve,
): Promise<void> {
  const inner = events
    .flatMap(({ at }) => [at, at + 1])
    .filter((at) => at > base.from && at < until);
  const gap = Math.ceil((until - base.from) / GRID);
  for (let at = base.from + gap; at < until; at += gap) inner.push(at);
  const times = [...new Set([base.from, ...inner, until])].sort((a, b) => a - b);
  const armAt = (from: Micros): Arm => continued(base, from, curve, healedAt);
  /** Returns whether the harm becomes more likely between these two positions in `times`. */
  const search = async (first: number, last: number): Promise<boolean> => {
    const [from, to] = [times[first] as Micros, times[last] as Micros];
    const { more, fewer, differs } = await compareArms(runner, armAt(to), armAt(from));
    const [before, after] = [
      addPoint(curve, { at: from, ...fewer }),
      addPoint(curve, { at: to, ...more }),
    ];
    if (!differs) return false;
    const middle = Math.floor((first + last) / 2);
    const halves =
      middle === first ? [] : [await search(first, middle), await search(middle, last)];
    if (!halves.includes(true)) {
      curve.jumps.push({ before, after, events: events.filter(({ at }) => at >= from && at < to) });
    }
    return true;
  };
  const step = await findStep(runner, times.map(armAt));
  if (step === null) {
    await search(0, times.length - 1);
    return;
  }
  for (const at of [base.from, until])
    addPoint(curve, { at, ...(await countHarm(runner, armAt(at))) });
  await search(step - 1, step);
}

/**
 * Most harms go from never to always at one moment, and one timing is enough to bisect for it. Returns the
 * position of the first arm after that moment, or null unless all timings confirm it.
 */
async function findStep(runner: Runner, arms: readonly Arm[]): Promise<number | null> {
  const countAt = (i: number, timings?: number): Promise<Count> =>
    countHarm(runner, arms[i] as Arm, timings);
  let [low, high] = [0, arms.length - 1];
  const hasStep = async (): Promise<boolean> => {
    const { harmed, inconclusive } = await countAt(low);
    return harmed + inconclusive === 0 && isCertain(await countAt(high));
  };
  if (!(await hasStep())) return null;
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if ((await countAt(middle, 1)).harmed > 0) high = middle;
    else low = middle;
  }
  return (await hasStep()) ? high : null;
}

/** Keeps the count with the most timings for each time, and returns it. */
function addPoint(curve: Curve, point: Point): Point {
  const known = curve.points.find(({ at }) => at === point.at);
  if (known !== undefined && known.timings >= point.timings) return known;
  curve.points = [...curve.points.filter((other) => other !== known), point].sort(
    (a, b) => a.at - b.at,
  );
  return point;
}
