/** Bridges for broker and topic metadata requests. */
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import { NO_UUID, wholeUuid } from "../../protocol/schema.ts";
import { bridge, direct, type Surroundings } from "./bridge.ts";

/** Without an authorizer, all operations are allowed. */
const ALLOWED_ON_TOPIC = { topicAuthorizedOperations: 3576 };
const ALLOWED_ON_CLUSTER = { clusterAuthorizedOperations: 8096 };

export const Metadata = direct("Metadata", (request, version, cluster) => {
  const { topics, allowAutoTopicCreation } = request;
  // Version 0 has no null, so an empty list means all topics.
  const all = topics === null || (version === 0 && topics.length === 0);
  // If any topic is given by ID, Kafka ignores those that are given by name.
  const ids = [...new Set(topics?.map(({ topicId }) => topicId))].filter((id) => id !== NO_UUID);
  const names =
    ids.length > 0
      ? ids.flatMap((id) => cluster.topics.name(id) ?? [])
      : (topics ?? []).map(({ name }) => name ?? "");
  const body = {
    topics: all ? null : names.map((name) => ({ name })),
    allowAutoTopicCreation: allowAutoTopicCreation && ids.length === 0,
  };
  return [
    body,
    ({ brokers, controllerId, topics: found }) => {
      const described = found.map((topic) => ({
        ...topic,
        topicId: learned(topic, cluster),
        isInternal: isInternal(topic.name),
        ...(request.includeTopicAuthorizedOperations && ALLOWED_ON_TOPIC),
      }));
      const unknown = { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, name: version < 12 ? "" : null };
      const byId = ids.map(
        (topicId) => described.find((one) => one.topicId === topicId) ?? { ...unknown, topicId },
      );
      return {
        brokers: brokers.map(({ nodeId, rack }) => ({ nodeId, rack, ...cluster.listener(nodeId) })),
        clusterId: cluster.clusterId,
        controllerId,
        topics: ids.length > 0 ? byId : described,
        ...(request.includeClusterAuthorizedOperations && ALLOWED_ON_CLUSTER),
      };
    },
  ];
});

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
        return [
          { ...topic, topicId, isInternal: isInternal(name), partitions, ...ALLOWED_ON_TOPIC },
        ];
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

/** `endpointType` of DescribeCluster. */
const BROKERS = 1;
const CONTROLLERS = 2;

export const DescribeCluster = bridge("DescribeCluster", (request, _version, cluster) => {
  const { includeClusterAuthorizedOperations, includeFencedBrokers, endpointType } = request;
  const { MISMATCHED_ENDPOINT_TYPE, UNSUPPORTED_ENDPOINT_TYPE } = ErrorCode;
  return {
    requests:
      endpointType === BROKERS
        ? [{ includeClusterAuthorizedOperations, includeFencedBrokers }]
        : [],
    answer: ([response]) =>
      response === undefined
        ? {
            errorCode:
              endpointType === CONTROLLERS ? MISMATCHED_ENDPOINT_TYPE : UNSUPPORTED_ENDPOINT_TYPE,
          }
        : {
            ...response,
            clusterId: cluster.clusterId,
            brokers: response.brokers.map((one) => ({ ...one, ...cluster.listener(one.brokerId) })),
            ...(includeClusterAuthorizedOperations && ALLOWED_ON_CLUSTER),
          },
  };
});
