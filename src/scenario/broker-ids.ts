/** A scenario's broker IDs, which are consecutive from `firstBroker`. */
import type { ParsedScenario as Scenario } from "./scenario-schema.ts";

type ClusterOf = Pick<Scenario["cluster"], "brokers" | "firstBroker">;

export function brokerIds({ brokers, firstBroker = 1 }: ClusterOf): number[] {
  return Array.from({ length: brokers }, (_, i) => firstBroker + i);
}

/** Returns an error message if there is no broker with this ID, or null. */
export function unknownBroker(cluster: ClusterOf, id: number): string | null {
  const ids = brokerIds(cluster);
  if (ids.includes(id)) return null;
  const hint = id === 0 ? ". To number them from 0, set firstBroker: 0" : "";
  return `no broker ${id}: the brokers are ${ids[0]} to ${ids.at(-1)}${hint}`;
}
