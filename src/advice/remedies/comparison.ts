/** Compares a trial with and without a change: the harm, the work that clients got done, and the price. */

import { withDisturbances } from "../../analysis/twins/disturbances.ts";
import {
  type Arm,
  type Count,
  compareArms,
  type Runner,
  runTimings,
} from "../../campaign/twins/counts.ts";
import type { TwinResult } from "../../campaign/twins/twin-job.ts";
import { unitOf, type Work } from "../../trial/failure/amounts.ts";
import { formatLatencyAmount } from "../../trial/failure/latency.ts";
import type { Sought } from "../../trial/failure/sought.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { briefly } from "../../trial/phrases.ts";
import { recordBytesOf } from "../../trial/volume.ts";
import { isDuration, MEASURES, type Measure } from "../measures.ts";
import { type Escape, escapesOf } from "./escape.ts";

const PRICES = {
  ...MEASURES,
  latency: (outcome: Outcome): number => outcome.latency.p50,
  underReplicated: ({ topicHealth }: Outcome): number => topicHealth?.user.underReplicated ?? 0,
  internalUnderReplicated: ({ topicHealth }: Outcome): number =>
    topicHealth?.internal.underReplicated ?? 0,
};

/** With fewer, as in a shrunk trial, the median latency is that of the sends that met the fault. */
const FEWEST_SENDS = 20;

/** A figure without the change, and with it. */
export interface Figures {
  readonly before: number;
  readonly after: number;
}

/** A measure that was worse in every timing with the change than in any without it, with both medians. */
export interface Price extends Figures {
  readonly measure: keyof typeof PRICES;
}

/** A way in which the clients got less of their work done. */
export interface LostWork extends Figures {
  readonly measure: keyof Work;
  readonly hasFaults: boolean;
}

export type Objection =
  | "stops-work"
  | "less-work"
  | "loses-records"
  | "unchecked"
  | "other-cause"
  | "luck";

export interface RemedyComparison {
  /**
   * `prevents`: no timing has any of the harm. `reduces`: it is smaller or rarer than luck explains.
   * `unclear`: it did not occur, but luck can explain that. A change always `fails` if it has
   * `lostWork`, or loses more records.
   */
  readonly effect: "prevents" | "reduces" | "fails" | "unclear";
  /** Why the change is not recommended, although there was less of the harm with it. */
  readonly objection?: Objection;
  /** The timings that have the same finding. */
  readonly with: Count;
  readonly without: Count;
  /** The largest amount of the harm in any of those timings. */
  readonly harm: Figures & {
    readonly unit: ReturnType<typeof unitOf>;
    /** The smallest amount with the change. */
    readonly least: number;
    /** The size of a record, if all come from producers with a `throughput`. It is the mean if they differ. */
    readonly recordBytes?: number;
  };
  readonly lostWork: readonly LostWork[];
  readonly prices: readonly Price[];
  /** All that `lostWork` and `prices` were chosen from, whether it got worse or not. */
  readonly measured: { readonly work: readonly LostWork[]; readonly costs: readonly Price[] };
  /** Present if the change adds servers or replicas that the faults do not name, and never hit. */
  readonly escapes?: readonly Escape[];
}

/** True if the harm is smaller with the change, by enough to show in its printed figures. */
export function isVisiblyLess({
  unit,
  before,
  after,
}: Omit<RemedyComparison["harm"], "least">): boolean {
  const isTime = unit === "microseconds" || unit === "latency";
  return after < before && !(isTime && formatLatencyAmount(before) === formatLatencyAmount(after));
}

