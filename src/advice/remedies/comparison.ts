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
import type { HarmName } from "../../trial/outcome/harm-names.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { briefly } from "../../trial/phrases.ts";
import { type Amount, recordBytesOf } from "../../trial/volume.ts";
import { isDuration, MEASURES, type Measure } from "../measures.ts";
import { type Escape, escapesOf } from "./escape.ts";
import { amountsOfHarm, amountsOfMeasure } from "./existing-amounts.ts";

const PRICES = {
  ...MEASURES,
  latency: (outcome: Outcome): number => outcome.latency.p50,
  underReplicated: ({ topicHealth }: Outcome): number => topicHealth?.user.underReplicated ?? 0,
  internalUnderReplicated: ({ topicHealth }: Outcome): number =>
    topicHealth?.internal.underReplicated ?? 0,
};

const HARM_FIGURES = {
  ...MEASURES,
  longestOutage: (outcome: Outcome): number => outcome.longestOutage,
};

/** The figures that also measure a harm, besides the amount of the finding itself. */
const FIGURES_OF: { readonly [Harm in HarmName]: readonly HarmFigure["measure"][] } = {
  loss: ["lost", "unreadable"],
  duplicate: ["duplicated"],
  reorder: ["outOfOrder"],
  skip: ["skipped"],
  reprocessed: ["reprocessed"],
  "failed-send": ["failedSends"],
  outage: ["longestOutage", "noWrites", "noReads"],
  lag: [],
};

/** A median that rises by more than this share has risen, even if some timings do not show it. */
const NOISE = 0.05;

/** With fewer, as in a shrunk trial, the median latency is that of the sends that met the fault. */
const FEWEST_SENDS = 20;

/** A figure without the change, and with it. */
export interface Figures {
  readonly before: number;
  readonly after: number;
  /** The same two counts of records with their volumes. Present if either includes existing data. */
  readonly amounts?: readonly [before: Amount, after: Amount];
}

/** A measure that was worse in every timing with the change than in any without it, with both medians. */
export interface Price extends Figures {
  readonly measure: keyof typeof PRICES;
}

/** A figure of the harm in question, with its medians. */
export interface HarmFigure extends Figures {
  readonly measure: keyof typeof HARM_FIGURES;
}

/** A way in which the clients got less of their work done. */
export interface LostWork extends Figures {
  readonly measure: keyof Work;
  readonly hasFaults: boolean;
}

export type Objection =
  | "stops-work"
  | "fills-disk"
  | "more-harm"
  | "less-work"
  | "loses-records"
  | "unchecked"
  | "other-cause"
  | "luck";

export interface RemedyComparison {
  /**
   * `prevents`: no timing has any of the harm. `reduces`: it is smaller or rarer than luck explains.
   * `unclear`: it did not occur, but luck can explain that. A change always `fails` if it has
   * `lostWork`, loses more records, or makes any figure of the harm larger.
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
  /** The other figures of the same harm that are larger with the change. Absent if there are none. */
  readonly moreHarm?: readonly HarmFigure[];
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

/** Returns a runner in whose results the longest outage, at any time, stands for a sought one. */
export function withOutageAtAnyTime(runner: Runner, sought: Sought): Runner {
  if (sought.kind !== "outage") return runner;
  const atAnyTime = (result: TwinResult): TwinResult => {
    const amount = result.outcome.longestOutage;
    return { ...result, amount, isHarmed: amount >= sought.atLeast || result.isHarmed };
  };
  return { run: async (twins) => (await runner.run(twins)).map(atAnyTime) };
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
  // A procedure that no longer finishes has left out some of its steps.
  const isCutShort = fresh.some(isUnfinished) && !old.some(isUnfinished);
  const isChecked = !isCutShort && fresh.every(({ outcome }) => outcome.isReadBackSkipped !== true);
  const isLess = isVisiblyLess({ unit, before, after });
  const isSmaller =
    isLess &&
    isChecked &&
    fewer.timings > 0 &&
    increase(fresh, old, amount, unit === "microseconds" || unit === "latency") !== null;
  const helps = isSmaller || (differs && !isCutShort && (isLess || fewer.harmed > 0));
  const moreHarm = largerFigures(old, fresh, sought);
  const isWorse = moreHarm.length > 0 || isVisiblyLess({ unit, before: after, after: before });
  const mayBeAdvised = !isWorse && (helps || after === 0);
  const pair = mayBeAdvised ? await runWithoutFaults(runner, base, changed) : null;
  const calm = pair ? workOf(pair) : [];
  const lostWork = [...calm.filter(isStopped), ...lostWithFaults(old, fresh)];
  const [ifHelpful, otherwise] =
    after > 0 ? (["reduces", "fails"] as const) : (["prevents", "unclear"] as const);
  const prices = pricesOf(old, fresh);
  const cost = isWorse ? "more-harm" : costOf(lostWork, prices, pair);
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
      ...amountsOfHarm(sought, old, fresh),
      least: Math.min(...fresh.map(amount)),
      ...(recordBytes && { recordBytes }),
    },
    ...(moreHarm.length > 0 && { moreHarm }),
    lostWork,
    prices,
    measured: measuredIn(old, fresh, calm),
    ...(escapes.length > 0 && { escapes }),
  };
}

function measuredIn(
  old: readonly TwinResult[],
  fresh: readonly TwinResult[],
  calm: readonly LostWork[],
): RemedyComparison["measured"] {
  return {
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
      ...amountsOfMeasure(measure, old, fresh),
    })),
  };
}

function isUnfinished(result: TwinResult): boolean {
  return result.isUnfinished === true;
}

function largerFigures(
  old: readonly TwinResult[],
  fresh: readonly TwinResult[],
  { about }: Sought,
): HarmFigure[] {
  return (about ? FIGURES_OF[about] : []).flatMap((measure) => {
    const figure = ({ outcome }: TwinResult): number => HARM_FIGURES[measure](outcome);
    const isTime = about === "outage";
    const { before, after } = medians(old, fresh, figure);
    const isFarAbove =
      after > (1 + NOISE) * before && !(isTime && briefly(before) === briefly(after));
    return isFarAbove || increase(old, fresh, figure, isTime)
      ? { measure, before, after, ...amountsOfMeasure(measure, old, fresh) }
      : [];
  });
}

/** The reruns without and with a change. */
type Pair = readonly [old: TwinResult, fresh: TwinResult];

function hasFullDisk({ outcome: { disks = [] } }: TwinResult): boolean {
  return disks.some(({ bytes, size }) => bytes >= size);
}

function costOf(
  lostWork: readonly LostWork[],
  prices: readonly Price[],
  calm: Pair | null,
): Objection | null {
  if (calm && lostWork.some(({ hasFaults }) => !hasFaults))
    return hasFullDisk(calm[1]) && !hasFullDisk(calm[0]) ? "fills-disk" : "stops-work";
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
async function runWithoutFaults(runner: Runner, base: Arm, changed: Arm): Promise<Pair> {
  const calm = ({ twin }: Arm): Arm["twin"] => {
    const { admin } = twin.scenario;
    return { ...twin, scenario: { ...withDisturbances(twin.scenario, []), admin } };
  };
  return (await runner.run([calm(base), calm(changed)])) as [TwinResult, TwinResult];
}

function workOf([{ work: old }, { work: fresh }]: Pair): LostWork[] {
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
    return figures === null
      ? []
      : [{ measure, ...figures, ...amountsOfMeasure(measure, old, fresh) }];
  });
}
