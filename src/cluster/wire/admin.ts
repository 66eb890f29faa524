/** Bridges for creating, deleting and reassigning topics. */
import { ErrorCode } from "../../protocol/errors.ts";
import { NO_UUID, wholeUuid } from "../../protocol/schema.ts";
import { bridge, direct } from "./bridge.ts";
import { newTopicSettings, releaseRefusal } from "./topic-configs.ts";

export const CreateTopics = bridge("CreateTopics", (request, version, cluster) => {
  const { timeoutMs, validateOnly } = request;
  const { config } = cluster;
  const all = request.topics.map((topic) => ({
    ...topic,
    configs: topic.configs.map(({ name, value }) => ({ name, value: value ?? "" })),
  }));
  const refused = all.flatMap(({ name, configs }) => {
    const refusal = releaseRefusal(configs, cluster);
    return refusal === null ? [] : [{ name, ...refusal }];
  });
  const topics = all.filter(({ name }) => !refused.some((one) => one.name === name));
  const details = (name: string) => {
    const topic = topics.find((one) => one.name === name);
    if (topic === undefined) return {};
    const { numPartitions, replicationFactor, assignments, configs } = topic;
    const given = (count: number) => (count < 0 ? undefined : count);
    return {
      numPartitions: given(numPartitions) ?? (assignments.length || config["num.partitions"]),
      replicationFactor:
        given(replicationFactor) ??
        assignments[0]?.brokerIds.length ??
        config["default.replication.factor"],
      configs: newTopicSettings(configs, cluster),
    };
  };
  const isRequested = topics.length > 0 || refused.length === 0;
  return {
    requests: isRequested ? [{ topics, timeoutMs, validateOnly: version > 0 && validateOnly }] : [],
    answer: ([response]) => ({
      topics: [
        ...(response?.topics ?? []).map((topic) => ({
          ...topic,
          topicId: wholeUuid(topic.topicId),
          ...(topic.errorCode === ErrorCode.NONE && details(topic.name)),
        })),
        ...refused,
      ],
    }),
  };
});

export const DeleteTopics = bridge("DeleteTopics", (request, version, { topics: ids }) => {
  const given = version < 6 ? request.topicNames.map((name) => ({ name })) : request.topics;
  const all = given.flatMap((topic) => ids.resolve([topic], topic.name === null));
  const known = all.filter(({ isUnknown }) => !isUnknown);
  const unknown = all.filter(({ isUnknown }) => isUnknown);
  const before = new Map(known.map(({ name }) => [name, ids.currentId(name)]));
  const topics = known.map(({ name, topicId }) =>
    topicId === NO_UUID ? { name } : { name, topicId: ids.own(topicId) },
  );
  const isRequested = known.length > 0 || unknown.length === 0;
  return {
    requests: isRequested ? [{ topics, timeoutMs: request.timeoutMs }] : [],
    answer: ([response]) => ({
      responses: [
        ...(response?.responses ?? []).map((one) => ({
          ...one,
          topicId: before.get(one.name) ?? NO_UUID,
        })),
        ...unknown.map(({ topicId }) => ({
          name: null,
          topicId,
          errorCode: ErrorCode.UNKNOWN_TOPIC_ID,
        })),
      ],
    }),
  };
});

/** Since version 1, a request can forbid changes of the replication factor (KIP-860). */
export const AlterPartitionReassignments = direct(
  "AlterPartitionReassignments",
  ({ timeoutMs, topics, allowReplicationFactorChange }, _version, cluster) => {
    const sorted = topics.map(({ name, partitions }) => {
      const refused = partitions.filter(({ partitionIndex, replicas }) => {
        const factor = cluster.topics.replicationFactor(name, partitionIndex);
        const changes = replicas !== null && factor !== undefined && factor !== replicas.length;
        // The controller reports an unknown broker first.
        return changes && !allowReplicationFactorChange && replicas.every(cluster.hasBroker);
      });
      return { name, refused, partitions: partitions.filter((one) => !refused.includes(one)) };
    });
    const errorCode = ErrorCode.INVALID_REPLICATION_FACTOR;
    const errorMessage = "The request does not allow a change of the replication factor.";
    const refusalsOf = (name: string) =>
      sorted
        .flatMap((topic) => (topic.name === name ? topic.refused : []))
        .map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage }));
    return [
      { timeoutMs, topics: sorted.map(({ name, partitions }) => ({ name, partitions })) },
      (response) => ({
        ...response,
        allowReplicationFactorChange,
        responses: response.responses.map(({ name, partitions }) => ({
          name,
          partitions: [...partitions, ...refusalsOf(name)],
        })),
      }),
    ];
  },
);
