/** The values that every command assumes if only files describe the cluster, and they leave those out. */

import { COPIES, MIN_ISR } from "../../../src/advice/settings.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { inForce, type Parts } from "./parts.ts";
import { type DescribedTopic, fieldOf } from "./topics.ts";
import { shortName } from "./unknowns.ts";

export const DEFAULT_FACTOR = "default.replication.factor";
const USUAL_PARTITIONS = 3;

/** A field is undefined if the files or the command line decide it. */
export interface UsualValues {
  readonly brokers: number | undefined;
  /** For a topic that states none. */
  readonly partitions: number | undefined;
  readonly config: { readonly [setting: string]: number };
  /** True if no topic is described, and the brokers would create one with Kafka's default factor. */
  readonly isAutomatic: boolean;
}

export function usualValues(parts: Parts): UsualValues {
  const { overrides, topics, deployment, brokersNeeded, knowsBrokers } = parts;
  const has = (pattern: RegExp): boolean => overrides.some(({ key }) => pattern.test(key));
  const isAutomatic =
    topics.described.length === 0 && !givesFactor(overrides) && createsTopics(parts);
  const perZone = deployment.isManaged ? (deployment.zones ?? 1) : 1;
  const brokers = Math.ceil(Math.max(COPIES, brokersNeeded) / perZone) * perZone;
  return {
    brokers: has(/^(cluster\.)?brokers$/) ? undefined : brokers,
    partitions: has(/num\.partitions$/) ? undefined : USUAL_PARTITIONS,
    config: {
      ...(!knowsBrokers && !has(/min\.insync\.replicas$/) && { [MIN_ISR]: 2 }),
      ...((isAutomatic || takesDefaultFactor(parts)) && { [DEFAULT_FACTOR]: 1 }),
    },
    isAutomatic,
  };
}

export function lacksFactor({ origins }: DescribedTopic): boolean {
  return !origins.some((origin) => fieldOf(origin) === "replicationFactor");
}

export function givesFactor(overrides: readonly Override[]): boolean {
  return overrides.some(({ key }) =>
    /^(topics\[\*\]\.)?replicationFactor$|default\.replication\.factor$/.test(key),
  );
}

/** If the files describe both brokers and topics, a missing replication factor is Kafka's default. */
export function takesDefaultFactor({ topics, overrides, hasBrokers }: Parts): boolean {
  return hasBrokers && topics.described.some(lacksFactor) && !givesFactor(overrides);
}

/** True if the brokers create a topic on its first use, and such a topic would accept writes. */
function createsTopics({ overrides, deployment, hasBrokers }: Parts): boolean {
  const given = (setting: string): string | undefined =>
    inForce(overrides).findLast(({ key }) => shortName(key) === setting)?.value;
  const isOn = given("auto.create.topics.enable") !== "false";
  return hasBrokers && !deployment.isManaged && isOn && Number(given(MIN_ISR) ?? 1) <= 1;
}
