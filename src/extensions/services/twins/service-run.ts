/** The twins that a trial of services runs by itself, and what it reads from them. */

import { worldSeed } from "../../../scenario/applications/crashes.ts";
import type { OptionsOf } from "../../../trial/options.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { type Twin, type TwinOptions, twinOptions } from "../../../trial/twins/twin.ts";
import type { Applications } from "../host/applications.ts";

/** A trial that has ended. */
export interface ServiceRun {
  readonly result: TrialResult;
  readonly applications: Applications;
}

/** What a twin changes. By default, it has no faults and the trial's seed and date. */
export type TwinChanges = Partial<Twin> &
  Pick<Twin, "scenario"> & { readonly advancesSequences?: boolean };

export type RunTwin = (changes: TwinChanges) => ServiceRun;

/** The twins that have run with the applications' present code. The most recently used one is last. */
export type KnownTwins = Map<string, ServiceRun>;

/** A twin, its controls, and a few with other inputs or another order. */
const TWINS_KEPT = 10;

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
    // No other trial has the same faults.
    if (wanted.plan.faults.length > 0) return twin;
    knownTwins.delete(key);
    knownTwins.set(key, twin);
    for (const old of [...knownTwins.keys()].slice(0, -TWINS_KEPT)) knownTwins.delete(old);
    return twin;
  };
}
