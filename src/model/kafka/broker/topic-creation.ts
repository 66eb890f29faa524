/**
 * Handles CreateTopics and CreatePartitions on the controller broker [CTL-70], [CTL-72]. It
 * validates, places replicas, writes to ZooKeeper, and waits until the metadata cache shows a
 * leader for every partition.
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type {
  CreatableTopic,
  CreatePartitionsRequest,
  CreatePartitionsResponse,
  CreatePartitionsTopic,
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../../protocol/messages/admin.ts";
import type { Flow, ProcessContext } from "../../../sim/index.ts";
import { newTopicId } from "../../protocol/random-ids.ts";
import type { BrokerConfig } from "../config.ts";
import { isBeingReassigned } from "../controller/reassignment-lists.ts";
import { AdminStore } from "../zookeeper/admin-store.ts";
import { ZooKeeperFailure } from "../zookeeper/failures.ts";
import { topicPath } from "../zookeeper/paths.ts";
import type { ClusterStore } from "../zookeeper/store.ts";
import type { ReplicaAssignment } from "../zookeeper/znodes.ts";
import type { MetadataCache } from "./metadata-cache.ts";
import type { MetadataWaiters } from "./metadata-waiters.ts";
import { growthStart, placeReplicas } from "./replica-placement.ts";
import {
  badAssignment,
  badSetting,
  collidingName,
  illegalName,
  isRejection,
  manualAssignment,
  NAMED_TWICE,
  type Rejection,
  repeatedNames,
  UNKNOWN_TOPIC,
} from "./topic-validation.ts";

type TopicResponse = CreateTopicsResponse["topics"][number];
type GrowthResponse = CreatePartitionsResponse["results"][number];

export interface TopicCreatorParts {
  readonly context: ProcessContext;
  readonly store: ClusterStore;
  readonly config: BrokerConfig;
  readonly metadata: MetadataCache;
  readonly waiters: MetadataWaiters;
  /** Queries the controller on this broker. */
  readonly isQueuedForDeletion: (topic: string) => boolean;
}

export class TopicCreator {
  readonly isForwarded = false;
  readonly #parts: TopicCreatorParts;
  readonly #admin: AdminStore;

  constructor(parts: TopicCreatorParts) {
    this.#parts = parts;
    this.#admin = new AdminStore(parts.store);
  }

  // --- creation ---------------------------------------------------------------------------------

  *create(request: CreateTopicsRequest): Flow<CreateTopicsResponse> {
    const counts = new Map<string, number>();
    const responses: TopicResponse[] = [];
    const repeated = repeatedNames(request.topics);
    for (const topic of request.topics) {
      const response = repeated.has(topic.name)
        ? reject(topic, NAMED_TWICE)
        : yield* this.#createOne(topic, request.validateOnly, counts);
      responses.push(response);
    }
    if (!request.validateOnly) yield* this.#waitForLeaders(counts, request.timeoutMs);
    return {
      topics: responses.map((response) => this.#settled(response, counts, request.timeoutMs)),
    };
  }

  /** Writes the config znode and then the topic znode, not atomically. */
  *#createOne(
    topic: CreatableTopic,
    validateOnly: boolean,
    counts: Map<string, number>,
  ): Flow<TopicResponse> {
    const { store } = this.#parts;
    try {
      const assignment = this.#assign(topic);
      if (isRejection(assignment)) return reject(topic, assignment);
      const path = topicPath(topic.name);
      const { stat } = yield* store.access.request({ op: "exists", path });
      if (stat !== null) return reject(topic, alreadyExists(topic.name));
      const topicId = newTopicId(this.#parts.context.random);
      const response = { name: topic.name, topicId, errorCode: ErrorCode.NONE, errorMessage: null };
      if (validateOnly) return response;
      const overrides: { [key: string]: string } = {};
      for (const { name, value } of topic.configs) overrides[name] = value;
      yield* store.writeTopicOverrides(topic.name, overrides);
      const partitions = assignment.map(settledAssignment);
      if (!(yield* store.createTopic(topic.name, { topicId, partitions }))) {
        return reject(topic, alreadyExists(topic.name));
      }
      counts.set(topic.name, partitions.length);
      return response;
    } catch (error) {
      if (!(error instanceof ZooKeeperFailure)) throw error;
      const { message } = error;
      return reject(topic, { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, message });
    }
  }

  /** Returns the replica lists by partition, or an error. */
  #assign(topic: CreatableTopic): number[][] | Rejection {
    const { metadata, config } = this.#parts;
    const { name, assignments } = topic;
    const illegal = illegalName(name) ?? collidingName(name, metadata.topicNames());
    if (illegal !== null) return illegal;
    if (metadata.containsTopic(name)) return alreadyExists(name);
    for (const { name: key, value } of topic.configs) {
      const bad = badSetting(key, value);
      if (bad !== null) return bad;
    }
    if (assignments.length > 0) return manualAssignment(topic);
    const partitions = topic.numPartitions === -1 ? config["num.partitions"] : topic.numPartitions;
    if (partitions <= 0) {
      return { errorCode: ErrorCode.INVALID_PARTITIONS, message: `${partitions} partitions` };
    }
    const replicationFactor =
      topic.replicationFactor === -1
        ? config["default.replication.factor"]
        : topic.replicationFactor;
    const brokers = metadata.liveBrokers();
    const { random } = this.#parts.context;
    const placed = brokers.length > 0;
    return placeReplicas({
      brokers,
      partitions,
      replicationFactor,
      start: placed ? random.below(brokers.length) : 0,
      shift: placed ? random.below(brokers.length) : 0,
      firstPartition: 0,
    });
  }

