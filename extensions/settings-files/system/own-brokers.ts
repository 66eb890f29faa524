/** Keeps what the files say about single brokers: their IDs, and the settings in which they differ. */

import type { Override } from "../../../src/scenario/overrides.ts";
import { BROKER_IDS } from "../../../src/scenario/settings/file-brokers.ts";
import { brokersOf } from "../node-settings.ts";
import { type Pool, totalOf } from "../pools.ts";
import type { Parts } from "./parts.ts";
import { shortName } from "./unknowns.ts";

/** The nodes' files list all IDs, if each broker has one. Otherwise the brokers are known from their topics. */
export function brokerIdsOf(pools: readonly Pool[], { topics, from }: Parts): Override[] {
  const brokers = brokersOf(pools);
  const isListed =
    brokers.length > 1 && brokers.every(({ id, replicas }) => id !== undefined && replicas === 1);
  if (isListed) return [{ key: BROKER_IDS, value: brokers.map(({ id }) => id).join(), from }];
  const chosen = [...new Set(brokers.flatMap(({ ids = [] }) => ids))];
  // Numbering from 0 is the operator's default, with which b1 is the first broker.
  const isChosen =
    chosen.length === totalOf(brokers) &&
    chosen.some((id) => id >= chosen.length) &&
    topics.brokerIds.every((id) => chosen.includes(id));
  if (isChosen) return [{ key: BROKER_IDS, value: chosen.join(), from }];
  const value = topics.brokerIds.join();
  return value === "" ? [] : [{ key: BROKER_IDS, value, from, isDefault: true }];
}

/**
 * Gives each broker the values in which its own file differs, unless a flag sets them for all. Such files
 * may lack IDs, so the brokers count from 1.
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
