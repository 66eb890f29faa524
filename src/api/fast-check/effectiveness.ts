/** Verifies that everything a user wrote in a property takes effect. */

import * as fc from "fast-check";
import type { Fault } from "../../faults/plan.ts";
import { type Requirement, untested } from "../../scenario/requirement.ts";
import { formatUnfired, whyNotInjected, whyUnfired } from "../../trial/judge/warnings.ts";
import type { Trial } from "../../trial/trial.ts";
import { getOrCreate } from "../../util/maps.ts";
import { type GeneratedTrial, inTimeOrder } from "./generated-scenario.ts";
import { IGNORED_INPUTS, limitsBeyondLoad, replacedCluster } from "./ignored-input.ts";
import { kindOfAction } from "./operator-actions.ts";
import { hasLongFault, nameOfInput, type Origin, originOf, writtenNames } from "./origins.ts";
import type { Trials } from "./trials.ts";
import { unmetByObservation, unmetBySetting, unmetByVariant } from "./unused-settings.ts";

/** A fault or an operator action of a finished trial. */
export interface Attempt {
  readonly type: "fault" | "action";
  /** Its index in the part `faults` or `actions`. */
  readonly position: number;
  /** Such as `kill` or `reassign`. */
  readonly kind: string;
  /** Undefined if the user wrote it. */
  readonly origin: Origin | undefined;
  /** Describes why it had no effect, or is null if it had one. */
  readonly problem: string | null;
  /** True if it was at least carried out. An armed fault may still find nothing to act on. */
  readonly isApplied: boolean;
  /** True if it found something to act on. */
  readonly hasFired: boolean;
  /** The pieces of input that it exercises, such as its kind and its trigger. */
  readonly inputs: readonly string[];
}

/**
 * Call it before the trial starts, and call the returned function after it has ended. `firstAction` is the
 * position of the property's actions in the scenario's `admin`.
 */
export function watchAttempts(
  generated: GeneratedTrial,
  trial: Trial,
  firstAction: number,
): () => Attempt[] {
  // A request for elections in all partitions also succeeds if none needs one.
  let hasElected = false;
  if (generated.actions.some(({ elect }) => elect !== undefined)) {
    const observers = trial.cluster.derived ?? trial.world.observers;
    observers.on("PartitionLeaderElected", ({ topic, partition, strategy }, _node, at) => {
      if (strategy === "preferred" || strategy === "unclean")
        hasElected ||= trial.operator.electing(`${topic}-${partition}`, at) !== undefined;
    });
  }
  return () => attemptsOf(generated, trial, hasElected, firstAction);
}

function attemptsOf(
  { faults, actions }: GeneratedTrial,
  trial: Trial,
  hasElected: boolean,
  firstAction: number,
): Attempt[] {
  const { scenario, injector, operator } = trial;
  const problems = operator.problemsOf(scenario.admin).slice(firstAction);
  return [
    ...inTimeOrder(faults).map((written, i): Attempt => {
      const fault = scenario.faults[i] as Fault;
      const reason = whyUnfired(fault, injector);
      const problem = reason === null ? null : formatUnfired(fault, reason);
      const isApplied = whyNotInjected(fault, injector) === null;
      const hasFired = reason === null || reason.outcome === "took effect only in part";
      return {
        type: "fault",
        position: faults.indexOf(written),
        kind: fault.kind,
        origin: originOf(written),
        problem,
        isApplied,
        hasFired,
        inputs: [
          nameOfInput("fault kind", fault.kind),
          ...(written.when === undefined ? [] : [nameOfInput("trigger", written.when)]),
          ...(originOf(written)?.options ?? []),
        ],
      };
    }),
    ...inTimeOrder(actions).map((action, i): Attempt => {
      const kind = kindOfAction(action);
      const problem = problems[i] ?? null;
      return {
        type: "action",
        position: actions.indexOf(action),
        kind,
        origin: originOf(action),
        problem,
        isApplied: !problem,
        hasFired: kind === "elect" ? hasElected : !problem,
        inputs: [nameOfInput("operator action", kind)],
      };
    }),
  ];
}

/** True if a step of shrinking keeps a fault that no longer fires, or keeps only faults that never did. */
export function disablesFault(before: readonly Attempt[], after: readonly Attempt[]): boolean {
  const faultsOf = (attempts: readonly Attempt[]): Attempt[] =>
    attempts.filter(({ type }) => type === "fault");
  const fired = (attempts: readonly Attempt[]): number =>
    faultsOf(attempts).filter(({ hasFired }) => hasFired).length;
  const { length } = faultsOf(after);
  if (length === 0 || fired(after) >= fired(before)) return false;
  return fired(after) === 0 || length === faultsOf(before).length;
}

