/** A scenario's broker IDs, which it lists in `brokerIds`, or which are consecutive from `firstBroker`. */
import { controllerId } from "../../observe/state/roles.ts";
import { isFields } from "../fields.ts";

export interface NumberedBrokers {
  readonly brokers: number;
  readonly firstBroker?: number | undefined;
  readonly brokerIds?: readonly number[] | undefined;
}

/** The most controllers that a scenario can have. */
const CONTROLLERS = 7;

/** In the order in which racks and zones are assigned. Brokers beyond the list follow its highest ID. */
export function brokerIds(cluster: NumberedBrokers): number[] {
  const { brokers, firstBroker = 1, brokerIds: listed = [] } = cluster;
  const next = listed.length === 0 ? firstBroker : Math.max(...listed) + 1;
  return Array.from({ length: brokers }, (_, i) => listed[i] ?? next + i - listed.length);
}

/** The broker's place in `brokerIds`. It is outside that list's range if there is no such broker. */
export function brokerIndex(cluster: NumberedBrokers, id: number): number {
  if (cluster.brokerIds === undefined) return id - (cluster.firstBroker ?? 1);
  return brokerIds(cluster).indexOf(id);
}

/** The simplest fields that give the brokers these IDs. */
export function numberingOf(ids: readonly number[]): {
  firstBroker?: number;
  brokerIds?: number[];
} {
  const [firstBroker = 1] = ids;
  if (ids.some((id, i) => id !== firstBroker + i)) return { brokerIds: [...ids] };
  return firstBroker === 1 ? {} : { firstBroker };
}

/** A list of IDs implies the number of brokers. Operates on the file's contents before validation. */
export function withListedBrokers(scenario: unknown): unknown {
  if (!isFields(scenario) || !isFields(scenario["cluster"])) return scenario;
  const { brokerIds: listed, brokers } = scenario["cluster"];
  if (!Array.isArray(listed) || brokers !== undefined) return scenario;
  return { ...scenario, cluster: { ...scenario["cluster"], brokers: listed.length } };
}

/** Returns an error message if the list of IDs contradicts itself or the other fields, or null. */
export function impossibleIds({
  brokers,
  firstBroker,
  brokerIds: listed,
}: NumberedBrokers): string | null {
  if (listed === undefined) return null;
  if (firstBroker !== undefined)
    return "the list has the first broker's ID too: remove firstBroker";
  const repeated = listed.find((id, i) => listed.indexOf(id) < i);
  if (repeated !== undefined) return `broker ${repeated} is listed twice`;
  return listed.length > brokers
    ? `expected at most ${brokers} IDs (brokers), found ${listed.length}`
    : null;
}

/** Returns an error message if there is no broker with this ID, or null. */
export function unknownBroker(cluster: NumberedBrokers, id: number): string | null {
  const ids = brokerIds(cluster);
  if (ids.includes(id)) return null;
  if (cluster.brokerIds !== undefined) return `no broker ${id}: the brokers are ${ids.join(", ")}`;
  const hint = id === 0 ? ". To number them from 0, set firstBroker: 0" : "";
  return `no broker ${id}: the brokers are ${ids[0]} to ${ids.at(-1)}${hint}`;
}

/** True if a KRaft controller could have this ID. */
export function isReserved(id: number): boolean {
  return controllerId(1) <= id && id <= controllerId(CONTROLLERS);
}

/** Describes the first broker whose ID a KRaft controller could have, or returns null. */
export function reservedIdIn(cluster: NumberedBrokers): string | null {
  const taken = brokerIds(cluster).find(isReserved);
  if (taken === undefined) return null;
  return `broker ${taken}: IDs from ${controllerId(1)} to ${controllerId(CONTROLLERS)} are reserved for controllers`;
}
