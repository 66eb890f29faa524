/** Bridges for consumer group membership and committed offsets. */
import type { ResponseBody } from "../../protocol/apis.ts";
import { ErrorCode, errorName } from "../../protocol/errors.ts";
import { bridge, direct } from "./bridge.ts";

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

export const OffsetCommit = direct("OffsetCommit", ({ topics, ...request }) => [
  {
    ...request,
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ committedMetadata, ...partition }) => ({
        ...partition,
        committedMetadata: committedMetadata ?? "",
      })),
    })),
  },
  (response) => response,
]);

export const OffsetFetch = bridge(
  "OffsetFetch",
  ({ groupId, topics, groups, requireStable }, version) => {
    const asked = version < 8 ? [{ groupId, topics }] : groups;
    return {
      requests: asked.map((group) => ({
        groupId: group.groupId,
        topics: group.topics,
        requireStable,
      })),
      answer(responses) {
        const all = responses.map(({ topics: found, ...response }, i) => ({
          ...response,
          topics: version === 0 ? found.map(withMissingAsError) : found,
          groupId: asked[i]?.groupId ?? "",
        }));
        return version < 8 ? { ...all[0] } : { groups: all };
      },
    };
  },
);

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

const GROUP_TYPE = "classic";

export const ListGroups = direct("ListGroups", ({ statesFilter, typesFilter }) => {
  const isAsked =
    typesFilter.length === 0 || typesFilter.some((type) => type.toLowerCase() === GROUP_TYPE);
  return [
    { statesFilter },
    ({ groups, errorCode }) => ({
      errorCode,
      groups: isAsked ? groups.map((group) => ({ ...group, groupType: GROUP_TYPE })) : [],
    }),
  ];
});
