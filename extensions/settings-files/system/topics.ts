/** Adds up the topics of all files. Only one of each set of equal topics goes through a scenario's validation. */

import {
  MIN_ISR,
  OFFSETS_FACTOR,
  TRANSACTIONS_FACTOR,
  TRANSACTIONS_MIN_ISR,
} from "../../../src/advice/settings.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../../src/model/protocol/internal-topics.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import type { PartitionState } from "../topics/partition-state.ts";
import type { Reading } from "./readings.ts";

export const ASSUMED_TOPIC = "events";
/** The fields that cannot change what an incident does, unless their value is small. */
const HARMLESS =
  /^(name|partitions|replicas|size)=|^config\.(?!flush)[\w.]+\.(ms|bytes)=(-1|\d{7,})$/;

/** The broker settings with which a trial creates Kafka's own topics as they are described. */
export const INTERNAL: { readonly [key: string]: string } = {
  "topics[__consumer_offsets].replicationFactor": OFFSETS_FACTOR,
  "topics[__transaction_state].replicationFactor": TRANSACTIONS_FACTOR,
  [`topics[__transaction_state].config.${MIN_ISR}`]: TRANSACTIONS_MIN_ISR,
};

export interface DescribedTopic {
  readonly name: string;
  readonly origins: readonly Override[];
  readonly states: readonly PartitionState[] | undefined;
  /** The name of the first topic that has the same replication factor and settings. */
  readonly like: string;
}

export interface Topics {
  /** Sorted by name. */
  readonly described: readonly DescribedTopic[];
  /** For the topics that others are like, and for Kafka's own. */
  readonly overrides: readonly Override[];
  /** The coordinators' topics, if their partitions are described. */
  readonly internal: readonly DescribedTopic[];
  readonly brokerIds: readonly number[];
}

function nameOf({ key }: Override): string | undefined {
  return /^topics\[(?!\*\])([^\]]+)\]/.exec(key)?.[1];
}

export function fieldOf({ key }: Override): string {
  return key.slice(key.indexOf("]") + 2);
}

export function hasSize({ origins }: DescribedTopic): boolean {
  return origins.some((origin) => fieldOf(origin) === "size");
}

/** `given` has the values from the command line. */
export function addUpTopics(readings: readonly Reading[], given: readonly Override[]): Topics {
  const all = readings.flatMap(({ overrides }) =>
    overrides.filter(({ key }) => key.startsWith("topics[")),
  );
  const assignments = new Map(readings.flatMap((one) => [...one.assignments]));
  const singledOut = new Set(
    given.flatMap((one) => (/\[\d+\]/.test(one.key) ? [] : (nameOf(one) ?? []))),
  );
  const byName = groupBy(all, nameOf);
  const names = [...new Set([...byName.keys(), ...singledOut])].flatMap((name) =>
    name === undefined || isOfCoordinators({ name }) ? [] : name,
  );
  const firsts = new Map<string, string>();
  const described = names.sort().map((name): DescribedTopic => {
    const origins = byName.get(name) ?? [];
    const fields = new Map(origins.map((one) => [fieldOf(one), `${fieldOf(one)}=${one.value}`]));
    const relevant = [...fields.values()].filter((field) => !HARMLESS.test(field));
    const signature = singledOut.has(name) ? name : relevant.sort().join();
    if (!firsts.has(signature)) firsts.set(signature, name);
    return {
      name,
      origins,
      states: assignments.get(name),
      like: firsts.get(signature) as string,
    };
  });
  const internal = all.flatMap((one) =>
    one.key in INTERNAL ? { ...one, key: `cluster.config.${INTERNAL[one.key]}` } : [],
  );
  const own = described.flatMap(({ name, like, origins }) => (name === like ? origins : []));
  return {
    described,
    overrides: [
      ...internal,
      ...(byName.get(undefined) ?? []),
      ...own
        .filter((one) => !["replicas", "name", "size"].includes(fieldOf(one)))
        // An audit's scenario is not the user's, so nothing yields to it.
        .map(({ isOfLogs: _, ...override }) => override),
    ],
    internal: [...assignments].flatMap(([name, states]) =>
      isOfCoordinators({ name })
        ? { name, states, like: name, origins: byName.get(name) ?? [] }
        : [],
    ),
    brokerIds: [
      ...new Set([
        ...[...assignments.values()].flat().flatMap(({ replicas }) => replicas),
        ...readings.flatMap(({ deployment }) => deployment.listedBrokers ?? []),
      ]),
    ].sort((a, b) => a - b),
  };
}

/** True for the topics that coordinators write, and clients do not. */
export function isOfCoordinators({ name }: { readonly name: string }): boolean {
  return name === OFFSETS_TOPIC || name === TRANSACTIONS_TOPIC;
}
