/** Collects what a property requires of its runs, beyond the predicate's claim. */

import { coordinatorsOf } from "../../scenario/random/dense.ts";
import {
  type Aspect,
  bearingOn,
  GUARANTEED,
  type Requirement,
  untested,
} from "../../scenario/requirement.ts";
import { type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { conditionOn } from "../../trial/conditions/index.ts";
import type { FailOn, Lack } from "../../trial/conditions/kind.ts";
import { HARMS } from "../../trial/failure/harms.ts";
import { conditionsFor } from "../../trial/failure/requirements.ts";
import { aspectsOf, asWritten, cutPlan, missingWork } from "../../trial/gate/conditions.ts";
import { HARM_NAMES, type HarmName } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { Attempt } from "./effectiveness.ts";
import type { GeneratedTrial } from "./generated-scenario.ts";
import { originOf } from "./origins.ts";
import { watchAspects, watchDurations, watchKafkaParts } from "./predicate-reads.ts";

/** Learns from a predicate's reads which questions it asks. */
export class PredicateQuestions {
  /** What the figures that it has read are about. */
  readonly #aspects = new Set<Aspect>();
  readonly #unanswered = new WeakMap<TrialResult, Requirement>();

  /** Returns an equal result, to be passed to the predicate. */
  watch(result: TrialResult, generated: GeneratedTrial): TrialResult {
    const { timeouts, cluster: nodes } = result.scenario;
    const cannotAnswer = (reason: string, remedy: string): void => {
      const needed = { kind: "check", name: "the predicate" } as const;
      if (!this.#unanswered.has(result))
        this.#unanswered.set(result, untested(needed, { reason, remedy }));
    };
    if (nodes.brokers === 0)
      return watchKafkaParts(result, (name) =>
        cannotAnswer(
          `The predicate reads ${name}, which describes Kafka's clients and is empty without brokers`,
          "For ZooKeeper's clients, read znodes",
        ),
      );
    const watched = watchAspects(result, (aspect) => this.#aspects.add(aspect));
    // An older stored example does not record its parts.
    const { cluster, workload }: Partial<GeneratedTrial> = { ...generated };
    const isChosen = cluster === undefined || "timeouts" in { ...cluster, ...workload };
    if (timeouts === "default" || isChosen) return watched;
    return watchDurations(watched, (name) =>
      cannotAnswer(
        `The predicate reads ${name}, but its trials run with shortened timeouts, so they recover sooner than Kafka does by default`,
        `Use clusters({ timeouts: "default" }), or timeouts: "${timeouts}" if the claim is about the shortened ones`,
      ),
    );
  }

  /**
   * The trial's requirements that bear on those questions. Call it after the predicate.
   * A stored trial has no generated parts.
   */
  requirementsOf(result: TrialResult, generated?: GeneratedTrial): Requirement[] {
    // A trial cannot tell written faults and actions from generated ones, so the property lists them.
    const own = this.#unanswered.get(result);
    const aspects = [...GUARANTEED, ...this.#aspects, ...aspectsOf(conditionsFor(result.scenario))];
    return [
      ...bearingOn(aspects, result.requirements).filter((one) => !isMiss(one)),
      ...(own === undefined ? [] : [own]),
      ...cutPlanOf([...GUARANTEED, ...this.#aspects], result, generated),
      ...HARM_NAMES.filter((harm) => this.#aspects.has(harm)).flatMap((harm) =>
        unmeasuredHarm(harm, result),
      ),
    ];
  }
}

function cutPlanOf(
  aspects: readonly Aspect[],
  result: TrialResult,
  generated: GeneratedTrial | undefined,
): Requirement[] {
  const lack = cutPlan(aspects, result) ?? (generated ? cutFault(generated, result) : null);
  if (lack === null) return [];
  const reason = `The property was not tested to the end of your plan, because ${lack.reason}`;
  return [
    untested({ kind: "check", name: "the whole plan" }, { ...lack, reason, isOnceEnough: true }),
  ];
}

/** A generated workload has its own duration, which may end before a fault that the user wrote does. */
function cutFault({ scenario, faults }: GeneratedTrial, result: TrialResult): Lack | null {
  if (scenario !== undefined) return null;
  const timeOf = (text = "0s"): Micros => parseDuration(text) ?? 0;
  const load = timeOf(result.scenario.duration) + timeOf(result.scenario.healAfter);
  const index = faults.findIndex(
    (fault) =>
      originOf(fault) === undefined &&
      timeOf(fault.at) < load &&
      timeOf(fault.at) + timeOf(fault.for) > load,
  );
  if (index < 0) return null;
  return {
    reason: `the load ended during faults[${index}]`,
    remedy: "Raise the workload's duration, or shorten that fault",
  };
}

/** The predicate's limit is unknown, so a client that sends every ten seconds is enough. */
const OF_OUTAGES: FailOn = { of: "unavailable", longerThan: 20 * SECOND };

function unmeasuredHarm(harm: HarmName, result: TrialResult): Requirement[] {
  const condition = harm === "outage" ? OF_OUTAGES : conditionOn(harm);
  const lack = missingWork(condition, asWritten(result));
  if (lack === null) return [];
  const figure = HARMS[harm].fields[0];
  const reason = `The predicate reads a figure such as outcome.${figure}, which was not measured, because ${lack.reason}`;
  return [
    untested(
      { kind: "check", name: `the figure ${figure}` },
      { ...lack, reason, isOnceEnough: true },
    ),
  ];
}

function isMiss(one: Requirement): boolean {
  return (one.kind === "fault" || one.kind === "action") && "isOnceEnough" in one;
}

/** The written actions that did not happen in this run of a scenario file. */
export function missedActionsOfFile(
  { scenario }: GeneratedTrial,
  { requirements }: TrialResult,
): Requirement[] {
  return scenario === undefined
    ? []
    : requirements.filter((one) => isMiss(one) && one.kind === "action");
}

/** The written faults and operator actions that did not happen in this run. */
export function missedAttempts(attempts: readonly Attempt[]): Requirement[] {
  return attempts.flatMap(({ type, origin, problem, position }) => {
    if (origin !== undefined || problem === null) return [];
    return untested(
      { kind: type, name: `${type}s[${position}]` },
      {
        reason: `The ${type} ${problem}`,
        remedy: `Correct or remove ${type}s[${position}], or set allowMisses`,
        isOnceEnough: true,
      },
    );
  });
}

export function missedOwnFaults(
  { ownFaults = [] }: GeneratedTrial,
  result: TrialResult,
): Requirement[] {
  const applied = new Set(result.ownFaults?.map(({ name }) => name));
  return ownFaults.flatMap(({ name }) => {
    if (applied.has(name)) return [];
    const reason = `Your fault "${name}" never fired`;
    const remedy = "Raise the workload's duration, or set allowMisses";
    return untested({ kind: "fault", name }, { reason, remedy, isOnceEnough: true });
  });
}

export function missingLayer({ faults }: GeneratedTrial, { scenario }: TrialResult): Requirement[] {
  const isWanted = faults.some((fault) => originOf(fault)?.dense === "coordinators");
  if (!isWanted || coordinatorsOf(scenario).length > 0) return [];
  return [
    untested(
      { kind: "fault", name: "dense" },
      {
        reason: 'dense: "coordinators" has no target without a group or transactions',
        remedy: 'Use workloads({ kind: "group" })',
        isOnceEnough: true,
      },
    ),
  ];
}

/** Gives the reason and the remedy of each requirement, on one line. */
export function describeUnmet(requirements: readonly Requirement[]): string {
  return requirements
    .flatMap((one) => (one.state === "met" ? [] : [one.reason, "remedy" in one ? one.remedy : []]))
    .flat()
    .map((sentence) => `${sentence}.`)
    .join(" ");
}
