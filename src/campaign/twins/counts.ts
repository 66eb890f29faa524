/** Runs a twin under several timings, and decides whether two such counts differ by more than luck. */

import type { Twin } from "../../analysis/twins/twin.ts";
import type { Micros } from "../../sim/index.ts";
import { chanceOfDifference } from "../results/odds.ts";
import type { TwinResult } from "./twin-job.ts";
import type { TwinRunner } from "./twin-runner.ts";

export interface Count {
  readonly harmed: number;
  /** The timings that gave an answer. */
  readonly timings: number;
  readonly inconclusive: number;
}

/** A twin, and the time from which its timings differ. */
export interface Arm {
  readonly twin: Twin;
  readonly from: Micros;
}

export type Runner = Pick<TwinRunner, "run">;

/** Four of four against none of four happens by luck once in 70 times. */
const FEWEST_TIMINGS = 4;
const MOST_TIMINGS = 16;
const LUCK = 0.025;

/** The trial's own timing is never among them, because it was selected for its harm. */
export function runTimings(
  runner: Runner,
  { twin, from }: Arm,
  timings: number = FEWEST_TIMINGS,
): Promise<TwinResult[]> {
  return runner.run(
    Array.from({ length: timings }, (_, i) => ({ ...twin, timing: { from, number: i + 1 } })),
  );
}

export async function countHarm(runner: Runner, arm: Arm, timings?: number): Promise<Count> {
  const results = await runTimings(runner, arm, timings);
  const inconclusive = results.filter(({ isHarmed }) => isHarmed === null).length;
  const harmed = results.filter(({ isHarmed }) => isHarmed).length;
  return { harmed, timings: results.length - inconclusive, inconclusive };
}

export function isCertain({ harmed, timings, inconclusive }: Count): boolean {
  return harmed === timings && inconclusive === 0;
}

/** True if at least `least` of the usual timings have the harm. It stops if the first ones rule that out. */
export async function recursIn(runner: Runner, arm: Arm, least: number): Promise<boolean> {
  const first = await countHarm(runner, arm, FEWEST_TIMINGS - least + 1);
  return first.harmed > 0 && (await countHarm(runner, arm)).harmed >= least;
}

export interface Comparison {
  readonly more: Count;
  readonly fewer: Count;
  /** True if the harm is more frequent in `more` than luck explains. */
  readonly differs: boolean;
}

/** Adds timings for as long as the counts suggest a difference without proving it. */
export async function compareArms(runner: Runner, first: Arm, second: Arm): Promise<Comparison> {
  for (let timings = FEWEST_TIMINGS; ; timings *= 2) {
    const more = await countHarm(runner, first, timings);
    const fewer = await countHarm(runner, second, timings);
    const differs =
      chanceOfDifference([more.harmed, more.timings], [fewer.harmed, fewer.timings]) < LUCK;
    const isSuggestive = more.harmed * fewer.timings > fewer.harmed * more.timings;
    if (differs || !isSuggestive || timings >= MOST_TIMINGS) return { more, fewer, differs };
  }
}
