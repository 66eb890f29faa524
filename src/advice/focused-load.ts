/** Cuts a trial's load down to the place and the time of its harm, which makes most reruns far cheaper. */

import { sendsOf, sendTime, withSends } from "../analysis/shrink/case.ts";
import { withExplicitSends } from "../analysis/shrink/explicit.ts";
import { hasCapacity, hasThrottles } from "../scenario/cluster/traffic-limits.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { type Micros, SECOND } from "../sim/index.ts";
import { harmFindings } from "../trial/failure/findings.ts";
import type { Sought } from "../trial/failure/sought.ts";
import type { TrialResult } from "../trial/result.ts";
import type { Trial } from "../trial/trial.ts";

export interface FocusedLoad {
  /** Names such as `orders-0`. */
  readonly partitions: readonly string[];
  /** They send the trial's records for those partitions at the same times, until shortly after the harm. */
  readonly producers: Scenario["producers"];
}

interface Place {
  readonly partition: string;
  readonly until: Micros;
}

/** With fewer records, a rerun spends its time on the cluster. */
const FEWEST_RECORDS = 2_000;
/** Under another timing, the harm may come this much later. */
const MARGIN: Micros = 3 * SECOND;

/** Returns null if that would not halve the load, or if the other records may have a part in the harm. */
export function focusedLoadOf(trial: Trial, result: TrialResult, harm: Sought): FocusedLoad | null {
  const { scenario, seed, phases } = result;
  const places = placesOf(harm, result);
  const isShared = hasCapacity(scenario) || hasThrottles(scenario) || scenario.apps.length > 0;
  if (isShared || places.length === 0) return null;
  const loadFrom = phases[0]?.to ?? 0;
  const whole = withExplicitSends({ scenario, seed, origins: [] }, { trial, loadFrom });
  const all = sendsOf(whole);
  if (all.length < FEWEST_RECORDS) return null;
  const focusOn = (chosen: readonly Place[]): FocusedLoad | null => {
    const partitions = new Set(chosen.map(({ partition }) => partition));
    const end = Math.max(...chosen.map(({ until }) => until)) + MARGIN - loadFrom;
    const kept = all.filter(({ send }) => partitions.has(send.to) && sendTime(send) <= end);
    if (2 * kept.length > all.length) return null;
    return { partitions: [...partitions], producers: withSends(whole, kept).scenario.producers };
  };
  // If the harm is nearly everywhere, its worst place stands for the others.
  return focusOn(places) ?? focusOn(places.slice(0, 1));
}

/** The worst comes first. */
function placesOf(sought: Sought, result: TrialResult): Place[] {
  const { partition } = sought;
  if (sought.kind === "outage") return partition === null ? [] : [{ partition, until: sought.to }];
  if (sought.kind !== "loss" && sought.kind !== "duplicate" && sought.kind !== "reorder") return [];
  return harmFindings(sought.kind, result).flatMap(({ records }) =>
    records ? { partition: records.partition, until: records.acknowledged?.[1] ?? Infinity } : [],
  );
}
