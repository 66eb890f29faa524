/** Warnings that qualify a result, such as a fault that was planned but never fired. */
import type { FaultInjector } from "../faults/injector.ts";
import type { Fault, FaultPlan } from "../faults/plan.ts";
import { formatFault } from "../faults/written.ts";
import { PRODUCER_DEFAULTS } from "../model/clients/config.ts";
import type { ResolvedScenario, Scenario } from "../scenario/scenario.ts";
import type { OperatorLog } from "./operator-log.ts";
import type { TrialResult } from "./result.ts";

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
  const keys = UNUSED_BY_PRODUCERS.filter((key) => producers.some(({ config }) => config[key]));
  if (keys.length === 0) return [];
  const why = "a scenario's producers choose their partitions and use no transactions";
  return [`not simulated, but could matter: ${keys.join(", ")} (${why})`];
}

/** Describes a commit interval with which no transaction of a stream application can ever commit. */
export function expiringTransactions({ streams }: Scenario): string[] {
  if (streams?.config["processing.guarantee"] !== "exactly_once_v2") return [];
  const key = "transaction.timeout.ms";
  const { "commit.interval.ms": interval = 0, [key]: timeout = PRODUCER_DEFAULTS[key] } =
    streams.config;
  if (interval <= timeout) return [];
  return [
    `commit.interval.ms=${interval} exceeds ${key}=${timeout}, so transactions time out before they commit. Kafka Streams refuses to start with these settings`,
  ];
}

/** Returns the faults that hit at least one node before the cluster was healed. */
export function firedFaults({ plan, phases, virtualMicros }: Planned): Fault[] {
  const healedAt = phases.find(({ name }) => name === "heal")?.from ?? virtualMicros + 1;
  return plan.faults.filter(({ at, target }) => at < healedAt && target !== "none");
}

/** Returns why a scheduled fault was never injected, or null if it was. */
export function whyNotInjected(fault: Fault, injector: FaultInjector): string | null {
  const stage = injector.progressOf(fault)?.stage;
  if (stage === "waiting") return "its trigger never occurred";
  if (stage === "scheduled") return "the load had already ended";
  return stage === "unmatched" ? "its target matched no node" : null;
}

/** Like `whyNotInjected`, and also covers a fault that was armed but found nothing to act on. */
export function whyUnfired(fault: Fault, injector: FaultInjector): string | null {
  const reasons = injector.progressOf(fault)?.effects.map(({ whyIdle }) => whyIdle?.() ?? null);
  return (
    whyNotInjected(fault, injector) ?? (reasons?.includes(null) ? null : (reasons?.[0] ?? null))
  );
}

export function formatUnfired(fault: Fault, reason: string): string {
  return `${formatFault(fault)} never fired: ${reason}`;
}

interface FinishedTrial {
  readonly options: { readonly scenario: ResolvedScenario; readonly plan?: FaultPlan | null };
  readonly phases: TrialResult["phases"];
  readonly injector: FaultInjector;
  readonly operator: OperatorLog;
}

/** Describes the written faults and operator actions that had no effect. Generated ones may miss. */
export function missedInputs({ options, phases, injector, operator }: FinishedTrial): string[] {
  if (!phases.some(({ name }) => name === "heal")) return [];
  const { scenario, drawn } = options.scenario;
  const isGenerated = (list: string) =>
    drawn.some(({ path }) => path === list || path === "maintenance");
  const faults = options.plan?.faults ?? (isGenerated("faults") ? [] : scenario.faults);
  // A recorded plan includes the nemesis's faults, many of which find nothing to act on.
  const why = options.plan == null ? whyUnfired : whyNotInjected;
  const unfired = faults.flatMap((fault) => {
    const reason = fault.target === "none" ? null : why(fault, injector);
    return reason === null ? [] : formatUnfired(fault, reason);
  });
  const actions = isGenerated("admin") ? [] : scenario.admin;
  return [...unfired, ...operator.problemsOf(actions).flatMap((problem) => problem ?? [])];
}
