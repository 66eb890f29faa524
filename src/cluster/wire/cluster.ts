/** Bridges for broker and topic metadata requests. */
import { isInternal } from "../../model/protocol/internal-topics.ts";
import type { MetadataResponse } from "../../protocol/messages/cluster.ts";
import { NO_UUID, wholeUuid } from "../../protocol/schema.ts";
import { direct, type Surroundings } from "./bridge.ts";

export const Metadata = direct("Metadata", (request, version, cluster) => {
  const { topics, allowAutoTopicCreation } = request;
  // Version 0 has no null, so an empty list means all topics.
  const all = topics === null || (version === 0 && topics.length === 0);
  const wanted = (topics ?? []).map(({ name, topicId }) => ({
    name: name ?? cluster.topics.name(topicId) ?? `?${topicId}`,
  }));
  const body = { topics: all ? null : wanted, allowAutoTopicCreation };
  return [body, (response) => described(response, cluster)];
});

function described({ brokers, controllerId, topics }: MetadataResponse, cluster: Surroundings) {
  return {
    brokers: brokers.map(({ nodeId, rack }) => ({ nodeId, rack, ...cluster.listener(nodeId) })),
    clusterId: cluster.clusterId,
    controllerId,
    topics: topics.map((topic) => {
      return { ...topic, topicId: learned(topic, cluster), isInternal: isInternal(topic.name) };
    }),
  };
}

/** Records a topic's ID so that clients can use it in later requests. */
function learned(
  { name, topicId }: { readonly name: string; readonly topicId: string },
  { topics }: Surroundings,
): string {
  const id = wholeUuid(topicId);
  if (id !== NO_UUID) topics.learn(name, topicId);
  return id;
}

export const DescribeTopicPartitions = direct(
  "DescribeTopicPartitions",
  ({ topics, responsePartitionLimit, cursor }, _version, cluster) => [
    { topics },
    (response) => {
      const page = new Page(cursor, responsePartitionLimit);
      const inOrder = [...response.topics].sort((a, b) => (a.name < b.name ? -1 : 1));
      const shown = inOrder.flatMap((topic) => {
        const partitions = page.take(topic);
        if (partitions === null) return [];
        const { name } = topic;
        const topicId = learned(topic, cluster);
        return [{ ...topic, topicId, isInternal: isInternal(name), partitions }];
      });
      return { topics: shown, nextCursor: page.next };
    },
  ],
);

interface Cursor {
  readonly topicName: string;
  readonly partitionIndex: number;
}

/** One page of partitions, starting at a cursor. */
class Page {
  readonly #from: Cursor;
  #left: number;
  /** The start of the next page, or null on the last page. */
  next: Cursor | null = null;

  constructor(from: Cursor | null, limit: number) {
    this.#from = from ?? { topicName: "", partitionIndex: 0 };
    this.#left = limit;
  }

  /** Returns the part of a topic that falls on this page, or null. */
  take<P extends { readonly partitionIndex: number }>(topic: {
    readonly name: string;
    readonly partitions: readonly P[];
  }): readonly P[] | null {
    const { name, partitions } = topic;
    const { topicName, partitionIndex } = this.#from;
    if (name < topicName || this.next !== null) return null;
    const first = name === topicName ? partitionIndex : 0;
    const rest = partitions.filter((one) => one.partitionIndex >= first);
    const shown = rest.slice(0, this.#left);
    this.#left -= shown.length;
    const after = rest[shown.length];
    if (after !== undefined) this.next = { topicName: name, partitionIndex: after.partitionIndex };
    return shown.length === 0 && after !== undefined ? null : shown;
  }
}

export const DescribeCluster = direct(
  "DescribeCluster",
  ({ includeClusterAuthorizedOperations }, _version, cluster) => [
    { includeClusterAuthorizedOperations },
    ({ brokers, ...response }) => ({
      ...response,
      clusterId: cluster.clusterId,
      brokers: brokers.map((one) => ({ ...one, ...cluster.listener(one.brokerId) })),
    }),
  ],
);

export const CreateTopics = direct("CreateTopics", (request, version) => {
  const { topics, timeoutMs, validateOnly } = request;
  const body = {
    topics: topics.map((topic) => ({
      ...topic,
      configs: topic.configs.map(({ name, value }) => ({ name, value: value ?? "" })),
    })),
    timeoutMs,
    validateOnly: version > 0 && validateOnly,
  };
  return [
    body,
    (response) => ({
      topics: response.topics.map((topic) => ({ ...topic, topicId: wholeUuid(topic.topicId) })),
    }),
  ];
});

export const DeleteTopics = direct("DeleteTopics", (request, version, cluster) => {
  const { topics, topicNames, timeoutMs } = request;
  const names =
    version < 6
      ? topicNames
      : topics.map(({ name, topicId }) => name ?? cluster.topics.name(topicId) ?? `?${topicId}`);
  return [
    { topics: names.map((name) => ({ name })), timeoutMs },
    ({ responses }) => ({
      responses: responses.map((one) => ({
        ...one,
        topicId: cluster.topics.id(one.name) ?? NO_UUID,
      })),
    }),
  ];
});