  // --- growth -------------------------------------------------------------------------------------

  *grow(request: CreatePartitionsRequest): Flow<CreatePartitionsResponse> {
    const counts = new Map<string, number>();
    const responses: GrowthResponse[] = [];
    const repeated = repeatedNames(request.topics);
    for (const topic of request.topics) {
      const rejection = repeated.has(topic.name)
        ? NAMED_TWICE
        : yield* this.#growOne(topic, request.validateOnly);
      if (rejection === null && !request.validateOnly) counts.set(topic.name, topic.count);
      const errorCode = rejection?.errorCode ?? ErrorCode.NONE;
      responses.push({ name: topic.name, errorCode, errorMessage: rejection?.message ?? null });
    }
    yield* this.#waitForLeaders(counts, request.timeoutMs);
    return {
      results: responses.map((response) => this.#settled(response, counts, request.timeoutMs)),
    };
  }

  /** Reads and rewrites the topic znode, without fencing or a version check (known weakness). */
  *#growOne(topic: CreatePartitionsTopic, validateOnly: boolean): Flow<Rejection | null> {
    const { store, isQueuedForDeletion } = this.#parts;
    const { name } = topic;
    try {
      if (isQueuedForDeletion(name)) {
        const message = "the topic is queued for deletion";
        return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message };
      }
      const node = (yield* store.topicNodes([name])).get(name);
      if (node === undefined) return UNKNOWN_TOPIC;
      if (node.partitions.some(isBeingReassigned)) {
        const message = "a partition is being reassigned";
        return { errorCode: ErrorCode.REASSIGNMENT_IN_PROGRESS, message };
      }
      const added = this.#added(topic, node.partitions);
      if (isRejection(added)) return added;
      if (validateOnly) return null;
      const partitions = [...node.partitions, ...added.map(settledAssignment)];
      const written = yield* this.#admin.writeTopic(name, { ...node, partitions }, -1);
      return written ? null : UNKNOWN_TOPIC;
    } catch (error) {
      if (!(error instanceof ZooKeeperFailure)) throw error;
      return { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, message: error.message };
    }
  }

  #added(
    { count, assignments }: CreatePartitionsTopic,
    existing: readonly ReplicaAssignment[],
  ): number[][] | Rejection {
    const added = count - existing.length;
    const first = existing[0]?.replicas ?? [];
    if (added <= 0) {
      const message =
        added === 0
          ? `Topic already has ${count} partitions.`
          : `Topic currently has ${existing.length} partitions, which is higher than the requested ${count}.`;
      return { errorCode: ErrorCode.INVALID_PARTITIONS, message };
    }
    const brokers = this.#parts.metadata.liveBrokers();
    if (assignments === null) {
      const start = growthStart(brokers, first[0] ?? 0);
      return placeReplicas({
        brokers,
        partitions: added,
        replicationFactor: first.length,
        start,
        shift: start,
        firstPartition: existing.length,
      });
    }
    const lists = assignments.map(({ brokerIds }) => [...brokerIds]);
    const unknown = lists.flat().some((id) => !brokers.some((broker) => broker.id === id));
    if (lists.length !== added || unknown) {
      const message = `${lists.length} assignments for ${added} new partitions on live brokers`;
      return { errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT, message };
    }
    return badAssignment(lists, first.length) ?? lists;
  }

  // --- waiting for the metadata cache -----------------------------------------------------------

  *#waitForLeaders(counts: ReadonlyMap<string, number>, timeoutMs: number): Flow<void> {
    if (timeoutMs <= 0 || counts.size === 0) return;
    const { metadata, waiters } = this.#parts;
    yield* waiters.until(() => {
      for (const [name, count] of counts) if (!metadata.hasLeaders(name, count)) return false;
      return true;
    }, timeoutMs);
  }

  /** Reports a timeout if leaders are still missing. The change itself is not undone. */
  #settled<A extends { readonly name: string; readonly errorCode: number }>(
    response: A,
    counts: ReadonlyMap<string, number>,
    timeoutMs: number,
  ): A {
    const count = counts.get(response.name);
    if (count === undefined || timeoutMs <= 0) return response;
    if (this.#parts.metadata.hasLeaders(response.name, count)) return response;
    return { ...response, errorCode: ErrorCode.REQUEST_TIMED_OUT };
  }
}

/** Uses Kafka's messages, because its command-line tools print them. */
function alreadyExists(name: string): Rejection {
  return {
    errorCode: ErrorCode.TOPIC_ALREADY_EXISTS,
    message: `Topic '${name}' already exists.`,
  };
}

function settledAssignment(replicas: readonly number[]): ReplicaAssignment {
  return { replicas, addingReplicas: [], removingReplicas: [] };
}

function reject(topic: CreatableTopic, { errorCode, message }: Rejection): TopicResponse {
  return { name: topic.name, topicId: "", errorCode, errorMessage: message };
}
