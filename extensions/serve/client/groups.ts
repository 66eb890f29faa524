/** Admin operations on consumer groups: members and committed offsets. */

import {
  decodeAssignment,
  describedPartitions,
} from "../../../src/model/protocol/consumer-protocol.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { isMoved, type KafkaClient } from "./client.ts";
import { check, KafkaError } from "./errors.ts";
import { byTopic, type TopicPartition } from "./partitions.ts";

export interface GroupListing {
  readonly groupId: string;
  readonly state: string;
  readonly type: string;
  readonly protocolType: string;
}

export interface GroupMemberDescription {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  /** Includes the leading slash that brokers add. */
  readonly host: string;
  readonly partitions: readonly TopicPartition[];
}

export interface GroupDescription {
  readonly groupId: string;
  /** `Dead` if the group does not exist. */
  readonly state: string;
  /** The assignor, once one has been chosen. */
  readonly assignor: string;
  readonly members: readonly GroupMemberDescription[];
  readonly coordinator: number;
}

export interface CommittedOffset extends TopicPartition {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
}

const CONSUMER = "consumer";

/** Lists consumer groups by querying every broker, since each knows only the groups it coordinates. */
export async function listGroups(
  client: KafkaClient,
  states: readonly string[] = [],
): Promise<GroupListing[]> {
  const { brokers } = await client.metadata([]);
  const found: GroupListing[] = [];
  for (const { nodeId } of brokers) {
    const { errorCode, groups } = await client.broker(nodeId, "ListGroups", {
      statesFilter: states,
    });
    check(errorCode);
    for (const { groupId, groupState, groupType, protocolType } of groups) {
      if (protocolType !== "" && protocolType !== CONSUMER) continue;
      found.push({ groupId, state: groupState, type: groupType || "classic", protocolType });
    }
  }
  return found;
}

export function describeGroup(client: KafkaClient, groupId: string): Promise<GroupDescription> {
  return atCoordinator(client, groupId, async () => {
    const coordinator = await client.findCoordinator(groupId);
    const { groups } = await client.broker(coordinator, "DescribeGroups", { groups: [groupId] });
    const [group] = groups;
    if (group === undefined) throw new KafkaError(-1, `no response for group ${groupId}`);
    if (group.errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) check(group.errorCode);
    else {
      const described = await describeConsumerGroup(client, groupId, coordinator);
      if (described !== null) return described;
    }
    return {
      groupId,
      state: group.groupState,
      assignor: group.protocolData,
      coordinator,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        host: member.clientHost,
        partitions:
          group.protocolType === CONSUMER ? decodeAssignment(member.memberAssignment) : [],
      })),
    };
  });
}

/** Describes a group on the consumer protocol (KIP-848), or returns null if there is none. */
async function describeConsumerGroup(
  client: KafkaClient,
  groupId: string,
  coordinator: number,
): Promise<GroupDescription | null> {
  const { groups } = await client.broker(coordinator, "ConsumerGroupDescribe", {
    groupIds: [groupId],
  });
  const [group] = groups;
  const absent: number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION];
  if (group === undefined || absent.includes(group.errorCode)) return null;
  check(group.errorCode);
  const members = group.members.map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    host: member.clientHost,
    partitions: describedPartitions(member.assignment),
  }));
  return { groupId, state: group.groupState, assignor: group.assignorName, coordinator, members };
}

export function committedOffsets(client: KafkaClient, groupId: string): Promise<CommittedOffset[]> {
  return atCoordinator(client, groupId, async () => {
    const response = await client.coordinator(groupId, "OffsetFetch", {
      groupId,
      topics: null,
      groups: [{ groupId, topics: null }],
    });
    const group = response.groups[0] ?? response;
    check(group.errorCode);
    const found: CommittedOffset[] = [];
    for (const { name, partitions } of group.topics) {
      for (const one of partitions) {
        check(one.errorCode);
        if (one.committedOffset < 0) continue;
        found.push({
          topic: name,
          partition: one.partitionIndex,
          offset: one.committedOffset,
          leaderEpoch: one.committedLeaderEpoch,
          metadata: one.metadata ?? "",
        });
      }
    }
    return found;
  });
}

/** Identifies the committing member. An empty group accepts commits from anyone. */
export interface Membership {
  readonly memberId: string;
  readonly generationId: number;
  readonly groupInstanceId: string | null;
}

const NOBODY: Membership = { memberId: "", generationId: -1, groupInstanceId: null };

export function commitOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly (TopicPartition & { readonly offset: number })[],
  { memberId, generationId, groupInstanceId }: Membership = NOBODY,
): Promise<void> {
  return atCoordinator(client, groupId, async () => {
    const { topics } = await client.coordinator(groupId, "OffsetCommit", {
      groupId,
      memberId,
      generationIdOrMemberEpoch: generationId,
      groupInstanceId,
      topics: byTopic(offsets).map(([name, partitions]) => ({
        name,
        partitions: partitions.map(({ partition, offset }) => ({
          partitionIndex: partition,
          committedOffset: offset,
          committedMetadata: "",
        })),
      })),
    });
    for (const { partitions } of topics) for (const { errorCode } of partitions) check(errorCode);
  });
}

export function deleteGroup(client: KafkaClient, groupId: string): Promise<void> {
  return atCoordinator(client, groupId, async () => {
    const { results } = await client.coordinator(groupId, "DeleteGroups", {
      groupsNames: [groupId],
    });
    for (const { errorCode } of results) check(errorCode);
  });
}

/** Deletes committed offsets and returns each partition's error code. */
export function deleteOffsets(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<(TopicPartition & { readonly errorCode: number })[]> {
  return atCoordinator(client, groupId, async () => {
    const { errorCode, topics } = await client.coordinator(groupId, "OffsetDelete", {
      groupId,
      topics: byTopic(partitions).map(([name, own]) => ({
        name,
        partitions: own.map(({ partition }) => ({ partitionIndex: partition })),
      })),
    });
    check(errorCode);
    return topics.flatMap(({ name, partitions: results }) =>
      results.map((one) => ({
        topic: name,
        partition: one.partitionIndex,
        errorCode: one.errorCode,
      })),
    );
  });
}

/** Runs a request against the group's coordinator, finding it again if it has moved. */
export function atCoordinator<T>(
  client: KafkaClient,
  groupId: string,
  attempt: () => Promise<T>,
): Promise<T> {
  return client.retrying(async () => {
    try {
      return await attempt();
    } catch (error) {
      if (isMoved(error)) client.forgetCoordinator(groupId);
      throw error;
    }
  });
}
