/**
 * Makes a small case less dependent on its seed. If it fails under few other seeds, this tries
 * other delays and durations and keeps those that fail most often. Such a case is also more likely
 * to reproduce in later versions, whose random choices differ.
 */
import type { Fault } from "../../faults/plan.ts";
import { MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";
import { type Case, withFaults, withSeed } from "./case.ts";
import { type Best, OTHER_SEEDS, type Search } from "./search.ts";
import { timesOf, warped } from "./times.ts";

/** Failing under this many other seeds is good enough. */
const ENOUGH = 4;
const TRIED_SEEDS = 5;
const MOST_VARIATIONS = 16;

export function* settle(best: Best): Search {
  const start = best.case;
  let chosen = start;
  let most = yield* failures(start, 0);
  for (const candidate of variations(start)) {
    if (most >= ENOUGH) break;
    const count = yield* failures(candidate, most);
    if (count <= most) continue;
    most = count;
    chosen = candidate;
  }
  // Counting left the last failing candidate as the best case, so restore the chosen one.
  if (yield withSeed(chosen, start.seed)) return chosen !== start;
  for (const seed of OTHER_SEEDS) if (yield withSeed(chosen, seed)) return true;
  return false;
}

/** Counts the other seeds under which the case fails, stopping once the count cannot exceed `best`. */
function* failures(candidate: Case, best: number): Search<number> {
  let count = 0;
  const seeds = OTHER_SEEDS.filter((seed) => seed !== candidate.seed).slice(0, TRIED_SEEDS);
  for (const [i, seed] of seeds.entries()) {
    if (count + (seeds.length - i) <= best) return count;
    if (yield withSeed(candidate, seed)) count++;
  }
  return count;
}

function variations(from: Case): Case[] {
  const cases: Case[] = [];
  const { faults } = from.scenario;
  if (faults.length > 0) {
    cases.push(longer(from, () => true, 1.5));
    for (let i = 0; i < faults.length && faults.length > 1; i++) {
      cases.push(longer(from, (j) => i === j, 1.5));
    }
  }
  const times = timesOf(from);
  for (const by of [500 * MILLISECOND, 3 * SECOND]) {
    for (let i = 1; i < times.length; i++) cases.push(widened(from, times[i] as Micros, by));
  }
  return cases.slice(0, MOST_VARIATIONS);
}

function longer(from: Case, which: (i: number) => boolean, factor: number): Case {
  return withFaults(from, (fault, i) => {
    if (!which(i) || fault.duration === null || fault.duration === 0) return fault;
    const duration = Math.round((fault.duration * factor) / MILLISECOND) * MILLISECOND;
    return { ...fault, duration } as Fault;
  });
}

/** Delays everything from `time` onward. */
function widened(from: Case, time: Micros, by: Micros): Case {
  return warped(from, (at) => (at >= time ? at + by : at));
}
