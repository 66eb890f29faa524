/** Says how a fault did less than what was written, and gives a trial's notes and warnings. */

import type { FaultInjector } from "../../faults/injector.ts";
import type { Fault, FaultPlan } from "../../faults/plan.ts";
import { namesIn, parseTarget } from "../../faults/targets.ts";
import { waitOf } from "../../faults/waits.ts";
import { formatFault } from "../../faults/written.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import { planNotes } from "../outcome/actions/plan-notes.ts";
import type { ClusterWatch } from "../outcome/health/cluster-watch.ts";
import type { OperatorLog } from "../outcome/health/operator-log.ts";
import type { TrialResult } from "../result.ts";

type Planned = Pick<TrialResult, "plan" | "phases" | "virtualMicros">;

/**
 * Describes the `reconfigure` operations that Kafka ignores. With eligible leader replicas, the
 * controller stores a cluster-wide `min.insync.replicas`, which overrides the brokers' files.
 */
export function ignoredReconfigurations({ admin, cluster }: Scenario): string[] {
  const key = "min.insync.replicas";
  const brokers = admin.flatMap(({ reconfigure, set }) =>
    set?.[key] === undefined ? [] : (reconfigure ?? []),
  );
  if (brokers.length === 0 || cluster.config["eligible.leader.replicas.enable"] !== true) return [];
  return [
    `reconfiguring ${key} on ${[...new Set(brokers)].join(", ")} has no effect: with eligible leader replicas, a cluster-wide value overrides the brokers' files. Use configure on the topic`,
  ];
}

/** A scenario's producers choose each record's partition themselves, and use no transactions. */
export const UNUSED_BY_PRODUCERS = [
  "partitioner.ignore.keys",
  "transactional.id",
  "transaction.timeout.ms",
];

export function unusedProducerSettings({ producers }: Scenario): string[] {
  const keys = UNUSED_BY_PRODUCERS.filter((key) =>
    producers.some(
      ({ config, partitioner }) => config[key] && !(partitioner && key.startsWith("partitioner.")),
    ),
  );
  if (keys.length === 0) return [];
  const why = "a scenario's producers choose their partitions and use no transactions";
  return [`not simulated, but could matter: ${keys.join(", ")} (${why})`];
}

function isGenerated(drawn: ResolvedScenario["drawn"], list: "faults" | "admin"): boolean {
  return drawn.some(({ path }) =>
    [list, "maintenance", "focus", "situation", "cell"].includes(path),
  );
}

/** Returns the faults that hit at least one node before the cluster was healed. */
export function firedFaults({ plan, phases, virtualMicros }: Planned): Fault[] {
  const healedAt = phases.find(({ name }) => name === "heal")?.from ?? virtualMicros + 1;
  return plan.faults.filter(({ at, target }) => at < healedAt && target !== "none");
}

/** How a fault did less than what was written. */
export interface Miss {
  readonly outcome: "never fired" | "had no effect" | "took effect only in part";
  readonly reason: string;
}

function neverFired(reason: string | null): Miss | null {
  return reason === null ? null : { outcome: "never fired", reason };
}

/** Returns why a scheduled fault never reached a node, or null if it did. */
function whyNotStarted(fault: Fault, injector: FaultInjector): Miss | null {
  const stage = injector.progressOf(fault)?.stage;
  if (stage === "waiting")
    return neverFired(
      waitOf(fault) === null ? "its trigger never occurred" : "it was still waiting",
    );
  if (stage === "scheduled") return neverFired("the load had already ended");
  return neverFired(stage === "unmatched" ? "its target matched no node" : null);
}

/** Like `whyNotStarted`, and also covers a fault that was armed but found nothing to act on. */
function whyNeverFired(fault: Fault, injector: FaultInjector): Miss | null {
  const reasons = injector.progressOf(fault)?.effects.map(({ whyIdle }) => whyIdle?.() ?? null);
  return (
    whyNotStarted(fault, injector) ??
    neverFired(reasons?.includes(null) ? null : (reasons?.[0] ?? null))
  );
}

