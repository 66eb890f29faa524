/** The limit `maxDown`, which a nemesis and the fault plans of a property both take. */

/** How many brokers, racks or zones may be down at once. If you give several limits, all of them hold. */
export interface MaxDown {
  /** The number of brokers. */
  readonly brokers?: number | undefined;
  /** The number of racks. If the scenario has only zones, those count. */
  readonly racks?: number | undefined;
  /** The number of zones, each with its brokers, quorum servers and clients. Without zones, racks count. */
  readonly zones?: number | undefined;
}

export const UNITS = ["brokers", "racks", "zones"] as const;
export type Unit = (typeof UNITS)[number];

export const NO_LIMIT = "expected a limit, such as { zones: 1 }";

export function lackingUnit(unit: Unit): string {
  const lacking = unit === "brokers" ? "brokers" : "cluster.racks or zones";
  return `cannot limit ${unit}, because the scenario has no ${lacking}`;
}
