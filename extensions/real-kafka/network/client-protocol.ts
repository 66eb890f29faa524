/**
 * Translates between the built-in clients' messages and the protocol versions that every release
 * from 3.9 on supports. Only the fields that differ are handled here, and `api-versions.ts` lowers the
 * versions for older releases.
 */
import { controllerName } from "../../../src/observe/state/roles.ts";
import {
  type AnyApi,
  type ApiName,
  type RequestBody,
  type ResponseBody,
  WIRE_APIS,
  type WireApiName,
} from "../../../src/protocol/apis.ts";
import type { AbortedRange } from "../../../src/protocol/messages/data.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { NO_UUID } from "../../../src/protocol/schema.ts";
import { raisesEpochs, VERSION_2_SINCE } from "../../../src/protocol/transaction-version.ts";
import { readFetched } from "../decode/stored-batches.ts";
import { controllerEndpoint } from "../nodes/broker-settings.ts";

/** The newest versions that use topic names instead of ids. Transaction version 2 replaces three of them. */
const VERSIONS: { readonly [A in ApiName & WireApiName]?: number } = {
  Produce: 11,
  Fetch: 12,
  ListOffsets: 7,
  OffsetForLeaderEpoch: 4,
  DeleteRecords: 2,
  DescribeLogDirs: 2,
  AlterReplicaLogDirs: 2,
  InitProducerId: 4,
  Metadata: 12,
  DescribeCluster: 0,
  DescribeTopicPartitions: 0,
  CreateTopics: 7,
  DeleteTopics: 5,
  CreatePartitions: 3,
  DescribeConfigs: 4,
  IncrementalAlterConfigs: 1,
  ElectLeaders: 2,
  AlterPartitionReassignments: 0,
  ListPartitionReassignments: 0,
  DescribeQuorum: 2,
  AddRaftVoter: 0,
  RemoveRaftVoter: 0,
  UnregisterBroker: 0,
  FindCoordinator: 3,
  JoinGroup: 9,
  SyncGroup: 5,
  Heartbeat: 4,
  LeaveGroup: 5,
  ConsumerGroupHeartbeat: 1,
  ConsumerGroupDescribe: 0,
  OffsetCommit: 8,
  OffsetFetch: 7,
  ListGroups: 4,
  DescribeGroups: 5,
  DeleteGroups: 2,
  OffsetDelete: 0,
  AddPartitionsToTxn: 3,
  AddOffsetsToTxn: 3,
  EndTxn: 3,
  TxnOffsetCommit: 3,
  ListTransactions: 1,
  DescribeTransactions: 0,
  DescribeProducers: 0,
};

/** The version of OffsetCommit and OffsetFetch for members on the consumer protocol (KIP-848). */
const WITH_MEMBER_EPOCH = 9;

/** The default of Kafka's admin client. */
const ADD_VOTER_TIMEOUT_MS = 30_000;

const REQUESTS: { readonly [A in ApiName]?: (request: RequestBody[A]) => object } = {
  Produce: ({ topicData, ...request }) => ({
    ...request,
    topicData: topicData.map(({ name, partitionData }) => ({
      name,
      partitionData: partitionData.map(({ index, records }) => {
        return { index, records: writeBatches([records]) };
      }),
    })),
  }),
  OffsetFetch: (request) => ({ ...request, groups: [request] }),
  DeleteTopics: ({ topics, timeoutMs }) => {
    return { topicNames: topics.map(({ name }) => name), timeoutMs };
  },
  DescribeQuorum: () => {
    return { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] };
  },
  AddRaftVoter: (voter) => ({
    ...voterOf(voter),
    timeoutMs: ADD_VOTER_TIMEOUT_MS,
    listeners: [controllerEndpoint(controllerName(voter.voterId))],
  }),
  RemoveRaftVoter: voterOf,
  AddPartitionsToTxn: ({ transactions: [own] }) => ({
    v3AndBelowTransactionalId: own?.transactionalId,
    v3AndBelowProducerId: own?.producerId,
    v3AndBelowProducerEpoch: own?.producerEpoch,
    v3AndBelowTopics: own?.topics,
  }),
};

/** An operator that has not found a controller in the quorum has no directory id for it. */
function voterOf({ voterId, voterDirectoryId }: RequestBody["RemoveRaftVoter"]): object {
  return { clusterId: null, voterId, voterDirectoryId: voterDirectoryId || NO_UUID };
}

// biome-ignore lint/suspicious/noExplicitAny: the bytes have more fields than the simulation's messages
type Read = any;