/** An option that has missed this often, and never taken effect, is not missing by chance. */
const MAX_MISSES = 30;
/** A few samples usually show that an input has an effect, and generating them all takes long. */
const SAMPLES = [8, 200];

/** Follows the runs of one property. */
export class Effectiveness {
  readonly #trials: Trials;
  readonly #samples = new Map<number, readonly GeneratedTrial[]>();
  /** By option: how often it has missed, or null once it has taken effect. */
  readonly #misses = new Map<string, number | null>();

  constructor(trials: Trials) {
    this.#trials = trials;
  }

  /** Describes input that none of the generated trials would use, or returns null. */
  ignoredInput(trial: GeneratedTrial, variant: string | undefined): string | null {
    const needs = variant === undefined ? null : this.#unmet(trial, unmetByVariant, variant);
    if (needs !== null) return `The variant ${variant} has no effect. It needs ${needs}.`;
    const ofCluster = this.#trials.hasOwnCluster ? [replacedCluster] : [];
    const find = [...IGNORED_INPUTS, ...ofCluster, limitsBeyondLoad(trial)].find(
      (find) => find(trial) !== null && this.#holdsForAll((one) => find(one) !== null),
    );
    return find?.(trial) ?? null;
  }

  /** Describes a setting that Kafka would have no use for in any of these trials, or returns null. */
  unusedSetting(trial: GeneratedTrial): string | null {
    for (const name of writtenNames(trial.settings)) {
      const needs = this.#unmet(trial, unmetBySetting, name);
      if (needs !== null) return `The setting ${name} has no effect. It needs ${needs}.`;
    }
    for (const { set = {} } of trial.actions.filter((action) => !originOf(action)?.isBackground)) {
      const afterAction: typeof unmetBySetting = (name, one) =>
        unmetBySetting(name, { ...one, settings: { ...one.settings, ...set } });
      for (const name of Object.keys(set)) {
        const needs = this.#unmet(trial, afterAction, name);
        if (needs !== null)
          return `An operator action sets ${name} to no effect. It needs ${needs}.`;
      }
    }
    return null;
  }

  /** The subscriptions to observations that none of the clusters can emit. */
  impossibleObservations(trial: GeneratedTrial, kinds: Iterable<string>): Requirement[] {
    return [...kinds].flatMap((kind) => {
      const needs = this.#unmet(trial, unmetByObservation, kind);
      if (needs === null) return [];
      return untested(
        { kind: "check", name: kind },
        { reason: `An invariant never receives ${kind}`, remedy: `Run it on ${needs}` },
      );
    });
  }

  /** Counts a run's misses, and returns the generators' options that have always missed. */
  futileOptions(attempts: readonly Attempt[]): Requirement[] {
    const futile = new Map<string, Requirement>();
    for (const { type, origin, isApplied } of attempts) {
      for (const option of origin?.options ?? []) {
        const before = this.#misses.get(option);
        const misses = isApplied || before === null ? null : (before ?? 0) + 1;
        this.#misses.set(option, misses);
        const reason = `In ${MAX_MISSES} attempts, ${option} never took effect`;
        const remedy = "Correct or remove it, or set allowMisses";
        if (misses === null || misses < MAX_MISSES) futile.delete(option);
        else futile.set(option, untested({ kind: type, name: option }, { reason, remedy }));
      }
    }
    return [...futile.values()];
  }

  /** It is enough that some of the generated clusters and workloads have what `name` needs. */
  #unmet(trial: GeneratedTrial, unmetBy: typeof unmetBySetting, name: string): string | null {
    const needs = unmetBy(name, trial);
    const isOmitted = ({ settings }: GeneratedTrial) =>
      unmetBy === unmetBySetting && settings[name as keyof typeof settings] === undefined;
    const isUnmet = (one: GeneratedTrial) => isOmitted(one) || unmetBy(name, one) !== null;
    return needs !== null && this.#holdsForAll(isUnmet) ? needs : null;
  }

  #holdsForAll(test: (trial: GeneratedTrial) => boolean): boolean {
    return SAMPLES.every((count) => this.#sampled(count).every(test));
  }

  /** Trials with a long fault are left out, because their extended load is the exception. */
  #sampled(numRuns: number): readonly GeneratedTrial[] {
    return getOrCreate(this.#samples, numRuns, () =>
      fc
        .sample(this.#trials, { seed: 1, numRuns, path: "", examples: [] })
        .filter(({ faults }) => !hasLongFault(faults)),
    );
  }
}
