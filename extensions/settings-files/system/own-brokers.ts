/** Keeps what the files say about single brokers: their IDs, and the settings in which they differ. */

import { reservedIdIn } from "../../../src/scenario/cluster/broker-ids.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { brokersOf } from "../node-settings.ts";
import type { Pool } from "../pools.ts";
import type { Remarks } from "./remarks.ts";
import { shortName } from "./unknowns.ts";

/** A scenario numbers its brokers consecutively, so IDs with gaps cannot be kept. */
export function firstBrokerOf(pools: readonly Pool[], remarks: Remarks): Override[] {
  const brokers = brokersOf(pools);
  const { id: firstBroker = 1, from } = brokers[0] ?? {};
  if (brokers.length < 2 || brokers.some(({ id, replicas }) => id === undefined || replicas > 1))
    return [];
  const areKept =
    brokers.every(({ id }, index) => id === firstBroker + index) &&
    reservedIdIn({ brokers: brokers.length, firstBroker }) === null;
  const names = brokers.map(({ id }, index) => `${id} is b${index + 1}`).join(", ");
  if (!areKept) remarks.warn(`the simulated brokers have consecutive IDs, so broker ${names}`);
  if (!areKept || firstBroker === 1) return [];
  return [{ key: "cluster.firstBroker", value: `${firstBroker}`, from, isDefault: true }];
}

/**
 * Gives each broker the values in which its own file differs, unless a flag sets them for all. As in a file's
 * replica assignments, the brokers count from 1.
 */
export function ownSettingsOf(
  differing: readonly Override[],
  pools: readonly Pool[],
  flags: readonly Override[],
): Override[] {
  const files = brokersOf(pools).map(({ from }) => from);
  return differing.flatMap((override) => {
    const setting = shortName(override.key);
    const number = files.indexOf(override.from ?? "") + 1;
    if (number === 0 || flags.some(({ key }) => shortName(key) === setting)) return [];
    return { ...override, key: `cluster.brokerConfig.${number}.${setting}` };
  });
}
