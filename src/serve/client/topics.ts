/** Topics, their places and their settings. */
import {
  BROKER_RESOURCE,
  CONFIG_DELETE,
  CONFIG_SET,
  DEFAULT_CONFIG,
  TOPIC_RESOURCE,
} from "../../protocol/constants.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import type { KafkaClient } from "./client.ts";
import type { Answer, Question } from "./connection.ts";
import { check, KafkaError } from "./errors.ts";

export interface PartitionPlace {
  readonly partition: number;
  /** -1: none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export interface TopicDescription {
  readonly name: string;
  readonly topicId: string;
  readonly isInternal: boolean;
  /** By number. */
  readonly partitions: readonly PartitionPlace[];
}

export interface NewTopic {
  readonly name: string;
  /** -1: the broker's default. */
  readonly partitions?: number;
  readonly replicationFactor?: number;
  /** Replicas of each partition, instead of the two numbers. */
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
  /** The number of Kafka's protocol: 1 is a topic's own, 5 the default. */
  readonly source: number;
  readonly synonyms: readonly { name: string; value: string | null; source: number }[];
}

export { BROKER_RESOURCE as BROKER, TOPIC_RESOURCE as TOPIC };

type Configured = typeof TOPIC_RESOURCE | typeof BROKER_RESOURCE;

/** Until all brokers know of a new topic. */
const SOON_MS = 2_000;

/** null: all, in the order of their names. Throws KafkaError when one is not there. */
export async function describeTopics(
  client: KafkaClient,
  names: readonly string[] | null,
): Promise<TopicDescription[]> {
  const { topics } = await client.metadata(names);
  const found = topics.map(({ name, errorCode, topicId, isInternal, partitions }) => {
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      throw new KafkaError(errorCode, `Topic '${name}' does not exist`);
    }
    // Without a leader the topic is there all the same.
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
 * Replicas that may be elected although they are not in the ISR, by partitions such as `orders-0`; null: the
 * brokers know none, as with ZooKeeper.
 */
export async function eligibleReplicas(
  client: KafkaClient,
  names: readonly string[],
): Promise<Map<string, EligibleReplicas> | null> {
  const found = new Map<string, EligibleReplicas>();
  const topics = names.map((name) => ({ name }));
  try {
    for (let cursor: Question<"DescribeTopicPartitions">["cursor"] = null; ; ) {
      const answer: Answer<"DescribeTopicPartitions"> = await client.any(
        "DescribeTopicPartitions",
        { topics, cursor },
      );
      for (const { name, partitions } of answer.topics) {
        for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of partitions) {
          const replicas = {
            eligible: eligibleLeaderReplicas ?? [],
            lastKnown: lastKnownElr ?? [],
          };
          found.set(`${name}-${partitionIndex}`, replicas);
        }
      }
      if (answer.nextCursor === null) return found;
      cursor = answer.nextCursor;
    }
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION) return null;
    throw error;
  }
}

/** One topic, which may have been made just now. Throws KafkaError when it is not there. */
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

/** `count`: the new total; `assignments`: of the added partitions. */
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

/** Of topics, or of brokers: those answer for themselves only. */
export async function describeConfigs(
  client: KafkaClient,
  type: Configured,
  names: readonly string[],
): Promise<Map<string, ConfigEntry[]>> {
  const found = new Map<string, ConfigEntry[]>();
  const ask = async (resources: readonly string[], broker: number | null) => {
    const question = {
      resources: resources.map((resourceName) => ({
        resourceType: type,
        resourceName,
        configurationKeys: null,
      })),
      includeSynonyms: true,
    };
    const { results } = await (broker === null
      ? client.any("DescribeConfigs", question)
      : client.broker(broker, "DescribeConfigs", question));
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
  if (type === TOPIC_RESOURCE && names.length > 0) await ask(names, null);
  if (type === BROKER_RESOURCE) for (const name of names) await ask([name], Number(name));
  return found;
}

/** null takes a setting back. */
export function alterConfigs(
  client: KafkaClient,
  type: Configured,
  name: string,
  changes: ReadonlyMap<string, string | null>,
  { validateOnly = false } = {},
): Promise<void> {
  return client.retrying(async () => {
    const question = {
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
      ? client.controller("IncrementalAlterConfigs", question)
      : client.broker(Number(name), "IncrementalAlterConfigs", question));
    for (const { errorCode, errorMessage } of responses) check(errorCode, errorMessage);
  });
}