export async function compareRemedy(
  runner: Runner,
  base: Arm,
  changed: Arm,
  sought: Sought,
): Promise<RemedyComparison> {
  const { more, fewer, differs } = await compareArms(runner, base, changed);
  const timings = more.timings + more.inconclusive;
  const old = await runTimings(runner, base, timings);
  const fresh = await runTimings(runner, changed, timings);
  const unit = unitOf(sought);
  const amount = ({ amount: size = 0 }: TwinResult): number => size;
  const [before = 0, after = 0] = [old, fresh].map((results) => Math.max(...results.map(amount)));
  const isChecked = fresh.every(({ outcome }) => outcome.isReadBackSkipped !== true);
  const isLess = isVisiblyLess({ unit, before, after });
  const isSmaller =
    isLess &&
    isChecked &&
    fewer.timings > 0 &&
    increase(fresh, old, amount, unit === "microseconds" || unit === "latency") !== null;
  const helps = isSmaller || (differs && (isLess || fewer.harmed > 0));
  const calm = helps || after === 0 ? await workWithoutFaults(runner, base, changed) : [];
  const lostWork = [...calm.filter(isStopped), ...lostWithFaults(old, fresh)];
  const [ifHelpful, otherwise] =
    after > 0 ? (["reduces", "fails"] as const) : (["prevents", "unclear"] as const);
  const prices = pricesOf(old, fresh);
  const { before: lostBefore, after: lostAfter } = medians(
    old,
    fresh,
    ({ outcome }) => outcome.existing?.lost ?? 0,
  );
  const cost = lostAfter > lostBefore ? "loses-records" : costOf(lostWork, prices);
  const isRarer = fewer.harmed * more.timings < more.harmed * fewer.timings;
  const doubt = !isChecked || fewer.timings === 0 ? "unchecked" : differs ? "other-cause" : "luck";
  const objection = isLess || isRarer ? (cost ?? (helps ? null : doubt)) : null;
  const recordBytes = recordBytesOf(old[0]?.outcome);
  const hit = fresh.flatMap(({ targets = [] }) => targets);
  const escapes = escapesOf(base.twin.scenario, changed.twin.scenario, hit);
  return {
    effect: cost !== null ? "fails" : helps ? ifHelpful : otherwise,
    ...(objection && { objection }),
    with: fewer,
    without: more,
    harm: {
      unit,
      before,
      after,
      least: Math.min(...fresh.map(amount)),
      ...(recordBytes && { recordBytes }),
    },
    lostWork,
    prices,
    measured: {
      work: [
        ...calm,
        ...(["written", "unread"] as const).map((measure) => ({
          measure,
          ...medians(old, fresh, ({ work }) => work[measure]),
          hasFaults: true,
        })),
      ],
      costs: (Object.keys(PRICES) as Price["measure"][]).map((measure) => ({
        measure,
        ...medians(old, fresh, ({ outcome }) => PRICES[measure](outcome)),
      })),
    },
    ...(escapes.length > 0 && { escapes }),
  };
}

function costOf(lostWork: readonly LostWork[], prices: readonly Price[]): Objection | null {
  if (lostWork.some(({ hasFaults }) => !hasFaults)) return "stops-work";
  if (prices.some(({ measure }) => measure === "lost")) return "loses-records";
  return lostWork.length > 0 ? "less-work" : null;
}

function medians(
  old: readonly TwinResult[],
  fresh: readonly TwinResult[],
  figure: (result: TwinResult) => number,
): Figures {
  const median = (results: readonly TwinResult[]): number =>
    results.map(figure).sort((a, b) => a - b)[results.length >> 1] ?? 0;
  return { before: median(old), after: median(fresh) };
}

/** Returns both medians if a figure is higher in every timing of `fresh` than in any of `old`. */
function increase(
  old: readonly TwinResult[],
  fresh: readonly TwinResult[],
  figure: (result: TwinResult) => number,
  isTime = false,
): Figures | null {
  const [low, high] = [old.map(figure), fresh.map(figure)];
  const { before, after } = medians(old, fresh, figure);
  const looksSame = isTime && briefly(before) === briefly(after);
  return Math.min(...high) > Math.max(...low) && !looksSame ? { before, after } : null;
}

function lostWithFaults(old: readonly TwinResult[], fresh: readonly TwinResult[]): LostWork[] {
  const gain = increase(fresh, old, ({ work }) => work.written);
  const unread = increase(old, fresh, ({ work }) => work.unread);
  const written = gain && { before: gain.after, after: gain.before };
  return [
    ...(written ? [{ measure: "written" as const, ...written, hasFaults: true }] : []),
    ...(unread ? [{ measure: "unread" as const, ...unread, hasFaults: true }] : []),
  ];
}

/** The faults may destroy all work either way. Only a trial without them shows what a change stops. */
async function workWithoutFaults(runner: Runner, base: Arm, changed: Arm): Promise<LostWork[]> {
  const calm = ({ twin }: Arm): Arm["twin"] => {
    const { admin } = twin.scenario;
    return { ...twin, scenario: { ...withDisturbances(twin.scenario, []), admin } };
  };
  const [old, fresh] = (await runner.run([calm(base), calm(changed)])).map(({ work }) => work) as [
    Work,
    Work,
  ];
  return (["written", "failures", "unread"] as const).map((measure) => ({
    measure,
    before: old[measure],
    after: fresh[measure],
    hasFaults: false,
  }));
}

function isStopped({ measure, before, after }: LostWork): boolean {
  return measure === "written" ? after === 0 && before > 0 : after > 0 && before === 0;
}

function pricesOf(old: readonly TwinResult[], fresh: readonly TwinResult[]): Price[] {
  const hasMedian = [...old, ...fresh].every(({ outcome }) => outcome.acknowledged >= FEWEST_SENDS);
  return (Object.keys(PRICES) as Price["measure"][]).flatMap((measure) => {
    if (measure === "latency" && !hasMedian) return [];
    const isTime = !(measure in MEASURES) || isDuration(measure as Measure);
    const figures = increase(old, fresh, ({ outcome }) => PRICES[measure](outcome), isTime);
    return figures === null ? [] : [{ measure, ...figures }];
  });
}
