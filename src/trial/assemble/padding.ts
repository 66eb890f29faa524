/** Decides where a producer's padding goes. Each value is a string of its own, but a header can be shared. */
import { hasCapacity, hasThrottles } from "../../scenario/cluster/traffic-limits.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";

/** Leaves room for the rest of a record and of its batch. */
const OTHER_BYTES = 1_000;
const LEAST_PADDING = 500;

/**
 * True for the trials that are about moving data. The values stay as they are in other trials, and in
 * those in which a program reads the values, or a limit on their size could matter.
 */
export function padsHeader(scenario: Scenario, padding: number): boolean {
  const { apps, checks, clients, streams } = scenario;
  if (padding < LEAST_PADDING || !(hasCapacity(scenario) || hasThrottles(scenario))) return false;
  if (apps.length + checks.length > 0 || clients !== undefined || streams !== undefined)
    return false;
  return (clusterFacts(scenario).writeLimits ?? []).every(
    ({ rejects }) => typeof rejects !== "object" || padding + OTHER_BYTES <= rejects.largerThan,
  );
}
