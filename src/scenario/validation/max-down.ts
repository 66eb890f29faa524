/** Finds the limits in a nemesis's `maxDown` that the cluster has no unit for. */
import { lackingUnit, UNITS } from "../../faults/max-down.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";

export function maxDownComplaints({ nemesis, cluster, zones }: ParsedScenario): Complaint[] {
  const hasBrokers = cluster.brokers > 0;
  const hasPlaces = zones !== undefined || (hasBrokers && Boolean(cluster.racks?.length));
  return UNITS.filter(
    (unit) =>
      nemesis?.maxDown?.[unit] !== undefined && !(unit === "brokers" ? hasBrokers : hasPlaces),
  ).map((unit) => ({ path: ["nemesis", "maxDown", unit], message: lackingUnit(unit) }));
}
