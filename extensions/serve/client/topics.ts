/** Admin operations on topics, their replica assignments and their configs. */
import {
  BROKER_RESOURCE,
  CONFIG_DELETE,
  CONFIG_SET,
  DEFAULT_CONFIG,
  TOPIC_RESOURCE,
} from "../../../src/protocol/constants.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import type { KafkaClient } from "./client.ts";
import type { WireRequest, WireResponse } from "./connection.ts";
import { check, KafkaError } from "./errors.ts";

export interface PartitionPlace {
  readonly partition: number;
  /** -1 if there is no leader. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export interface TopicDescription {
  readonly name: string;
  readonly topicId: string;
  readonly isInternal: boolean;
  /** Sorted by partition number. */
  readonly partitions: readonly PartitionPlace[];
}

export interface NewTopic {
  readonly name: string;
  /** -1 uses the broker's default. */
  readonly partitions?: number;
  readonly replicationFactor?: number;
  /** Explicit replicas per partition, instead of a partition count and replication factor. */
  readonly assignment?: readonly (readonly number[])[];
  readonly configs?: ReadonlyMap<string, string>;
  readonly validateOnly?: boolean;
}

export interface ConfigEntry {
  readonly name: string;
  readonly value: string | null;
  readonly isDefault: boolean;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  /** Kafka's config source: 1 for a topic override, 5 for the default. */
  readonly source: number;
  readonly synonyms: readonly { name: string; value: string | null; source: number }[];
}

export { BROKER_RESOURCE as BROKER, TOPIC_RESOURCE as TOPIC };

type Configured = typeof TOPIC_RESOURCE | typeof BROKER_RESOURCE;

/** How long to wait for all brokers to learn about a new topic. */
const SOON_MS = 2_000;

/**
 * Describes the given topics, or all of them sorted by name if null. Throws KafkaError if one does
 * not exist.
 */
export async function describeTopics(
  client: KafkaClient,
  names: readonly string[] | null,
): Promise<TopicDescription[]> {
  const { topics } = await client.metadata(names);
  const found = topics.map(({ name, errorCode, topicId, isInternal, partitions }) => {
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      throw new KafkaError(errorCode, `Topic '${name}' does not exist`);
    }
    // A topic without a leader still exists.
    if (partitions.length === 0) check(errorCode);
    const places = partitions.map((one) => ({
      partition: one.partitionIndex,
      leader: one.leaderId,
      leaderEpoch: one.leaderEpoch,
      replicas: one.replicaNodes,
      isr: one.isrNodes,
    }));
    places.sort((a, b) => a.partition - b.partition);
    return { name: name ?? "", topicId, isInternal, partitions: places };
  });
  return found.sort((a, b) => (a.name < b.name ? -1 : 1));
}

export interface EligibleReplicas {
  readonly eligible: readonly number[];
  readonly lastKnown: readonly number[];
}

/**
 * Returns the eligible leader replicas by partition name, such as `orders-0`, or null if the
 * cluster does not support them, as with ZooKeeper.
 */
export async function eligibleReplicas(
  client: KafkaClient,
  names: readonly string[],
): Promise<Map<string, EligibleReplicas> | null> {
  const found = new Map<string, EligibleReplicas>();
  const topics = names.map((name) => ({ name }));
  try {
    for (let cursor: WireRequest<"DescribeTopicPartitions">["cursor"] = null; ; ) {
      const response: WireResponse<"DescribeTopicPartitions"> = await client.any(
        "DescribeTopicPartitions",
        { topics, cursor },
      );
      for (const { name, partitions } of response.topics) {
        for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of partitions) {
          const replicas = {
            eligible: eligibleLeaderReplicas ?? [],
            lastKnown: lastKnownElr ?? [],
          };
          found.set(`${name}-${partitionIndex}`, replicas);
        }
      }
      if (response.nextCursor === null) return found;
      cursor = response.nextCursor;
    }
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION) return null;
    throw error;
  }
}

/**
 * Describes one topic, retrying in case it was just created. Throws KafkaError if it does not
 * exist.
 */
export async function describeTopic(client: KafkaClient, name: string): Promise<TopicDescription> {
  const [topic] = await client.retrying(() => describeTopics(client, [name]), SOON_MS);
  return topic as TopicDescription;
}

