/** Adds up the topics of all files. Only one of each set of equal topics goes through a scenario's validation. */

import {
  type Config,
  MIN_ISR,
  OFFSETS_FACTOR,
  TRANSACTIONS_FACTOR,
  TRANSACTIONS_MIN_ISR,
  UNCLEAN,
} from "../../../src/advice/settings.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { groupBy } from "../../../src/util/group-by.ts";
import type { PartitionState } from "../../settings-files/topics/partition-state.ts";
import { isOfCoordinators, type Topic } from "../system.ts";
import type { Placement } from "./nodes.ts";
import type { Reading } from "./readings.ts";
import type { Remarks } from "./remarks.ts";

export const ASSUMED_TOPIC = "events";
/** The fields that cannot change what an incident does, unless their value is small. */
const HARMLESS = /^(name|partitions|replicas)=|^config\.(?!flush)[\w.]+\.(ms|bytes)=(-1|\d{7,})$/;

/** The broker settings with which a trial creates Kafka's own topics as they are described. */
const INTERNAL: { readonly [key: string]: string } = {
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
      ...own.filter((one) => !["replicas", "name"].includes(fieldOf(one))),
    ],
    internal: [...assignments].flatMap(([name, states]) =>
      isOfCoordinators({ name })
        ? { name, states, like: name, origins: byName.get(name) ?? [] }
        : [],
    ),
    brokerIds: [
      ...new Set([...assignments.values()].flat().flatMap(({ replicas }) => replicas)),
    ].sort((a, b) => a - b),
  };
}

/** Returns every topic. One whose partitions differ in size appears once for each size. */
export function topicsOf(
  { described, internal, brokerIds }: Topics,
  { topics: resolved, cluster }: Scenario,
  { ids }: Placement,
  remarks: Remarks,
): Topic[] {
  const assumed =
    described.length > 0
      ? []
      : resolved.map((topic) => ({ ...topic, assignment: null, origins: [] }));
  const models = [...resolved, ...internal.map((topic) => internalModel(topic, cluster.config))];
  const byName = new Map(models.map((model) => [model.name, model]));
  const order = ids?.includes(undefined) && brokerIds.length === ids.length ? brokerIds : ids;
  const isPlaced = order !== null && brokerIds.every((id) => order.includes(id));
  if (!isPlaced && brokerIds.length > 0) {
    remarks.assume(
      "in a lost zone, the replicas are wherever Kafka could put them, because their brokers' zones are not known",
    );
  }
  const topics = [...described, ...internal].flatMap(({ name, like, origins, states }): Topic[] => {
    const { config, ...model } = byName.get(like) as Model;
    const stated = (field: string): number =>
      Number(origins.findLast((one) => fieldOf(one) === field)?.value);
    const { replicationFactor } = model;
    // The command line may have changed the replication factor.
    if (states === undefined || stated("replicationFactor") !== replicationFactor) {
      const partitions = stated("partitions") || model.partitions;
      return [{ name, partitions, replicationFactor, config, assignment: null, origins }];
    }
    const sizes = groupBy(states, ({ replicas }) => replicas.length);
    return [...sizes].map(([size, own]) => ({
      name,
      partitions: sizes.size === 1 ? stated("partitions") : own.length,
      replicationFactor: size,
      config,
      assignment: isPlaced
        ? own.map(({ replicas }) => replicas.map((id) => order.indexOf(id)))
        : null,
      states: own,
      origins,
    }));
  });
  return [...assumed, ...topics];
}

type Model = Pick<Topic, "name" | "partitions" | "replicationFactor" | "config">;

/** A trial creates a coordinator's topic from the brokers' settings, which the command line may have changed. */
function internalModel({ name, origins }: DescribedTopic, brokers: Config): Model {
  const own = (field: string): unknown =>
    brokers[INTERNAL[`topics[${name}].${field}`] ?? ""] ??
    origins.findLast((origin) => fieldOf(origin) === field)?.value;
  const minIsr = own(`config.${MIN_ISR}`);
  const unclean = own(`config.${UNCLEAN}`);
  return {
    name,
    partitions: Number(own("partitions")),
    replicationFactor: Number(own("replicationFactor")),
    config: {
      ...(minIsr !== undefined && { [MIN_ISR]: Number(minIsr) }),
      ...(unclean !== undefined && { [UNCLEAN]: unclean === "true" }),
    },
  };
}
