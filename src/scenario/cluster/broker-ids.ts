/** A scenario's broker IDs, which are consecutive from `firstBroker`. */
import { controllerId } from "../../observe/state/roles.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";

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

/** Describes the first broker whose ID a KRaft controller could have, or returns null. */
export function reservedIdIn(cluster: ClusterOf): string | null {
  const taken = brokerIds(cluster).find((id) => id >= controllerId(1));
  if (taken === undefined) return null;
  return `broker ${taken}: IDs from ${controllerId(1)} up are reserved for controllers`;
}
