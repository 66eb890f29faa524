/** Bridges for consumer group membership and committed offsets. */
import type { ResponseBody } from "../../protocol/apis.ts";
import { ErrorCode, errorName } from "../../protocol/errors.ts";
import { NO_UUID } from "../../protocol/schema.ts";
import { bridge, direct, isKafka4, type Surroundings } from "./bridge.ts";
import { commitsOf } from "./commits.ts";

export const FindCoordinator = bridge(
  "FindCoordinator",
  ({ key, keyType, coordinatorKeys }, version, cluster) => {
    const keys = version < 4 ? [key] : coordinatorKeys;
    return {
      requests: keys.map((one) => ({ key: one, keyType })),
      answer(responses) {
        const coordinators = responses.map(({ errorCode, nodeId }, i) => ({
          key: keys[i] as string,
          errorCode,
          errorMessage: errorCode === ErrorCode.NONE ? null : errorName(errorCode),
          nodeId,
          ...(nodeId < 0 ? { host: "", port: -1 } : cluster.listener(nodeId)),
        }));
        return version < 4 ? { ...coordinators[0] } : { coordinators };
      },
    };
  },
);

export const JoinGroup = direct("JoinGroup", (request, version) => {
  const { rebalanceTimeoutMs, sessionTimeoutMs } = request;
  const body = {
    ...request,
    // Version 0 uses the session timeout for both.
    rebalanceTimeoutMs: version === 0 ? sessionTimeoutMs : rebalanceTimeoutMs,
    ...(version < 4 ? { requireKnownMemberId: false as const } : {}),
  };
  return [
    body,
    (response) => ({
      ...response,
      protocolName: response.protocolName ?? (version < 7 ? "" : null),
    }),
  ];
});

export const LeaveGroup = direct("LeaveGroup", (request, version) => {
  const { groupId, memberId, members } = request;
  const leaving = version < 3 ? [{ memberId, groupInstanceId: null }] : members;
  return [
    { groupId, members: leaving },
    (response) => ({
      ...response,
      // Per-member errors were added in version 3.
      errorCode: response.errorCode || (version < 3 ? (response.members[0]?.errorCode ?? 0) : 0),
    }),
  ];
});

export const OffsetCommit = direct("OffsetCommit", ({ topics, ...request }, version, cluster) => {
  const commits = commitsOf(cluster.topics.resolve(topics, version >= 10));
  const knowsMemberEpochs = version >= 9 && isKafka4(cluster);
  return [
    { ...request, topics: commits.topics, ...(knowsMemberEpochs && { knowsMemberEpochs }) },
    (response) => ({ topics: commits.results(response.topics) }),
  ];
});

export const OffsetFetch = bridge("OffsetFetch", (request, version, cluster) => {
  const { groupId, topics, groups, requireStable } = request;
  const only = { groupId, memberId: null, memberEpoch: -1, topics };
  const requested = (version < 8 ? [only] : groups).map((group) => ({
    ...group,
    topics: group.topics && cluster.topics.resolve(group.topics, version >= 10),
  }));
  return {
    requests: requested.map((group) => ({
      ...group,
      topics: group.topics?.filter(({ isUnknown }) => !isUnknown) ?? null,
      requireStable,
    })),
    answer(responses) {
      const all = responses.map(({ topics: found, errorCode }, i) => {
        const { groupId: id = "", topics: wanted = null } = requested[i] ?? {};
        const idOf = (name: string) =>
          wanted?.find((one) => one.name === name)?.topicId ?? cluster.topics.currentId(name);
        const known = found
          .map((one) => ({
            ...(version === 0 ? withMissingAsError(one) : one),
            topicId: idOf(one.name),
          }))
          .filter(({ topicId }) => version < 10 || topicId !== NO_UUID);
        const unknown = errorCode === ErrorCode.NONE ? wanted?.filter((one) => one.isUnknown) : [];
        return {
          groupId: id,
          errorCode,
          topics: [...known, ...(unknown ?? []).map(withoutOffsets)],
        };
      });
      return version < 8 ? { ...all[0] } : { groups: all };
    },
  };
});

function withoutOffsets(topic: {
  readonly topicId: string;
  readonly partitionIndexes: readonly number[];
}) {
  const none = { committedOffset: -1, metadata: "", errorCode: ErrorCode.UNKNOWN_TOPIC_ID };
  const partitions = topic.partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...none }));
  return { topicId: topic.topicId, partitions };
}

type Fetched = ResponseBody["OffsetFetch"]["topics"][number];

/** In version 0, which stored offsets in ZooKeeper, a missing offset is an error. */
function withMissingAsError({ name, partitions }: Fetched): Fetched {
  const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return {
    name,
    partitions: partitions.map((one) =>
      one.committedOffset < 0 && one.errorCode === 0 ? { ...one, errorCode } : one,
    ),
  };
}

export const ListGroups = direct("ListGroups", ({ statesFilter, typesFilter }) => {
  const types = typesFilter.map((type) => type.toLowerCase());
  return [
    { statesFilter },
    ({ groups, errorCode }) => ({
      errorCode,
      groups: groups.filter(({ groupType }) => types.length === 0 || types.includes(groupType)),
    }),
  ];
});

const notFound = (groupId: string, kind: string) => `Group ${groupId} ${kind}.`;

/** Since version 6, a group that is described as Dead also has an error. */
export const DescribeGroups = direct("DescribeGroups", (request, version, cluster) => [
  { groups: request.groups },
  ({ groups }) => ({
    groups: groups.map((group) => {
      if (group.errorCode !== ErrorCode.NONE) return group;
      if (version < 6 || group.groupState !== "Dead") {
        return { ...group, ...operations(request.includeAuthorizedOperations, cluster) };
      }
      const why = group.isConsumerGroup ? "is not a classic group" : "not found";
      const errorMessage = notFound(group.groupId, why);
      return { ...group, errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage };
    }),
  }),
]);

export const ConsumerGroupDescribe = direct(
  "ConsumerGroupDescribe",
  (request, _version, cluster) => [
    { groupIds: request.groupIds },
    ({ groups }) => ({
      groups: groups.map((group) => {
        if (group.errorCode === ErrorCode.NONE) {
          return { ...group, ...operations(request.includeAuthorizedOperations, cluster) };
        }
        const isMissing = group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND;
        return { ...group, errorMessage: isMissing ? notFound(group.groupId, "not found") : null };
      }),
    }),
  ],
);

/** Without an authorizer everything is allowed. Kafka 4 added the operations on group configs. */
function operations(isRequested: boolean, cluster: Surroundings) {
  return isRequested ? { authorizedOperations: isKafka4(cluster) ? 3400 : 328 } : {};
}
