/** Validates topic names, settings and manual assignments, for both control planes. */

import {
  BROKER_RESOURCE,
  CONFIG_APPEND,
  CONFIG_DELETE,
  CONFIG_SET,
} from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { AlterableResource, CreatableTopic } from "../../../protocol/messages/admin.ts";
import { illegalTopicName } from "../../protocol/topic-name.ts";
import { brokerList, wrongBrokerSetting } from "../broker-settings.ts";
import type { TopicOverrides } from "../config.ts";
import { defaultList, listOf, wrongTopicSetting } from "../topic-settings.ts";

/** An error code with a message. */
export interface Rejection {
  readonly errorCode: number;
  readonly message: string;
}

export const UNKNOWN_TOPIC: Rejection = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  message: "no such topic",
};
export const NAMED_TWICE: Rejection = {
  errorCode: ErrorCode.INVALID_REQUEST,
  message: "named twice",
};

/** Group, client metrics and logger configs are not modeled. */
export const NOT_CONFIGURED: Rejection = {
  errorCode: ErrorCode.INVALID_REQUEST,
  message: "only topics and brokers are configured",
};

export function isRejection(outcome: object): outcome is Rejection {
  return "errorCode" in outcome;
}

export function repeatedNames(topics: readonly { readonly name: string }[]): Set<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const { name } of topics) {
    if (seen.has(name)) repeated.add(name);
    seen.add(name);
  }
  return repeated;
}

export function illegalName(name: string): Rejection | null {
  if (illegalTopicName(name) === null) return null;
  return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message: "illegal name" };
}

/** Periods and underscores look the same in the names of metrics. */
export function collidingName(name: string, existing: Iterable<string>): Rejection | null {
  const unified = (one: string) => one.replaceAll(".", "_");
  const other = [...existing].find((one) => one !== name && unified(one) === unified(name));
  if (other === undefined) return null;
  const message = `Topic '${name}' collides with existing topic: ${other}`;
  return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message };
}

/** Rejects an unknown key or an invalid value. */
export function badSetting(name: string, value: string): Rejection | null {
  const message = wrongTopicSetting(name, value);
  return message === null ? null : { errorCode: ErrorCode.INVALID_CONFIG, message };
}

type Change = AlterableResource["configs"][number];

/** A configurable resource type and its validation. */
interface Configurable {
  readonly refusal: (name: string, value: string) => Rejection | null;
  /** The default items of a list setting; null if the setting is not a list. */
  readonly list: (name: string) => readonly string[] | null;
}

const A_TOPIC: Configurable = { refusal: badSetting, list: defaultList };
const A_BROKER: Configurable = { refusal: badBrokerSetting, list: brokerList };

/** Rejects a setting that cannot be changed on a running broker. */
function badBrokerSetting(name: string, value: string | null): Rejection | null {
  const message = wrongBrokerSetting(name, value);
  return message === null ? null : { errorCode: ErrorCode.INVALID_REQUEST, message };
}

/**
 * Applies a list of changes. Returns each setting's new value (null if the override is removed), or
 * an error.
 */
export function changedSettings(
  { resourceType, configs }: AlterableResource,
  present: TopicOverrides,
): ReadonlyMap<string, string | null> | Rejection {
  const what = resourceType === BROKER_RESOURCE ? A_BROKER : A_TOPIC;
  const settings = new Map<string, string | null>();
  for (const change of configs) {
    const { name } = change;
    const changed = changedSetting(change, settings.get(name) ?? present[name], what);
    if (isRejection(changed)) return changed;
    settings.set(name, changed.value);
  }
  return settings;
}

/** Applies one change. Returns the new value (null if the override is removed), or an error. */
function changedSetting(
  { name, configOperation, value }: Change,
  present: string | undefined,
  { refusal: rejection, list }: Configurable,
): { readonly value: string | null } | Rejection {
  if (configOperation === CONFIG_DELETE) return { value: null };
  if (value === null) return { errorCode: ErrorCode.INVALID_REQUEST, message: name };
  if (configOperation === CONFIG_SET) return rejection(name, value) ?? { value };
  const known = list(name);
  if (known === null) {
    const operationName = configOperation === CONFIG_APPEND ? "APPEND" : "SUBTRACT";
    const message = `Can't ${operationName} to key ${name} because its type is not LIST.`;
    return { errorCode: ErrorCode.INVALID_CONFIG, message };
  }
  const items = present === undefined ? known : listOf(present);
  const named = listOf(value);
  const changed =
    configOperation === CONFIG_APPEND
      ? [...new Set([...items, ...named])]
      : items.filter((item) => !named.includes(item));
  return rejection(name, changed.join(",")) ?? { value: changed.join(",") };
}

/** Each list must have `length` distinct brokers. */
export function badAssignment(
  lists: readonly (readonly number[])[],
  length: number,
): Rejection | null {
  const index = lists.findIndex(
    (list) => list.length === 0 || list.length !== length || new Set(list).size !== list.length,
  );
  if (index < 0) return null;
  const message = `assignment of partition ${index}: [${lists[index]?.join(", ")}]`;
  return { errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT, message };
}

/** Partitions must be contiguous from 0, with equally long lists and no duplicates. */
export function manualAssignment(topic: CreatableTopic): number[][] | Rejection {
  const { assignments } = topic;
  if (topic.numPartitions !== -1 || topic.replicationFactor !== -1) {
    const message = "counts and assignments exclude each other";
    return { errorCode: ErrorCode.INVALID_REQUEST, message };
  }
  const lists = assignments.map((_, index) => [
    ...(assignments.find(({ partitionIndex }) => partitionIndex === index)?.brokerIds ?? []),
  ]);
  return badAssignment(lists, lists[0]?.length ?? 0) ?? lists;
}
