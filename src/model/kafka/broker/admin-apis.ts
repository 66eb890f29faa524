/**
 * Handles admin requests in ZooKeeper mode: deleting and growing topics, reassignments, elections,
 * configuration and descriptions.
 *
 * Any broker serves configuration and descriptions. The rest needs the active controller.
 */

import type { AdminApi, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import { BROKER_RESOURCE, TOPIC_RESOURCE } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { AlterableResource } from "../../../protocol/messages/admin.ts";
import type { Flow, ProcessContext } from "../../../sim/index.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import { ALL_BROKERS, type BrokerSettings } from "../broker-settings.ts";
import type { BrokerConfig, TopicOverrides } from "../config.ts";
import type { Controller } from "../controller/controller.ts";
import type { ElectionOutcome } from "../controller/replica-elections.ts";
import { AdminStore } from "../zookeeper/admin-store.ts";
import { ZooKeeperFailure } from "../zookeeper/failures.ts";
import { ALL_BROKERS_NODE, topicPath } from "../zookeeper/paths.ts";
import type { ClusterStore } from "../zookeeper/store.ts";
import type { ClientConnection } from "./client-connection.ts";
import { ClusterDescriptions } from "./cluster-descriptions.ts";
import type { MetadataCache } from "./metadata-cache.ts";
import type { MetadataWaiters } from "./metadata-waiters.ts";
import type { TopicCreator } from "./topic-creation.ts";
import { changedSettings, isRejection, NOT_CONFIGURED, UNKNOWN_TOPIC } from "./topic-validation.ts";

export interface AdminApiParts {
  readonly context: ProcessContext;
  readonly config: BrokerConfig;
  readonly settings: BrokerSettings;
  readonly store: ClusterStore;
  readonly metadata: MetadataCache;
  readonly waiters: MetadataWaiters;
  readonly controller: Controller;
  readonly topicCreator: TopicCreator;
  readonly clusterId: () => string;
}

type AnyResponse = Parameters<ClientConnection["reply"]>[0];

export class AdminApis {
  readonly #parts: AdminApiParts;
  readonly #adminStore: AdminStore;
  readonly #descriptions: ClusterDescriptions;

  constructor(parts: AdminApiParts) {
    this.#parts = parts;
    this.#adminStore = new AdminStore(parts.store);
    this.#descriptions = new ClusterDescriptions(parts);
  }

  handle(frame: RequestFrame<AdminApi>, connection: ClientConnection): void {
    const { controller } = this.#parts;
    switch (frame.api) {
      case "DeleteTopics":
        this.#respond(connection, this.#deleteTopics(frame.body));
        return;
      case "CreatePartitions":
        this.#respond(connection, this.#createPartitions(frame.body));
        return;
      case "ElectLeaders":
        this.#electLeaders(frame.body, connection);
        return;
      case "AlterPartitionReassignments":
        controller.alterReassignments(frame.body, (response) => connection.reply(response));
        return;
      case "ListPartitionReassignments":
        controller.listReassignments(frame.body, (response) => connection.reply(response));
        return;
      case "IncrementalAlterConfigs":
        this.#respond(connection, this.#alterConfigs(frame.body));
        return;
      case "DescribeConfigs":
        this.#respond(connection, this.#describeConfigs(frame.body));
        return;
      case "DescribeCluster":
        connection.reply(this.#descriptions.describeCluster());
        return;
      case "DescribeTopicPartitions":
      case "DescribeQuorum":
      case "AddRaftVoter":
      case "RemoveRaftVoter":
      case "UnregisterBroker":
        // These are KRaft-only requests.
        connection.disconnect();
        return;
      default:
        frame satisfies never;
    }
  }

  #respond(connection: ClientConnection, flow: Flow<AnyResponse>): void {
    this.#parts.context.spawn("administration", respondWith(flow, connection));
  }

  // --- topics -------------------------------------------------------------------------------------

  /** Responds once the topics are gone from the metadata cache [CTL-75]. */
  *#deleteTopics(request: RequestBody["DeleteTopics"]): Flow<ResponseBody["DeleteTopics"]> {
    const { controller, config, metadata, waiters } = this.#parts;
    const every = (errorCode: number) => ({
      responses: request.topics.map(({ name }) => ({ name, errorCode })),
    });
    if (!controller.isActive) return every(ErrorCode.NOT_CONTROLLER);
    if (!config["delete.topic.enable"]) return every(ErrorCode.TOPIC_DELETION_DISABLED);
    const codes: number[] = [];
    for (const { name } of request.topics) codes.push(yield* this.#markForDeletion(name));
    const marked = request.topics.filter((_, index) => codes[index] === ErrorCode.NONE);
    const gone = () => marked.every(({ name }) => !metadata.containsTopic(name));
    if (request.timeoutMs > 0 && marked.length > 0) yield* waiters.until(gone, request.timeoutMs);
    return {
      responses: request.topics.map(({ name }, index) => {
        const errorCode = codes[index] as number;
        const late = errorCode === ErrorCode.NONE && metadata.containsTopic(name);
        return { name, errorCode: late ? ErrorCode.REQUEST_TIMED_OUT : errorCode };
      }),
    };
  }

  *#markForDeletion(topic: string): Flow<number> {
    try {
      if (!(yield* this.#exists(topic))) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      yield* this.#adminStore.markForDeletion(topic);
      return ErrorCode.NONE;
    } catch (error) {
      if (!(error instanceof ZooKeeperFailure)) throw error;
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
  }

  *#exists(topic: string): Flow<boolean> {
    const { store } = this.#parts;
    const { stat } = yield* store.access.request({ op: "exists", path: topicPath(topic) });
    return stat !== null;
  }

  *#createPartitions(
    request: RequestBody["CreatePartitions"],
  ): Flow<ResponseBody["CreatePartitions"]> {
    const { controller, topicCreator } = this.#parts;
    if (controller.isActive) return yield* topicCreator.grow(request);
    return {
      results: request.topics.map(({ name }) => ({
        name,
        errorCode: ErrorCode.NOT_CONTROLLER,
        errorMessage: null,
      })),
    };
  }

  // --- elections ----------------------------------------------------------------------------------

  #electLeaders(request: RequestBody["ElectLeaders"], connection: ClientConnection): void {
    const { controller } = this.#parts;
    const requested =
      request.topicPartitions?.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ) ?? null;
    controller.electLeaders(requested, request.electionType, (outcomes) => {
      if (outcomes === null) {
        connection.reply({ errorCode: ErrorCode.NOT_CONTROLLER, replicaElectionResults: [] });
      } else this.#respond(connection, this.#elected(request, outcomes));
    });
  }

  /** Responds once the metadata cache shows the elected leaders. */
  *#elected(
    request: RequestBody["ElectLeaders"],
    outcomes: readonly ElectionOutcome[],
  ): Flow<ResponseBody["ElectLeaders"]> {
    const { metadata, waiters } = this.#parts;
    const shown = ({ topic, partition, leader, errorCode }: ElectionOutcome) =>
      errorCode !== ErrorCode.NONE || metadata.leaderOf(topic, partition)?.leaderId === leader;
    if (request.timeoutMs > 0) yield* waiters.until(() => outcomes.every(shown), request.timeoutMs);
    const byTopic = new Map<string, { partitionId: number; errorCode: number }[]>();
    for (const outcome of outcomes) {
      const { topic, partition } = outcome;
      const errorCode = shown(outcome) ? outcome.errorCode : ErrorCode.REQUEST_TIMED_OUT;
      // A request for all partitions omits those that needed no election.
      if (request.topicPartitions === null && errorCode === ErrorCode.ELECTION_NOT_NEEDED) continue;
      const results = byTopic.get(topic) ?? [];
      byTopic.set(topic, results);
      results.push({ partitionId: partition, errorCode });
    }
    return {
      errorCode: ErrorCode.NONE,
      replicaElectionResults: [...byTopic].map(([topic, partitionResult]) => ({
        topic,
        partitionResult,
      })),
    };
  }

  // --- configuration ------------------------------------------------------------------------------

  *#alterConfigs(
    request: RequestBody["IncrementalAlterConfigs"],
  ): Flow<ResponseBody["IncrementalAlterConfigs"]> {
    const responses: ResponseBody["IncrementalAlterConfigs"]["responses"][number][] = [];
    for (const resource of request.resources) {
      const { resourceType, resourceName } = resource;
      const { errorCode, message } = yield* this.#alterResource(resource, request.validateOnly);
      responses.push({ errorCode, errorMessage: message, resourceType, resourceName });
    }
    return { responses };
  }

  /**
   * Reads, changes, writes and notifies without any condition, so the last writer wins (known
   * weakness).
   */
  *#alterResource(
    resource: AlterableResource,
    validateOnly: boolean,
  ): Flow<{ readonly errorCode: number; readonly message: string | null }> {
    const { store, settings } = this.#parts;
    const { resourceName, resourceType } = resource;
    const isBroker = resourceType === BROKER_RESOURCE;
    if (!isBroker && resourceType !== TOPIC_RESOURCE) return NOT_CONFIGURED;
    const strange = isBroker ? settings.wrongResourceError(resourceName) : null;
    if (strange !== null) return { errorCode: ErrorCode.INVALID_REQUEST, message: strange };
    const entity = isBroker && resourceName === ALL_BROKERS ? ALL_BROKERS_NODE : resourceName;
    try {
      if (!isBroker && !(yield* this.#exists(resourceName))) return UNKNOWN_TOPIC;
      const present = isBroker
        ? yield* store.brokerOverrides(entity)
        : ((yield* store.topicOverrides([resourceName]))[0] ?? {});
      const changes = changedSettings(resource, present);
      if (isRejection(changes)) return changes;
      const changed = new Map<string, string | null>([...Object.entries(present), ...changes]);
      const left = Object.fromEntries([...changed].filter(([, value]) => value !== null));
      if (!validateOnly) {
        yield* isBroker
          ? this.#adminStore.changeBrokerConfig(entity, left as TopicOverrides)
          : this.#adminStore.changeTopicConfig(entity, left as TopicOverrides);
      }
      return { errorCode: ErrorCode.NONE, message: null };
    } catch (error) {
      if (!(error instanceof ZooKeeperFailure)) throw error;
      return { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, message: error.message };
    }
  }

  *#describeConfigs(
    request: RequestBody["DescribeConfigs"],
  ): Flow<ResponseBody["DescribeConfigs"]> {
    const results: ResponseBody["DescribeConfigs"]["results"][number][] = [];
    for (const resource of request.resources) {
      const isTopic = resource.resourceType === TOPIC_RESOURCE;
      const own = isTopic ? yield* this.#overridesOf(resource.resourceName) : {};
      results.push(this.#descriptions.describe(resource, own));
    }
    return { results };
  }

  /** Returns the topic's overrides or an error code. */
  *#overridesOf(topic: string): Flow<TopicOverrides | number> {
    try {
      if (!(yield* this.#exists(topic))) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      const [overrides] = yield* this.#parts.store.topicOverrides([topic]);
      return overrides ?? {};
    } catch (error) {
      if (!(error instanceof ZooKeeperFailure)) throw error;
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
  }
}

function* respondWith(flow: Flow<AnyResponse>, connection: ClientConnection): Flow<void> {
  connection.reply(yield* flow);
}