/** Returns why a fault never reached a node that it could affect, or null if it did. */
export function whyNotInjected(fault: Fault, injector: FaultInjector): Miss | null {
  const shortfalls = injector.progressOf(fault)?.effects.map(({ shortfall }) => shortfall?.());
  const futile = shortfalls?.every((one) => one?.degree === "futile") ? shortfalls[0] : null;
  return futile
    ? { outcome: "had no effect", reason: futile.reason }
    : whyNotStarted(fault, injector);
}

/**
 * Returns how a fault did less than what was written, or null. A fault on a group, such as `all`,
 * needs to affect only one of its nodes, but a node that is listed by name must be affected.
 */
export function whyUnfired(fault: Fault, injector: FaultInjector): Miss | null {
  const miss = whyNotInjected(fault, injector) ?? whyNeverFired(fault, injector);
  const progress = injector.progressOf(fault);
  if (miss !== null || progress === undefined) return miss;
  const shortfalls = progress.effects.flatMap(({ shortfall, targets }) => {
    const found = shortfall?.();
    return found ? { ...found, targets } : [];
  });
  const isTotal = shortfalls.length === progress.effects.length;
  const named = namesIn(parseTarget(fault.target));
  const reason =
    shortfalls.find(
      ({ degree, targets }) =>
        isTotal || (degree !== "missed" && targets.some((name) => named.includes(name))),
    )?.reason ?? progress.omission;
  if (reason === undefined) return null;
  const isVoid = isTotal && shortfalls.every(({ degree }) => degree !== "partial");
  return { outcome: isVoid ? "had no effect" : "took effect only in part", reason };
}

export function formatUnfired(fault: Fault, { outcome, reason }: Miss): string {
  return `${formatFault(fault)} ${outcome}: ${reason}`;
}

/** The name of the notes that hold a failure file's warnings. They name its faults as they were written. */
export const RECORDED = "recorded";

interface FinishedTrial {
  readonly options: { readonly scenario: ResolvedScenario; readonly plan?: FaultPlan | null };
  readonly phases: TrialResult["phases"];
  readonly injector: FaultInjector;
  readonly operator: OperatorLog;
}

/** Describes the written faults and operator actions that had no effect. Generated ones may miss. */
export function missedInputs({ options, phases, injector, operator }: FinishedTrial): string[] {
  if (!phases.some(({ name }) => name === "heal")) return [];
  const { scenario, drawn, notes = [], isGenerated: isGeneratedByProperty } = options.scenario;
  // The search of a rollout promises each kind of fault during each step.
  const mayMiss = isGenerated(drawn, "faults") && scenario.rollout === undefined;
  const faults = options.plan?.faults ?? (mayMiss ? [] : scenario.faults);
  // A recorded plan includes the nemesis's faults, many of which find nothing to act on.
  let why = whyNotStarted;
  // A property mixes written and generated faults. It tells them apart, and reports the former itself.
  if (options.plan == null) why = isGeneratedByProperty ? whyNeverFired : whyUnfired;
  const isReported = notes.some(({ name }) => name === RECORDED);
  const unfired = (isReported ? [] : faults).flatMap((fault) => {
    const reason = fault.target === "none" ? null : why(fault, injector);
    return reason === null ? [] : formatUnfired(fault, reason);
  });
  const actions = isGenerated(drawn, "admin") ? [] : scenario.admin;
  return [...unfired, ...operator.notesOf(actions)];
}

/** Describes the faults and actions that did less than they say, whether or not a pass needs them. */
export function inputNotes(trial: FinishedTrial & { readonly watch: ClusterWatch }): string[] {
  const { drawn } = trial.options.scenario;
  const hasPlans = !isGenerated(drawn, "admin");
  return [...missedInputs(trial), ...(hasPlans ? planNotes(trial.watch.actions.requests) : [])];
}

/** Returns the warnings of a trial. They are about its cost, and do not qualify its result. */
export function warningsOf({ options }: FinishedTrial): string[] {
  const { notes = [] } = options.scenario;
  return [...new Set(notes.flatMap(({ isOfCost, warning }) => (isOfCost ? (warning ?? []) : [])))];
}