const RESPONSES: { readonly [A in ApiName]?: (response: Read, request: Read) => object } = {
  Produce: ({ responses }) => ({
    responses: responses.map(({ name, partitionResponses }: Read) => ({
      name,
      partitionResponses: partitionResponses.map(({ currentLeader, ...partition }: Read) => ({
        ...partition,
        currentLeader: known(currentLeader),
      })),
    })),
  }),
  Fetch: ({ responses, ...response }) => ({
    ...response,
    responses: responses.map(({ topic, partitions }: Read) => ({
      topic,
      partitions: partitions.map(
        ({ records, divergingEpoch, currentLeader, abortedTransactions, ...partition }: Read) => ({
          ...partition,
          // Brokers list them in the order in which they ended. The clients expect them by first
          // offset.
          abortedTransactions: abortedTransactions?.toSorted(byFirstOffset) ?? null,
          divergingEpoch: known(divergingEpoch),
          currentLeader: known(currentLeader),
          ...readFetched(records ?? new Uint8Array(0)),
        }),
      ),
    })),
  }),
  OffsetFetch: (response) => response.groups[0] ?? response,
  ListOffsets: (response, request) => inRequestOrder(response, request),
  OffsetForLeaderEpoch: (response, request) => inRequestOrder(response, request),
  DescribeQuorum: ({ errorCode, topics }) => {
    const quorum = topics[0]?.partitions[0];
    return {
      currentVoters: [],
      observers: [],
      ...quorum,
      errorCode: errorCode || quorum.errorCode,
    };
  },
  // DescribeGroups calls a group on the consumer protocol dead.
  DescribeGroups: ({ groups }) => ({
    groups: groups.map((group: Read) =>
      group.groupState === "Dead" ? { ...group, isConsumerGroup: true } : group,
    ),
  }),
  AddPartitionsToTxn: ({ resultsByTopicV3AndBelow: topicResults }) => ({
    resultsByTransaction: [{ transactionalId: "", topicResults }],
  }),
};

function byFirstOffset(one: AbortedRange, other: AbortedRange): number {
  return one.firstOffset - other.firstOffset;
}

/** Brokers may reorder topics and partitions, but the built-in clients match results by position. */
function inRequestOrder(response: Read, request: Read): Read {
  const isOf = (one: Read, other: Read) => one.name === other.name && one.topic === other.topic;
  const isSame = (one: Read, other: Read) =>
    one.partitionIndex === other.partitionIndex && one.partition === other.partition;
  const topics = request.topics.map((requested: Read) => {
    const results = response.topics
      .filter((one: Read) => isOf(one, requested))
      .flatMap(({ partitions }: Read) => partitions);
    const partitions = requested.partitions.flatMap((one: Read) => {
      return results.find((result: Read) => isSame(result, one)) ?? [];
    });
    return { ...requested, partitions };
  });
  return { ...response, topics };
}

/** Returns null if the response holds only the default value for a leader or an epoch. */
function known(value: { readonly epoch?: number; readonly leaderEpoch?: number }): object | null {
  return (value.leaderEpoch ?? value.epoch ?? -1) < 0 ? null : value;
}

/**
 * Returns the wire form of a request, or null if the built-in clients never send it to a real
 * broker.
 */
export function wireRequest(
  name: ApiName,
  body: RequestBody[ApiName],
): { readonly api: AnyApi; readonly version: number; readonly body: object } | null {
  const version = versionOf(name, body);
  if (version === undefined) return null;
  const put = REQUESTS[name] as ((request: object) => object) | undefined;
  const api = WIRE_APIS[name as WireApiName] as unknown as AnyApi;
  return { api, version, body: put?.(body) ?? body };
}

function versionOf(name: ApiName, body: RequestBody[ApiName]): number | undefined {
  if ("knowsMemberEpochs" in body || (name === "OffsetFetch" && "memberEpoch" in body)) {
    return WITH_MEMBER_EPOCH;
  }
  if (
    name in VERSION_2_SINCE &&
    "transactionVersion" in body &&
    raisesEpochs(body.transactionVersion)
  ) {
    return VERSION_2_SINCE[name as keyof typeof VERSION_2_SINCE];
  }
  return VERSIONS[name as WireApiName & ApiName];
}

/** `request` is the client's original request. */
export function modelResponse<A extends ApiName>(
  name: A,
  body: unknown,
  request: RequestBody[A],
): ResponseBody[A] {
  return (RESPONSES[name]?.(body, request) ?? body) as ResponseBody[A];
}
