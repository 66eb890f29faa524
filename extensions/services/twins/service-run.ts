/** The twins that a trial of services runs by itself, and what it reads from them. */

import { type Twin, type TwinOptions, twinOptions } from "../../../src/analysis/twins/twin.ts";
import { worldSeed } from "../../../src/scenario/applications/crashes.ts";
import type { Micros } from "../../../src/sim/index.ts";
import type { OptionsOf } from "../../../src/trial/options.ts";
import type { TrialResult } from "../../../src/trial/result.ts";
import type { Applications } from "../host/applications.ts";

/** A trial that has ended. */
export interface ServiceRun {
  readonly result: TrialResult;
  readonly applications: Applications;
}

/** True if the scenario fails on the differences that are otherwise only limits of a pass. */
export function isStrict({ result }: ServiceRun): boolean {
  const { strict = false } = result.scenario.compare || {};
  return strict;
}

/** The changes to a twin that only the services make. */
export interface ServiceChanges {
  /** True if every sequence starts with a gap, which shows the fields that it numbers. */
  readonly advancesSequences?: boolean;
  readonly advancesSequencesAt?: Micros;
  /** True if the applications and databases have other clocks and random numbers, at the same timing. */
  readonly hasOtherNoise?: boolean;
  /** True if all random numbers are new from the start of the load, including the network's latencies. */
  readonly branchesAtLoad?: boolean;
}

/** What a twin changes. By default, it has no faults and the trial's seed and date. */
export type TwinChanges = Partial<Twin> & Pick<Twin, "scenario"> & ServiceChanges;

export type RunTwin = (changes: TwinChanges) => ServiceRun;

/** The twins that have run with the applications' present code. The most recently used one is last. */
export type KnownTwins = Map<string, ServiceRun>;

/** A twin, its controls, and a few with other inputs, another order or a crash. */
const TWINS_KEPT = 14;

/** A twin has the backend of its trial, but none of its listeners, limits or custom parts. */
export function twinsOf(
  trial: OptionsOf<never> & { readonly knownTwins?: KnownTwins },
  run: (options: TwinOptions) => ServiceRun,
): RunTwin {
  const { variant = null, startDate, cluster, extensions, knownTwins = new Map() } = trial;
  return (changes) => {
    const seed = worldSeed(trial.seed, changes.scenario);
    const wanted = {
      seed,
      variant,
      plan: { faults: [] },
      ...(startDate !== undefined && { startDate }),
      ...changes,
    };
    const key = JSON.stringify(wanted);
    const twin: ServiceRun =
      knownTwins.get(key) ??
      run(twinOptions(wanted, { ...(extensions && { extensions }), ...(cluster && { cluster }) }));
    // No other trial has the same faults, unless they are aimed at a twin's load.
    if (wanted.plan.faults.length > 0 && changes.load === undefined) return twin;
    knownTwins.delete(key);
    knownTwins.set(key, twin);
    for (const old of [...knownTwins.keys()].slice(0, -TWINS_KEPT)) knownTwins.delete(old);
    return twin;
  };
}