/** Throws KafkaError. */
export function createTopic(client: KafkaClient, topic: NewTopic): Promise<void> {
  return client.retrying(async () => {
    const { topics } = await client.controller("CreateTopics", {
      topics: [
        {
          name: topic.name,
          numPartitions: topic.assignment === undefined ? (topic.partitions ?? -1) : -1,
          replicationFactor: topic.assignment === undefined ? (topic.replicationFactor ?? -1) : -1,
          assignments: (topic.assignment ?? []).map((brokerIds, partitionIndex) => ({
            partitionIndex,
            brokerIds,
          })),
          configs: [...(topic.configs ?? [])].map(([name, value]) => ({ name, value })),
        },
      ],
      timeoutMs: client.timeoutMs,
      validateOnly: topic.validateOnly ?? false,
    });
    const [result] = topics;
    if (result === undefined) return;
    const there = result.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS;
    check(result.errorCode, there ? `Topic '${topic.name}' already exists.` : result.errorMessage);
  });
}

export function deleteTopic(client: KafkaClient, name: string): Promise<void> {
  return client.retrying(async () => {
    const { responses } = await client.controller("DeleteTopics", {
      topics: [{ name }],
      topicNames: [name],
      timeoutMs: client.timeoutMs,
    });
    const [result] = responses;
    if (result === undefined) return;
    if (result.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      throw new KafkaError(result.errorCode, `Topic '${name}' does not exist`);
    }
    check(result.errorCode, result.errorMessage);
  });
}

/** `count` is the new total. `assignments` covers only the added partitions. */
export function addPartitions(
  client: KafkaClient,
  name: string,
  count: number,
  assignments: readonly (readonly number[])[] | null = null,
): Promise<void> {
  return client.retrying(async () => {
    const { results } = await client.controller("CreatePartitions", {
      topics: [
        { name, count, assignments: assignments?.map((brokerIds) => ({ brokerIds })) ?? null },
      ],
      timeoutMs: client.timeoutMs,
    });
    const [result] = results;
    if (result !== undefined) check(result.errorCode, result.errorMessage);
  });
}

/** Describes topic or broker configs. A broker reports only its own. */
export async function describeConfigs(
  client: KafkaClient,
  type: Configured,
  names: readonly string[],
): Promise<Map<string, ConfigEntry[]>> {
  const found = new Map<string, ConfigEntry[]>();
  const query = async (resources: readonly string[], broker: number | null) => {
    const body = {
      resources: resources.map((resourceName) => ({
        resourceType: type,
        resourceName,
        configurationKeys: null,
      })),
      includeSynonyms: true,
    };
    const { results } = await (broker === null
      ? client.any("DescribeConfigs", body)
      : client.broker(broker, "DescribeConfigs", body));
    for (const { errorCode, errorMessage, resourceName, configs } of results) {
      check(errorCode, errorMessage);
      const entries = configs.map((config) => ({
        name: config.name,
        value: config.value,
        isDefault: config.isDefault || config.configSource === DEFAULT_CONFIG,
        isReadOnly: config.readOnly,
        isSensitive: config.isSensitive,
        source: config.configSource,
        synonyms: config.synonyms,
      }));
      found.set(resourceName, entries);
    }
  };
  if (type === TOPIC_RESOURCE && names.length > 0) await query(names, null);
  if (type === BROKER_RESOURCE) for (const name of names) await query([name], Number(name));
  return found;
}

/** A null value deletes the config. */
export function alterConfigs(
  client: KafkaClient,
  type: Configured,
  name: string,
  changes: ReadonlyMap<string, string | null>,
  { validateOnly = false } = {},
): Promise<void> {
  return client.retrying(async () => {
    const body = {
      validateOnly,
      resources: [
        {
          resourceType: type,
          resourceName: name,
          configs: [...changes].map(([key, value]) => ({
            name: key,
            configOperation: value === null ? CONFIG_DELETE : CONFIG_SET,
            value,
          })),
        },
      ],
    };
    const { responses } = await (type === TOPIC_RESOURCE || name === ""
      ? client.controller("IncrementalAlterConfigs", body)
      : client.broker(Number(name), "IncrementalAlterConfigs", body));
    for (const { errorCode, errorMessage } of responses) check(errorCode, errorMessage);
  });
}
