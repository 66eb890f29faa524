/** Plans a short campaign over all scenarios: their order, and how much load each can afford. */
import type { Scenario } from "../../scenario/scenario.ts";
import { parseDuration } from "../../sim/index.ts";

/** The most instructive scenarios. They run first, since a short campaign may not reach the rest. */
const MOST_INSTRUCTIVE: readonly string[] = [
  "jepsen-2013",
  "acks-1-loss",
  "min-isr-one",
  "kip-101-data-loss",
  "power-loss-everywhere",
  "leader-crash",
  "swarm",
  "acks-0",
  "zombie-leader",
  "consumer-truncation",
  "jepsen-2013-safe",
];

/** Sorts the most instructive scenarios first, then the rest from cheapest to most expensive. */
export function inOrderOfWorth<T extends { readonly name: string; readonly cost: number }>(
  scenarios: readonly T[],
): T[] {
  const rank = ({ name }: T) => {
    const at = MOST_INSTRUCTIVE.indexOf(name);
    return at < 0 ? MOST_INSTRUCTIVE.length : at;
  };
  return [...scenarios].sort((a, b) => rank(a) - rank(b) || a.cost - b.cost);
}

/**
 * Estimates the cost of a trial in client-seconds. Group members and transactional clients count
 * four times, because their coordinators write logs too.
 */
export function costOf(scenario: Scenario): number {
  const { producers, consumers, transfers, streams, duration } = scenario;
  let clients = scenario.cluster.brokers;
  for (const { count } of producers) clients += count;
  for (const { count, group } of consumers) clients += group === undefined ? count : 4 * count;
  clients += 4 * ((transfers?.count ?? 0) + (streams?.count ?? 0));
  return clients * ((parseDuration(duration) ?? 0) / 1e6);
}

/** Wall time that one scenario needs at full load on a busy machine. */
const FULL_LOOK_MS = 2_000;
const LEAST_LOAD = 0.05;

/**
 * Returns the `load` factor that lets every scenario run once within the budget, rounded to one
 * digit.
 */
export function loadWithin(budgetMs: number, scenarios: number): number {
  const share = budgetMs / scenarios / FULL_LOOK_MS;
  if (share >= 1) return 1;
  return Math.max(LEAST_LOAD, Number(share.toPrecision(1)));
}
