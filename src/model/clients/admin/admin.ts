/**
 * The admin client: topics, partitions, reassignments, elections and configuration.
 *
 * If an earlier attempt got no response, a later error such as TOPIC_ALREADY_EXISTS is still thrown
 * but is not `definite`, because that attempt may have succeeded.
 */

import type { RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import {
  BROKER_RESOURCE,
  CONFIG_DELETE,
  CONFIG_SET,
  EARLIEST_TIMESTAMP,
  LATEST_TIMESTAMP,
  MAX_TIMESTAMP,
  PREFERRED_ELECTION,
  TOPIC_RESOURCE,
  UNCLEAN_ELECTION,
} from "../../../protocol/constants.ts";
import { ErrorCode, errorName, isRetriable, refreshesMetadata } from "../../../protocol/errors.ts";
import type { AlterableResource, CreateTopicsResponse } from "../../../protocol/messages/admin.ts";
import type { MetadataResponse } from "../../../protocol/messages/cluster.ts";
import type { QuorumReplica } from "../../../protocol/messages/quorum.ts";
import type { Flow } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import {
  type Admin,
  type ClusterDescription,
  type ElectionResult,
  type GroupAdmin,
  KafkaClientError,
  type ListedOffset,
  type NewTopic,
  type PartitionReassignment,
  type QuorumDescription,
  type QuorumVoter,
  type TopicDescription,
  type TopicPartition,
  type TransactionAdmin,
} from "../api.ts";
import { type AdminOptions, AdminTransport, only, type ResponseError } from "./admin-transport.ts";
import { KafkaGroupAdmin } from "./group-admin.ts";
import { KafkaTransactionAdmin } from "./transaction-admin.ts";

export type { AdminOptions } from "./admin-transport.ts";

type ChangedSettings = { readonly [key: string]: string | null };

export function createAdmin(options: AdminOptions): Admin {
  return new KafkaAdmin(options);
}

class KafkaAdmin implements Admin {
  readonly #transport: AdminTransport;
  readonly groups: GroupAdmin;
  readonly transactions: TransactionAdmin;

  constructor(options: AdminOptions) {
    this.#transport = new AdminTransport(options);
    this.groups = new KafkaGroupAdmin(this.#transport);
    this.transactions = new KafkaTransactionAdmin(this.#transport);
  }

  *createTopics(topics: readonly NewTopic[]): Flow<void> {
    const transport = this.#transport;
    const deadline = transport.deadline();
    let left = topics;
    let uncertain = false;
    for (let attempt = 0; left.length > 0; attempt++) {
      const body = createBody(left, transport.requestTimeoutMs);
      const response: CreateTopicsResponse | null = yield* transport.call(
        "controller",
        "CreateTopics",
        body,
        deadline,
        uncertain,
      );
      if (response === null) uncertain = true;
      else {
        const retry: NewTopic[] = [];
        for (const result of response.topics) {
          if (result.errorCode === ErrorCode.NONE) continue;
          const topic = left.find((other) => other.name === result.name);
          const exhausted = attempt >= transport.retries;
          if (topic === undefined || exhausted || !isRetriable(result.errorCode)) {
            const absent =
              !uncertain &&
              result.errorCode !== ErrorCode.REQUEST_TIMED_OUT &&
              result.errorCode !== ErrorCode.UNKNOWN_SERVER_ERROR;
            const code = errorName(result.errorCode);
            const message = result.errorMessage ?? code;
            throw new KafkaClientError(code, `topic ${result.name}: ${message}`, absent);
          }
          if (result.errorCode === ErrorCode.REQUEST_TIMED_OUT) uncertain = true;
          // Make the next attempt wait for fresh metadata.
          if (result.errorCode === ErrorCode.NOT_CONTROLLER) transport.forgetController();
          retry.push(topic);
        }
        left = retry;
      }
      if (left.length > 0) yield* transport.pause(attempt, deadline, uncertain);
    }
  }

  *describeTopics(
    names: readonly string[],
    deadline = this.#transport.deadline(),
  ): Flow<readonly TopicDescription[]> {
    const transport = this.#transport;
    const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
    for (let attempt = 0; ; attempt++) {
      const response: MetadataResponse | null = yield* transport.call(
        "any",
        "Metadata",
        body,
        deadline,
        false,
      );
      if (response !== null) {
        const failed = response.topics.find((topic) => topic.errorCode !== ErrorCode.NONE);
        if (failed === undefined) return describe(response);
        if (attempt >= transport.retries || !isRetriable(failed.errorCode)) {
          const code = errorName(failed.errorCode);
          throw new KafkaClientError(code, `topic ${failed.name}: ${code}`, true);
        }
        if (refreshesMetadata(failed.errorCode)) transport.refreshMetadata();
      }
      yield* transport.pause(attempt, deadline, false);
    }
  }

  *deleteTopic(name: string): Flow<void> {
    const timeoutMs = this.#transport.requestTimeoutMs;
    yield* this.#transport.perform(
      "controller",
      "DeleteTopics",
      { topics: [{ name }], timeoutMs },
      ({ responses }) => only(responses),
    );
  }

  *createPartitions(
    topic: string,
    count: number,
    assignments?: readonly (readonly number[])[],
  ): Flow<void> {
    const lists = assignments?.map((brokerIds) => ({ brokerIds })) ?? null;
    yield* this.#transport.perform(
      "controller",
      "CreatePartitions",
      {
        topics: [{ name: topic, count, assignments: lists }],
        timeoutMs: this.#transport.requestTimeoutMs,
        validateOnly: false,
      },
      ({ results }) => only(results),
    );
  }

  *electLeaders(
    type: "preferred" | "unclean",
    partitions: readonly TopicPartition[] | null,
  ): Flow<readonly ElectionResult[]> {
    const { replicaElectionResults } = yield* this.#transport.perform(
      "controller",
      "ElectLeaders",
      {
        electionType: type === "preferred" ? PREFERRED_ELECTION : UNCLEAN_ELECTION,
        topicPartitions:
          partitions?.map(({ topic, partition }) => ({ topic, partitions: [partition] })) ?? null,
        timeoutMs: this.#transport.requestTimeoutMs,
      },
      (response) => response,
    );
    return replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map(({ partitionId, errorCode }) => ({
        topic,
        partition: partitionId,
        error: errorCode === ErrorCode.NONE ? null : errorName(errorCode),
      })),
    );
  }

  *alterPartitionReassignment(
    { topic, partition }: TopicPartition,
    replicas: readonly number[] | null,
  ): Flow<void> {
    yield* this.#transport.perform(
      "controller",
      "AlterPartitionReassignments",
      {
        timeoutMs: this.#transport.requestTimeoutMs,
        topics: [{ name: topic, partitions: [{ partitionIndex: partition, replicas }] }],
      },
      ({ errorCode, responses }) =>
        errorCode === ErrorCode.NONE ? only(responses[0]?.partitions) : { errorCode },
    );
  }

  *alterPartitionReassignments<
    Move extends { readonly of: TopicPartition; readonly to: readonly number[] },
  >(moves: readonly Move[]): Flow<ReadonlyMap<Move, string>> {
    const topics = [...groupBy(moves, ({ of }) => of.topic)].map(([name, own]) => ({
      name,
      partitions: own.map(({ of, to }) => ({ partitionIndex: of.partition, replicas: to })),
    }));
    const { responses } = yield* this.#transport.perform(
      "controller",
      "AlterPartitionReassignments",
      { timeoutMs: this.#transport.requestTimeoutMs, topics },
      ({ errorCode, responses }) =>
        errorCode === ErrorCode.NONE
          ? misdirected(responses.flatMap(({ partitions }) => partitions))
          : { errorCode },
    );
    const codes = new Map(
      responses.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, errorCode }) => [`${name}-${partitionIndex}`, errorCode]),
      ),
    );
    return errorsOf(moves, ({ of }) => codes.get(`${of.topic}-${of.partition}`));
  }

  *listPartitionReassignments(): Flow<readonly PartitionReassignment[]> {
    const { topics } = yield* this.#transport.perform(
      "controller",
      "ListPartitionReassignments",
      { timeoutMs: this.#transport.requestTimeoutMs, topics: null },
      (response) => response,
    );
    return topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
        topic: name,
        partition: partitionIndex,
        replicas,
        addingReplicas,
        removingReplicas,
      })),
    );
  }

  alterTopicConfig(topic: string, settings: ChangedSettings): Flow<void> {
    return this.#alterConfig(TOPIC_RESOURCE, topic, settings);
  }

  *alterTopicConfigs(
    topics: ReadonlyMap<string, ChangedSettings>,
  ): Flow<ReadonlyMap<string, string>> {
    const resources = [...topics].map(([name, settings]) =>
      resourceOf(TOPIC_RESOURCE, name, settings),
    );
    const { responses } = yield* this.#transport.perform(
      "any",
      "IncrementalAlterConfigs",
      { resources, validateOnly: false },
      ({ responses }) => misdirected(responses),
    );
    const codes = new Map(
      responses.map(({ resourceName, errorCode }) => [resourceName, errorCode]),
    );
    return errorsOf([...topics.keys()], (name) => codes.get(name));
  }

  alterBrokerConfig(broker: number, settings: ChangedSettings): Flow<void> {
    return this.#alterConfig(BROKER_RESOURCE, `${broker}`, settings);
  }

  *#alterConfig(resourceType: number, resourceName: string, settings: ChangedSettings): Flow<void> {
    const resource = resourceOf(resourceType, resourceName, settings);
    yield* this.#transport.perform(
      resourceType === BROKER_RESOURCE ? Number(resourceName) : "any",
      "IncrementalAlterConfigs",
      { resources: [resource], validateOnly: false },
      ({ responses }) => only(responses),
    );
  }

  *describeTopicConfig(topic: string): Flow<ReadonlyMap<string, string>> {
    const resource = {
      resourceType: TOPIC_RESOURCE,
      resourceName: topic,
      configurationKeys: null,
    };
    const { results } = yield* this.#transport.perform(
      "any",
      "DescribeConfigs",
      { resources: [resource] },
      (response) => only(response.results),
    );
    return new Map(results[0]?.configs.map(({ name, value }) => [name, value]));
  }

  *describeCluster(): Flow<ClusterDescription> {
    const { clusterId, controllerId, brokers } = yield* this.#transport.perform(
      "any",
      "DescribeCluster",
      { includeClusterAuthorizedOperations: false },
      (response) => response,
    );
    return {
      clusterId,
      controller: controllerId,
      brokers: brokers.map(({ brokerId, rack }) => ({ id: brokerId, rack })),
    };
  }

  *describeQuorum(): Flow<QuorumDescription> {
    const { leaderId, leaderEpoch, currentVoters, observers } = yield* this.#transport.perform(
      "any",
      "DescribeQuorum",
      {},
      (response) => response,
    );
    const replica = ({ replicaId: id, replicaDirectoryId: directoryId }: QuorumReplica) => {
      return { id, directoryId };
    };
    return {
      leader: leaderId,
      epoch: leaderEpoch,
      voters: currentVoters.map(replica),
      observers: observers.map(replica),
    };
  }

  *addVoter({ id: voterId, directoryId: voterDirectoryId }: QuorumVoter): Flow<void> {
    const body = { voterId, voterDirectoryId };
    yield* this.#transport.perform("any", "AddRaftVoter", body, (response) => response);
  }

  *removeVoter({ id: voterId, directoryId: voterDirectoryId }: QuorumVoter): Flow<void> {
    const body = { voterId, voterDirectoryId };
    yield* this.#transport.perform("any", "RemoveRaftVoter", body, (response) => response);
  }

  *unregisterBroker(brokerId: number): Flow<void> {
    yield* this.#transport.perform("any", "UnregisterBroker", { brokerId }, (response) => response);
  }

  *deleteRecords({ topic, partition }: TopicPartition, beforeOffset: number): Flow<number> {
    const partitions = [{ partitionIndex: partition, offset: beforeOffset }];
    const timeoutMs = this.#transport.requestTimeoutMs;
    const { topics } = yield* this.#atLeader(
      { topic, partition },
      "DeleteRecords",
      { topics: [{ name: topic, partitions }], timeoutMs },
      (response) => only(response.topics[0]?.partitions),
    );
    return topics[0]?.partitions[0]?.lowWatermark ?? -1;
  }

  *listOffset(
    { topic, partition }: TopicPartition,
    at: "earliest" | "latest" | "max-timestamp" | number,
  ): Flow<ListedOffset | null> {
    const timestamp = typeof at === "number" ? at : SPECIAL_TIMESTAMPS[at];
    const requested = { partitionIndex: partition, currentLeaderEpoch: -1, timestamp };
    const { topics } = yield* this.#atLeader(
      { topic, partition },
      "ListOffsets",
      { replicaId: -1, isolationLevel: 0, topics: [{ name: topic, partitions: [requested] }] },
      (response) => only(response.topics[0]?.partitions),
    );
    const result = topics[0]?.partitions[0];
    if (result === undefined || result.offset < 0) return null;
    const { offset, leaderEpoch } = result;
    return { offset, leaderEpoch, timestamp: result.timestamp };
  }

  /** Sends to the partition's leader, looking it up again after a retriable error. */
  *#atLeader<A extends "DeleteRecords" | "ListOffsets">(
    { topic, partition }: TopicPartition,
    api: A,
    body: RequestBody[A],
    codeOf: (response: ResponseBody[A]) => ResponseError,
  ): Flow<ResponseBody[A]> {
    const transport = this.#transport;
    const deadline = transport.deadline();
    for (let attempt = 0; ; attempt++) {
      const [described] = yield* this.describeTopics([topic], deadline);
      const found = described?.partitions.find((one) => one.partition === partition);
      let errorCode: number = ErrorCode.LEADER_NOT_AVAILABLE;
      if (found !== undefined && found.leader >= 0) {
        const response = yield* transport.call(found.leader, api, body, deadline, false);
        if (response !== null) {
          ({ errorCode } = codeOf(response));
          if (errorCode === ErrorCode.NONE) return response;
        }
      }
      if (attempt >= transport.retries || !isRetriable(errorCode)) {
        const code = errorName(errorCode);
        const definite = errorCode !== ErrorCode.REQUEST_TIMED_OUT;
        throw new KafkaClientError(code, `${topic}-${partition}: ${code}`, definite);
      }
      yield* transport.pause(attempt, deadline, false);
    }
  }

  close(): void {
    this.#transport.close();
  }
}

