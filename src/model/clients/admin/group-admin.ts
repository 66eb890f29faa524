/**
 * Consumer group administration. Requests go to the group's coordinator, which is rediscovered when
 * it moves [GRP-50, GRP-55].
 *
 * As in the Java client, a dead coordinator is retried until it responds or
 * `default.api.timeout.ms` expires (known weakness). Only an error or a lost response triggers
 * rediscovery.
 */

import type { GroupApi, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { GROUP_COORDINATOR, NO_GENERATION, NO_MEMBER_ID } from "../../../protocol/constants.ts";
import { ErrorCode, errorName } from "../../../protocol/errors.ts";
import type { DescribedGroup, PartitionErrors } from "../../../protocol/messages/groups.ts";
import type { Flow, Micros } from "../../../sim/index.ts";
import { decodeAssignment, describedPartitions } from "../../protocol/consumer-protocol.ts";
import {
  type GroupAdmin,
  type GroupDescription,
  type GroupListing,
  KafkaClientError,
  type OffsetAndMetadata,
  type TopicPartition,
} from "../api.ts";
import { type AdminTransport, only } from "./admin-transport.ts";

export class KafkaGroupAdmin implements GroupAdmin {
  readonly #transport: AdminTransport;

  constructor(transport: AdminTransport) {
    this.#transport = transport;
  }

  *list(): Flow<readonly GroupListing[]> {
    const listed: GroupListing[] = [];
    for (const brokerId of yield* this.#transport.brokers()) {
      const deadline = this.#transport.deadline();
      for (let attempt = 0; ; attempt++) {
        const body = { statesFilter: [] };
        const response = yield* this.#transport.call(brokerId, "ListGroups", body, deadline, false);
        const errorCode = response?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
        if (response !== null && errorCode === ErrorCode.NONE) {
          for (const { groupId: group, protocolType, groupState: state } of response.groups) {
            listed.push({ group, protocolType, state });
          }
          break;
        }
        if (!REPEATED.has(errorCode)) throw rejection("groups", errorCode);
        yield* this.#transport.pause(attempt, deadline, false);
      }
    }
    return listed;
  }

  *describe(group: string): Flow<GroupDescription> {
    const { response, coordinator } = yield* this.#request(
      group,
      "DescribeGroups",
      { groups: [group] },
      ({ groups }) => only(groups).errorCode,
    );
    const {
      groupState: state,
      protocolData,
      members,
      isConsumerGroup,
    } = response.groups[0] as DescribedGroup;
    const consumerGroup = isConsumerGroup ? yield* this.#describeConsumerGroup(group) : null;
    if (consumerGroup !== null) return consumerGroup;
    return {
      group,
      state,
      assignor: protocolData,
      coordinator,
      members: members.map(({ memberId, groupInstanceId, clientId, memberAssignment }) => ({
        memberId,
        groupInstanceId,
        clientId,
        partitions: decodeAssignment(memberAssignment),
      })),
    };
  }

  /** Returns null unless the group uses the consumer protocol (KIP-848). */
  *#describeConsumerGroup(group: string): Flow<GroupDescription | null> {
    const absent: number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION];
    const { response, coordinator } = yield* this.#request(
      group,
      "ConsumerGroupDescribe",
      { groupIds: [group] },
      ({ groups: [{ errorCode } = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR }] }) =>
        absent.includes(errorCode) ? ErrorCode.NONE : errorCode,
    );
    const [found] = response.groups;
    if (found?.errorCode !== ErrorCode.NONE) return null;
    const members = found.members.map(({ memberId, instanceId, clientId, assignment }) => ({
      memberId,
      groupInstanceId: instanceId,
      clientId,
      partitions: describedPartitions(assignment),
    }));
    return { group, state: found.groupState, assignor: found.assignorName, coordinator, members };
  }

  *delete(group: string): Flow<void> {
    yield* this.#request(
      group,
      "DeleteGroups",
      { groupsNames: [group] },
      ({ results }) => only(results).errorCode,
    );
  }

  *committed(group: string): Flow<readonly OffsetAndMetadata[]> {
    const { response } = yield* this.#request(
      group,
      "OffsetFetch",
      { groupId: group, topics: null, requireStable: false },
      ({ errorCode, topics }) => errorCode || worstOf(topics),
    );
    return response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((one) => ({
        topic,
        partition: one.partitionIndex,
        offset: one.committedOffset,
        leaderEpoch: one.committedLeaderEpoch,
        metadata: one.metadata,
      })),
    );
  }

  *deleteOffsets(group: string, partitions: readonly TopicPartition[]): Flow<void> {
    const topics = byTopic(partitions, ({ partition }) => ({ partitionIndex: partition }));
    yield* this.#request(
      group,
      "OffsetDelete",
      { groupId: group, topics },
      ({ errorCode, topics: onResponse }) => errorCode || worstOf(onResponse),
    );
  }

  *commit(group: string, offsets: readonly OffsetAndMetadata[]): Flow<void> {
    const body = {
      groupId: group,
      generationIdOrMemberEpoch: NO_GENERATION,
      memberId: NO_MEMBER_ID,
      groupInstanceId: null,
      topics: byTopic(offsets, ({ partition, offset, leaderEpoch, metadata }) => ({
        partitionIndex: partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: metadata,
      })),
    };
    yield* this.#request(group, "OffsetCommit", body, ({ topics }) => worstOf(topics));
  }

  /** Retries while the coordinator is loading, rebalancing or has moved. */
  *#request<A extends GroupApi>(
    group: string,
    api: A,
    body: RequestBody[A],
    codeOf: (response: ResponseBody[A]) => number,
  ): Flow<{ readonly response: ResponseBody[A]; readonly coordinator: number }> {
    const transport = this.#transport;
    const deadline = transport.deadline();
    let coordinator: number | null = null;
    let uncertain = false;
    for (let attempt = 0; ; attempt++) {
      coordinator ??= yield* this.#find(group, deadline, uncertain);
      const response: ResponseBody[A] | null = yield* transport.call(
        coordinator,
        api,
        body,
        deadline,
        uncertain,
      );
      if (response === null) {
        uncertain = true;
        coordinator = null;
      } else {
        const errorCode = codeOf(response);
        if (errorCode === ErrorCode.NONE) return { response, coordinator };
        if (!REPEATED.has(errorCode)) {
          const open = uncertain || errorCode === ErrorCode.REQUEST_TIMED_OUT;
          throw rejection(`group ${group}`, errorCode, !open);
        }
        if (GONE.has(errorCode)) coordinator = null;
      }
      yield* transport.pause(attempt, deadline, uncertain);
    }
  }

  *#find(group: string, deadline: Micros, uncertain: boolean): Flow<number> {
    const transport = this.#transport;
    const body = { key: group, keyType: GROUP_COORDINATOR };
    for (let attempt = 0; ; attempt++) {
      const response = yield* transport.call("any", "FindCoordinator", body, deadline, uncertain);
      const errorCode = response?.errorCode ?? ErrorCode.NETWORK_EXCEPTION;
      if (response !== null && errorCode === ErrorCode.NONE) return response.nodeId;
      if (!REPEATED.has(errorCode)) throw rejection(`group ${group}`, errorCode, !uncertain);
      yield* transport.pause(attempt, deadline, uncertain);
    }
  }
}

/** The errors that mean the broker is not the group's coordinator. */
const GONE = new Set<number>([ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE]);
const REPEATED = new Set<number>([
  ...GONE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.NETWORK_EXCEPTION,
]);

function rejection(what: string, errorCode: number, definite = true): KafkaClientError {
  const code = errorName(errorCode);
  return new KafkaClientError(code, `${what}: ${code}`, definite);
}

/** The first error among partitions. */
function worstOf(topics: readonly Pick<PartitionErrors, "partitions">[]): number {
  for (const { partitions } of topics) {
    for (const { errorCode } of partitions) if (errorCode !== ErrorCode.NONE) return errorCode;
  }
  return ErrorCode.NONE;
}

function byTopic<P extends TopicPartition, T>(all: readonly P[], as: (one: P) => T) {
  const topics = new Map<string, T[]>();
  for (const one of all) {
    const known = topics.get(one.topic);
    if (known === undefined) topics.set(one.topic, [as(one)]);
    else known.push(as(one));
  }
  return [...topics].map(([name, partitions]) => ({ name, partitions }));
}
