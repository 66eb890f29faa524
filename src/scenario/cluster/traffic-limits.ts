/** Tells which limits on its traffic a scenario has. */
import { effectsOf } from "../../faults/plan.ts";
import { isThrottledRate } from "../../model/kafka/config.ts";
import type { Scenario } from "../scenario.ts";

export function hasCapacity({ capacity, faults }: Scenario): boolean {
  return capacity !== undefined || faults.some((fault) => effectsOf(fault).link?.nodeRate);
}

export function hasThrottles({ cluster, admin }: Scenario): boolean {
  const sections = [
    cluster.config,
    ...Object.values(cluster.brokerConfig),
    ...admin.map(({ set = {} }) => set),
  ];
  return (
    admin.some(({ throttle }) => throttle !== undefined) ||
    sections.flatMap(Object.keys).some(isThrottledRate)
  );
}
