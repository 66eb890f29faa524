/**
 * Shrinks a failing trial to a minimal one by reducing faults, nodes, partitions, clients, records,
 * times and configs while the failure stays the same one.
 *
 * `findSought` decides whether a failure is the same. If a check on an application only failed
 * because of the faults, the reduced case must also pass without its faults. Otherwise a reduction could
 * break the application by itself, such as by removing the keys that it relies on.
 *
 * Shrinking is deterministic. The result is fully explicit, with faults by name and time,
 * individual records and replicas by broker, so none of it is sampled at run time.
 */

import { isCustomCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import type { Fault, FaultPlan } from "../../faults/plan.ts";
import { withOwnRelease } from "../../scenario/cluster/kafka-release.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import { contradictions } from "../../scenario/validation/contradictions.ts";
import { conditionsIn } from "../../trial/failure/requirements.ts";
import { rejectedActionsIn } from "../../trial/judge/judge.ts";
import type { TrialExtension } from "../../trial/options.ts";
import {
  type Attempted,
  type AttemptOptions,
  attemptCase,
  attemptInput,
  type Finished,
  judged,
  type Outcome,
} from "./attempt.ts";
import { type Case, digestOf, withFaults } from "./case.ts";
import { differencesBetween, type ShrinkDifference } from "./differences.ts";
import { caseOf, explicitFaults, sinceLoad } from "./explicit.ts";
import { shrinkPasses } from "./passes.ts";
import { type Best, OTHER_SEEDS, type Search } from "./search.ts";
import { settingsGuard } from "./settings.ts";

import { needsWholeTrial, type ShrinkTarget } from "./target.ts";
import { preferReliable } from "./timings.ts";

export type { ShrinkDifference, ShrinkTarget };

/** The failing trial to shrink, and the finding to preserve. */
export interface ShrinkRequest {
  /** The scenario of the failing trial. */
  readonly scenario: ResolvedScenario;
  /** The seed of the failing trial. */
  readonly seed: string;
  /** The name of the bug that was planted in the model, or null. */
  readonly variant: string | null;
  /** Explicit faults at absolute times, as in a failure file, or null to use the scenario's. */
  readonly plan: FaultPlan | null;
  /** The finding that must still occur. */
  readonly target: ShrinkTarget;
  /** Limits on the work that shrinking may do. */
  readonly budget?: ShrinkBudget;
  /**
   * By default, shrinking keeps the replication factors and the settings that Kafka's guarantees rest on, such
   * as `min.insync.replicas`. True keeps all settings and a quorum of three. False lets any of them change.
   */
  readonly keepSettings?: boolean;
  /** The cluster that trials run on. Defaults to the model. */
  readonly backend?: AttemptOptions["backend"];
  /** Recognizes the error with which the backend rejects a reduced scenario. That reduction is skipped. */
  readonly isUnsupported?: (error: unknown) => boolean;
}

/** Limits on the work that shrinking may do. */
export interface ShrinkBudget {
  /** Maximum number of trials. Defaults to 1,000. */
  readonly attempts?: number;
  /** Maximum total events across all trials. Defaults to 30 million. */
  readonly events?: number;
}

/**
 * Progress so far: trials and events used, and the current size of the case next to the original's.
 */
export interface ShrinkProgress {
  /** The number of trials that have run so far. */
  readonly attempts: number;
  /** The number of events that those trials simulated. */
  readonly events: number;
  /** The number of faults in the original trial. */
  readonly faultsBefore: number;
  /** The number of faults in the smallest failing trial so far. */
  readonly faultsNow: number;
  /** The number of client operations in the original trial. */
  readonly operationsBefore: number;
  /** The number of client operations in the smallest failing trial so far. */
  readonly operationsNow: number;
}

/** The smallest failing trial found, with statistics about the search. */
export interface ShrinkResult {
  /** The finding that was kept, as in the request. */
  readonly target: ShrinkTarget;
  /**
   * The shrunk, resolved scenario. It has no nemesis, and fault times are relative to the start of
   * the load.
   */
  readonly scenario: Scenario;
  /** The scenario's faults as a plan, relative to the start of the load. */
  readonly plan: FaultPlan;
  /** A seed with which the shrunk trial fails. It may differ from the original seed. */
  readonly seed: string;
  /** The name of the bug that was planted in the model, or null. */
  readonly variant: string | null;
  /** The shrunk trial's finding. Use `stopAt` to end the trial there. */
  readonly finding: PublicFinding;
  /** The remaining faults, each of which is needed for the finding. Empty unless `complete`. */
  readonly necessary: readonly Fault[];
  /** The original faults that were not needed, with times relative to the start of the load. */
  readonly irrelevant: readonly Fault[];
  /** Every difference from the original trial, apart from the scenario's name and description. */
  readonly differences: readonly ShrinkDifference[];
  /** The number of faults in the original trial. */
  readonly faultsBefore: number;
  /** The number of faults in the shrunk trial. */
  readonly faultsAfter: number;
  /** Records sent, nonempty polls and requests of `zookeeperClients` before the finding. */
  readonly opsBefore: number;
  /** The same count as `opsBefore`, for the shrunk trial. */
  readonly opsAfter: number;
  /** The number of trials that shrinking ran. */
  readonly attempts: number;
  /** The number of events that those trials simulated. */
  readonly events: number;
  /** False if the search stopped before it ran out of reductions to try. */
  readonly complete: boolean;
  /** Set if fewer faults are enough in a rare timing. The `necessary` ones make it fail in most timings. */
  readonly fewestFaults?: number;
  /** How many other seeds (same plan, different latencies) were tried, and how many also failed. */
  readonly otherSeeds: { readonly tried: number; readonly failed: number };
}

/** Thrown by `shrink` and `Shrinker` if the original trial does not produce the target finding. */
export class NotReproduced extends Error {
  constructor({ check, clause }: ShrinkTarget, seed: string) {
    const under = clause === null ? "" : ` under ${clause}`;
    super(`seed ${seed} produces no finding of ${check}${under}`);
    this.name = "NotReproduced";
  }
}

/** Enough to try each fault individually when a dozen are necessary. */
const DEFAULT_ATTEMPTS = 1000;
const DEFAULT_EVENTS = 30_000_000;

/** Runs a `Shrinker` until it has finished, or until `onProgress` returns false. */
export function shrink(
  request: ShrinkRequest,
  onProgress?: (progress: ShrinkProgress) => boolean | undefined,
): ShrinkResult {
  return runToEnd(new Shrinker(request), onProgress);
}

export function runToEnd(
  shrinker: Shrinker,
  onProgress: Parameters<typeof shrink>[1],
): ShrinkResult {
  while (shrinker.step()) if (onProgress?.(shrinker.progress) === false) break;
  return shrinker.result();
}

/** Shrinks incrementally. Call `step` until it returns false, and then `result`. */
export class Shrinker {
  readonly #request: ShrinkRequest;
  readonly #backend: NonNullable<ShrinkRequest["backend"]>;
  readonly #best: Best;
  readonly #search: Search<boolean>;
  readonly #originalFaults: readonly Fault[];
  /** The scenario of the request, with the faults of its plan or nemesis. */
  readonly #original: Scenario;
  readonly #hasKeptSettings: (reduced: Scenario) => boolean;
  readonly #operationsBefore: number;
  readonly #maxEvents: number;
  readonly #sought: Outcome["sought"];
  /** True if the failure is not that of a built-in check, and does not occur without the faults. */
  readonly #needsFaults: boolean;
  /** The runs that did not have the finding. Later rounds of the passes suggest many of them again. */
  readonly #passed = new Set<string>();
  #attempts = 0;
  #events = 0;
  /** The next case to try, or null when the search has finished. */
  #next: Case | null;

  /**
   * Runs the original trial, unless the caller has it and the target needs all of it. Throws NotReproduced if
   * it does not produce the finding.
   */
  constructor(
    request: ShrinkRequest,
    extensions: readonly TrialExtension[] = [],
    original?: Finished,
  ) {
    this.#request = request;
    this.#backend = { extensions, ...request.backend };
    const { target, variant, seed, keepSettings } = request;
    const options: AttemptOptions = {
      backend: this.#backend,
      target,
      variant,
      lastPhase: "final reads",
      maxEvents: 50_000_000,
    };
    const { outcome, events } =
      original && needsWholeTrial(target)
        ? judged(original, options)
        : attemptInput(request, options);
    if (outcome === null) throw new NotReproduced(target, seed);
    this.#attempts = 1;
    this.#events = events;
    this.#maxEvents = 50_000 + Math.floor(events * 1.5);
    this.#originalFaults = explicitFaults(outcome);
    this.#operationsBefore = outcome.operations;
    this.#best = { case: caseOf(outcome), outcome };
    this.#sought = outcome.sought;
    this.#needsFaults =
      ((needsWholeTrial(target) && target.clause === null) || isCustomCheck(outcome.finding)) &&
      !this.#failsWithoutFaults(this.#best.case);
    const { duration, admin } = outcome.scenario;
    const scenario = { ...request.scenario.scenario, duration, admin };
    const plan = request.plan?.otherBoot ? outcome.trial.injector.recorded() : request.plan;
    const planned = plan?.faults.map((fault) => sinceLoad(fault, outcome.loadFrom));
    this.#original = {
      ...scenario,
      faults: planned ?? (scenario.nemesis ? [...this.#originalFaults] : scenario.faults),
    };
    const keeps = keepSettings === undefined ? "premises" : keepSettings ? "all" : "none";
    this.#hasKeptSettings = settingsGuard(scenario, keeps);
    this.#search = preferReliable(this.#best, (best) => shrinkPasses(best, keeps));
    this.#next = this.#take(this.#search.next());
  }

  get progress(): ShrinkProgress {
    const { case: current, outcome } = this.#best.finished ?? this.#best;
    return {
      attempts: this.#attempts,
      events: this.#events,
      faultsBefore: this.#originalFaults.length,
      faultsNow: current.scenario.faults.length,
      operationsBefore: this.#operationsBefore,
      operationsNow: outcome.operations,
    };
  }

  /** The smallest failing trial so far. Unlike `result`, this runs no trials. */
  get smallest(): Pick<ShrinkResult, "scenario" | "seed"> {
    const { case: current, outcome } = this.#best.finished ?? this.#best;
    const scenario = this.#described(current.scenario, outcome.finding);
    return { scenario: withMayFail(scenario, outcome), seed: current.seed };
  }

  /** Runs one trial. Returns false when there is nothing left to try or the budget is exhausted. */
  step(): boolean {
    const candidate = this.#next;
    if (candidate === null) return false;
    const { budget } = this.#request;
    if (this.#attempts >= (budget?.attempts ?? DEFAULT_ATTEMPTS)) return false;
    if (this.#events >= (budget?.events ?? DEFAULT_EVENTS)) return false;
    const fails = this.#attempt(candidate, this.#best);
    this.#next = this.#take(this.#search.next(fails));
    return this.#next !== null;
  }

  #take(result: IteratorResult<Case, boolean>): Case | null {
    return result.done === true ? null : result.value;
  }

  /** Returns whether the case produces the finding, and if so stores it in `best`. */
  #attempt(reduced: Case, best: Best, needsFaults: boolean = this.#needsFaults): boolean {
    // The scenario file will get its release's defaults when it is loaded, so the trial needs them too.
    const candidate = { ...reduced, scenario: withOwnRelease(reduced.scenario) };
    if (!this.#hasKeptSettings(candidate.scenario)) return false;
    // Such a case may still fail, but its scenario file would be rejected.
    const problems = ({ scenario }: Case): number => contradictions(scenario).length;
    if (problems(candidate) > problems(best.case)) return false;
    const isProbe = candidate.timing !== undefined;
    const { outcome, events } = this.#run(candidate, isProbe ? null : best.outcome.phase);
    if (events > 0) this.#attempts++;
    this.#events += events;
    if (isProbe) return outcome !== null;
    if (outcome === null || (needsFaults && this.#failsWithoutFaults(candidate))) return false;
    best.case = candidate;
    best.outcome = outcome;
    return true;
  }

  /** The control experiment for a case that is known to fail. */
  #failsWithoutFaults(failing: Case): boolean {
    if (failing.scenario.faults.length === 0) return true;
    const { outcome, events } = this.#run(
      withFaults(failing, () => null),
      null,
    );
    this.#events += events;
    return outcome !== null;
  }

  /** `phase` is when the finding has occurred so far. */
  #run(candidate: Case, phase: Outcome["phase"]): Attempted {
    const { target, variant, isUnsupported } = this.#request;
    const lastPhase = phase === "boot" || phase === "chaos" ? "chaos" : "final reads";
    const key = `${digestOf(candidate)} ${lastPhase}`;
    if (this.#passed.has(key)) return { outcome: null, events: 0 };
    try {
      const attempted = attemptCase(candidate, {
        target,
        sought: this.#sought,
        variant,
        backend: this.#backend,
        maxEvents: this.#maxEvents,
        lastPhase,
      });
      if (attempted.outcome === null) this.#passed.add(key);
      return attempted;
    } catch (error) {
      if (isUnsupported?.(error) === true) return { outcome: null, events: 0 };
      throw error;
    }
  }

  /** Gives the shrunk scenario its own name and description. It keeps no condition but that of the target. */
  #described({ failOn, ...scenario }: Scenario, { check, observed }: PublicFinding): Scenario {
    const { target, seed } = this.#request;
    const name = scenario.name.replace(/-shrunk$/, "");
    const under = target.clause === null ? "" : ` (${target.clause})`;
    return {
      ...scenario,
      ...(target.failOn &&
        conditionsIn(failOn).includes(target.failOn) && { failOn: [target.failOn] }),
      name: `${name}-shrunk`,
      description: `Shrunk from ${name}, seed ${seed}, to a minimal case for ${check}${under}: ${observed}`,
      // The scenario is expected to hold without the variant, or once the bug is fixed.
      expect: {
        verdict: "held",
        outside: target.clause === null ? [] : [target.clause],
        ...target.expected,
      },
    };
  }

  /**
   * Returns the best result so far. Runs a few more trials to count the other seeds under which it
   * fails.
   */
  result(): ShrinkResult {
    const { case: current, outcome } = this.#best.finished ?? this.#best;
    const { faults } = current.scenario;
    const { finished, fewestFaults } = this.#best;
    const complete = finished !== undefined;
    let failed = 0;
    let tried = 0;
    for (const seed of OTHER_SEEDS) {
      if (seed === current.seed) continue;
      tried++;
      // A seed that would fail without the faults too still fails.
      if (this.#attempt({ ...current, seed }, { case: current, outcome }, false)) failed++;
    }
    const scenario = this.#described(current.scenario, outcome.finding);
    const kept = new Set(current.origins);
    return {
      target: this.#request.target,
      scenario: withMayFail(scenario, outcome),
      plan: { faults },
      seed: current.seed,
      variant: this.#request.variant,
      finding: outcome.finding,
      // The last pass removed each fault individually, and the finding disappeared each time.
      necessary: complete ? faults : [],
      irrelevant: this.#originalFaults.filter((_, i) => !kept.has(i)),
      differences: differencesBetween(
        { scenario: this.#original, seed: this.#request.seed },
        { scenario, seed: current.seed },
      ),
      faultsBefore: this.#originalFaults.length,
      faultsAfter: faults.length,
      opsBefore: this.#operationsBefore,
      opsAfter: outcome.operations,
      attempts: this.#attempts,
      events: this.#events,
      complete,
      ...(fewestFaults !== undefined && { fewestFaults }),
      otherSeeds: { tried, failed },
    };
  }
}

/** A scenario file passes only if it allows for the actions that Kafka rejects. */
function withMayFail(scenario: Scenario, { trial }: Outcome): Scenario {
  const rejected = rejectedActionsIn(trial.world);
  const admin = scenario.admin.map((entry, i) =>
    rejected.has(i) ? { ...entry, mayFail: true } : entry,
  );
  return { ...scenario, admin };
}
