/** ConsumerGroupDescribe: a consumer group as admin clients see it. */
import { ErrorCode } from "../../../../protocol/errors.ts";
import type { DescribedConsumerGroup } from "../../../../protocol/messages/groups.ts";
import { byTopicId, type PartitionKey } from "../../../protocol/partition-keys.ts";
import type { CoordinatorParts, GroupTable } from "../group-table.ts";
import { stateOf } from "./consumer-group.ts";
import { preferredAssignor } from "./group-change.ts";
import { TopicDirectory } from "./topic-directory.ts";

const MEMBER_TYPE = { classic: 0, consumer: 1 };

export function describeConsumerGroup(
  parts: CoordinatorParts,
  table: GroupTable,
  groupId: string,
): DescribedConsumerGroup {
  const rejected =
    parts.config["group.version"] < 1 ? ErrorCode.UNSUPPORTED_VERSION : table.admit(groupId);
  const group = table.get(groupId)?.consumer ?? null;
  if (rejected !== ErrorCode.NONE || group === null) {
    const blank = { groupState: "", groupEpoch: 0, assignmentEpoch: 0, assignorName: "" };
    return { errorCode: rejected || ErrorCode.GROUP_ID_NOT_FOUND, groupId, ...blank, members: [] };
  }
  const topics = new TopicDirectory(parts.metadata);
  const described = (keys: readonly PartitionKey[]) => ({
    topicPartitions: byTopicId(keys).flatMap(({ topicId, partitions }) => {
      const topicName = topics.name(topicId);
      return topicName === undefined ? [] : [{ topicId, topicName, partitions }];
    }),
  });
  return {
    errorCode: ErrorCode.NONE,
    groupId,
    groupState: stateOf(group),
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: preferredAssignor(group, parts),
    members: [...group.members.values()].map(({ memberId, metadata, ...member }) => ({
      memberId,
      instanceId: metadata.instanceId,
      rackId: metadata.rackId,
      memberEpoch: member.epoch,
      clientId: metadata.clientId,
      clientHost: metadata.clientHost,
      subscribedTopicNames: metadata.subscribedTopicNames,
      subscribedTopicRegex: metadata.subscribedTopicRegex,
      assignment: described([...member.assigned.keys(), ...member.revoking.keys()]),
      targetAssignment: described(group.targets.get(memberId) ?? []),
      memberType: metadata.classic === null ? MEMBER_TYPE.consumer : MEMBER_TYPE.classic,
    })),
  };
}