const SPECIAL_TIMESTAMPS = {
  earliest: EARLIEST_TIMESTAMP,
  latest: LATEST_TIMESTAMP,
  "max-timestamp": MAX_TIMESTAMP,
} as const;

function resourceOf(
  resourceType: number,
  resourceName: string,
  settings: ChangedSettings,
): AlterableResource {
  const configs = Object.entries(settings).map(([name, value]) => ({
    name,
    configOperation: value === null ? CONFIG_DELETE : CONFIG_SET,
    value,
  }));
  return { resourceType, resourceName, configs };
}

/** Of the errors of a request's items, only NOT_CONTROLLER concerns the whole request. */
function misdirected(items: readonly ResponseError[]): ResponseError {
  return (
    items.find(({ errorCode }) => errorCode === ErrorCode.NOT_CONTROLLER) ?? {
      errorCode: ErrorCode.NONE,
    }
  );
}

/** An item that the response leaves out has failed too. */
function errorsOf<Item>(
  items: readonly Item[],
  codeOf: (item: Item) => number | undefined,
): Map<Item, string> {
  const errors = new Map<Item, string>();
  for (const item of items) {
    const code = codeOf(item) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    if (code !== ErrorCode.NONE) errors.set(item, errorName(code));
  }
  return errors;
}

function createBody(topics: readonly NewTopic[], timeoutMs: number): RequestBody["CreateTopics"] {
  return {
    timeoutMs,
    validateOnly: false,
    topics: topics.map((topic) => ({
      name: topic.name,
      numPartitions: topic.assignments === undefined ? topic.numPartitions : -1,
      replicationFactor: topic.assignments === undefined ? topic.replicationFactor : -1,
      assignments: (topic.assignments ?? []).map((brokerIds, partitionIndex) => ({
        partitionIndex,
        brokerIds,
      })),
      configs: Object.entries(topic.configs ?? {}).map(([name, value]) => ({ name, value })),
    })),
  };
}

function describe(response: MetadataResponse): TopicDescription[] {
  return response.topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map((partition) => ({
      partition: partition.partitionIndex,
      leader: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicas: partition.replicaNodes,
      isr: partition.isrNodes,
    })),
  }));
}
