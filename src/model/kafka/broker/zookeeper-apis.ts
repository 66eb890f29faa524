/**
 * Handles control plane requests in ZooKeeper mode: those from controllers, and those for the
 * controller on this broker.
 *
 * Stale controller epochs and broker epochs are fenced here [CTL-36.1, CTL-36.2]. The data plane
 * does the per-partition fencing.
 */

import { NO_LEADER } from "../../../protocol/constants.ts";
import { ErrorCode } from "../../../protocol/errors.ts";
import type { CreateTopicsRequest } from "../../../protocol/messages/admin.ts";
import type {
  ControlHeader,
  LeaderAndIsrRequest,
  LeaderAndIsrResponse,
  StopReplicaRequest,
  UpdateMetadataRequest,
} from "../../../protocol/messages/control.ts";
import type { Flow, ProcessContext } from "../../../sim/index.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import type { Controller } from "../controller/controller.ts";
import type { ControllerDecisions } from "../controller/decisions.ts";
import type {
  ControlRequestFenced,
  LateStopReplica,
  StopReplicaArrived,
} from "../controller/steps.ts";
import type { LateUpdateMetadata, RoleReceived } from "../duty-steps.ts";
import type { LogManager } from "../log/log-manager.ts";
import type { LeaderTakenForDead, TopicConfigUnseen, TopicSetBack } from "../observations.ts";
import { ZooKeeperFailure } from "../zookeeper/failures.ts";
import type { AdminApis } from "./admin-apis.ts";
import type { ClientConnection } from "./client-connection.ts";
import { ControlOrder } from "./control-order.ts";
import type { ControlPlaneApi, DrivenParts } from "./control-plane.ts";
import type { MetadataCache } from "./metadata-cache.ts";
import type { ConfigChangeListener, KnownTopicConfigs } from "./topic-configs.ts";
import type { TopicCreator } from "./topic-creation.ts";

export interface ZooKeeperApiParts {
  readonly context: ProcessContext;
  readonly brokerId: number;
  readonly decisions: ControllerDecisions;
  readonly metadata: MetadataCache;
  readonly logs: LogManager;
  readonly topicConfigs: KnownTopicConfigs;
  readonly configChanges: ConfigChangeListener;
  readonly controller: Controller;
  readonly topicCreator: TopicCreator;
  readonly admin: AdminApis;
  readonly brokerEpoch: () => number;
  readonly driven: () => DrivenParts;
}

export class ZooKeeperApis {
  readonly #parts: ZooKeeperApiParts;
  /** Highest epoch of a controller that sent a control request. */
  #controllerEpoch = -1;
  readonly #metadataOrder = new ControlOrder();
  /** The order of LeaderAndIsr and StopReplica requests. */
  readonly #replicaOrder = new ControlOrder();
  /**
   * The cache holds an UpdateMetadata that arrived after a newer one. Kafka does not reject these
   * (known weakness).
   */
  #metadataRegressed = false;
  /** By topic name: the ID of the topic for whose logs the config was last read. */
  readonly #configuredIds: Map<string, string>;

  constructor(parts: ZooKeeperApiParts) {
    this.#parts = parts;
    this.#configuredIds = new Map(parts.logs.logs.map((log) => [log.topic, log.identity.topicId]));
  }

  get controllerEpoch(): number {
    return this.#controllerEpoch;
  }

  handle(frame: RequestFrame<ControlPlaneApi>, connection: ClientConnection): void {
    switch (frame.api) {
      case "UpdateMetadata":
        this.#updateMetadata(frame, connection);
        return;
      case "LeaderAndIsr":
        this.#replicaOrder.isLate(frame.body, frame.correlationId);
        this.#leaderAndIsr(frame.body, connection);
        return;
      case "StopReplica":
        this.#observeStop("StopReplicaArrived", frame.body);
        this.#stopReplica(frame, connection);
        return;
      case "AlterPartition":
      case "ControlledShutdown":
      case "AllocateProducerIds":
        this.#sendToController(frame, connection);
        return;
      case "CreateTopics":
        this.#createTopics(frame.body, connection);
        return;
      default:
        this.#parts.admin.handle(frame, connection);
    }
  }

  /** A separate method, because its closures would cost every request an allocation. */
  #sendToController(
    frame: RequestFrame<"AlterPartition" | "ControlledShutdown" | "AllocateProducerIds">,
    connection: ClientConnection,
  ): void {
    const { controller } = this.#parts;
    const reply = (response: AnyResponse) => connection.reply(response);
    if (frame.api === "AlterPartition") controller.alterPartition(frame.body, reply);
    else if (frame.api === "ControlledShutdown") controller.controlledShutdown(frame.body, reply);
    else controller.allocateProducerIds(frame.body, reply);
  }

  /** Returns the error that rejects the whole request, or records the epoch and returns NONE. */
  #fence(header: ControlHeader): number {
    const { brokerEpoch, decisions } = this.#parts;
    const known = { brokerEpoch: brokerEpoch(), controllerEpoch: this.#controllerEpoch };
    const rejected = decisions.refuseControl(header, known);
    this.#parts.context.observeStep<ControlRequestFenced>({
      kind: "ControlRequestFenced",
      broker: this.#parts.brokerId,
      controllerEpoch: header.controllerEpoch,
      brokerEpoch: header.brokerEpoch,
      isAccepted: rejected === ErrorCode.NONE,
    });
    if (rejected === ErrorCode.NONE) this.#controllerEpoch = header.controllerEpoch;
    return rejected;
  }

  #leaderAndIsr(request: LeaderAndIsrRequest, connection: ClientConnection): void {
    const { context } = this.#parts;
    const unread = request.topicStates.filter((topic) => this.#needsConfig(topic));
    if (unread.length === 0) this.#applyLeaderAndIsr(request, connection);
    else context.spawn("topic configuration", this.#readThenApply(unread, request, connection));
  }

  /**
   * Kafka reads the config for each log that it creates (`LogManager.getOrCreateLog`), so a new log does not
   * inherit the config of one that a deleted topic has left behind.
   */
  #needsConfig({ topicName, topicId, partitionStates }: TopicState): boolean {
    const { topicConfigs, logs } = this.#parts;
    if (!topicConfigs.known(topicName)) return true;
    if (this.#configuredIds.get(topicName) === topicId) return false;
    return partitionStates.some(({ partitionIndex }) => !logs.get(topicName, partitionIndex));
  }

  /** Fencing happens after the read, because other requests are processed in the meantime. */
  *#readThenApply(
    topics: readonly TopicState[],
    request: LeaderAndIsrRequest,
    connection: ClientConnection,
  ): Flow<void> {
    try {
      const unset = yield* this.#parts.configChanges.read(topics.map(({ topicName }) => topicName));
      for (const { topicName, topicId } of topics) this.#configuredIds.set(topicName, topicId);
      for (const topic of unset) this.#observeUnset(topic);
    } catch (error) {
      if (!(error instanceof ZooKeeperFailure)) throw error;
      // The session ended. The controller resends everything after the next registration.
      connection.reply({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, topics: [] });
      return;
    }
    this.#applyLeaderAndIsr(request, connection);
  }

  /** The ZooKeeper server lags and has no config for the new topic yet, so the defaults apply. */
  #observeUnset(topic: string): void {
    const { topicConfigs, context, brokerId } = this.#parts;
    const unseen: TopicConfigUnseen = {
      kind: "TopicConfigUnseen",
      broker: brokerId,
      topic,
      minInsyncReplicas: topicConfigs.get(topic)["min.insync.replicas"],
    };
    context.observe(unseen);
  }

  #applyLeaderAndIsr(request: LeaderAndIsrRequest, connection: ClientConnection): void {
    const errorCode = this.#fence(request);
    if (errorCode !== ErrorCode.NONE) {
      connection.reply({ errorCode, topics: [] });
      return;
    }
    this.#reportRoles(request);
    const response = this.#parts.driven().replicas.becomeLeaderOrFollower(request);
    if (this.#metadataRegressed) this.#observeIgnored(request, response);
    connection.reply(response);
  }

  #reportRoles({ topicStates }: LeaderAndIsrRequest): void {
    const { context, metadata, brokerId: broker } = this.#parts;
    for (const { topicName: topic, partitionStates } of topicStates) {
      for (const { partitionIndex: partition, leader, leaderEpoch, replicas } of partitionStates) {
        const role = { leader, leaderEpoch, replicas, isLeaderAlive: metadata.isAlive(leader) };
        context.observeStep<RoleReceived>({
          kind: "RoleReceived",
          broker,
          topic,
          partition,
          ...role,
        });
      }
    }
  }

  /** A request that succeeds without effect is never resent. */
  #observeIgnored({ topicStates }: LeaderAndIsrRequest, { topics }: LeaderAndIsrResponse): void {
    const { context, metadata, brokerId } = this.#parts;
    for (const [t, { topicName, partitionStates }] of topicStates.entries()) {
      for (const [p, { partitionIndex, leader }] of partitionStates.entries()) {
        if (leader === NO_LEADER || metadata.isAlive(leader)) continue;
        if (topics[t]?.partitionErrors[p]?.errorCode !== ErrorCode.NONE) continue;
        const ignored: LeaderTakenForDead = {
          kind: "LeaderTakenForDead",
          broker: brokerId,
          topic: topicName,
          partition: partitionIndex,
          leader,
        };
        context.observe(ignored);
      }
    }
  }

  #stopReplica(frame: RequestFrame<"StopReplica">, connection: ClientConnection): void {
    const request = frame.body;
    const errorCode = this.#fence(request);
    if (errorCode !== ErrorCode.NONE) connection.reply({ errorCode, partitionErrors: [] });
    else {
      if (this.#replicaOrder.isLate(request, frame.correlationId))
        this.#observeStop("LateStopReplica", request);
      for (const { topicName, partitionStates } of request.topicStates) {
        const deletes = partitionStates.some(({ deletePartition }) => deletePartition);
        if (deletes) this.#parts.topicConfigs.expire(topicName);
      }
      connection.reply(this.#parts.driven().replicas.stopReplicas(request));
    }
  }

  #observeStop(
    kind: StopStep["kind"],
    { topicStates, controllerEpoch, brokerEpoch }: StopReplicaRequest,
  ): void {
    const { context, brokerId: broker } = this.#parts;
    for (const { topicName: topic, partitionStates } of topicStates) {
      for (const { partitionIndex: partition, leaderEpoch, deletePartition } of partitionStates) {
        const stop = { broker, topic, partition, leaderEpoch, deletes: deletePartition };
        context.observeStep<StopStep>({ kind, controllerEpoch, brokerEpoch, ...stop });
      }
    }
  }

  #updateMetadata(frame: RequestFrame<"UpdateMetadata">, connection: ClientConnection): void {
    const request = frame.body;
    const errorCode = this.#fence(request);
    if (errorCode === ErrorCode.NONE) {
      this.#metadataRegressed = this.#metadataOrder.isLate(request, frame.correlationId);
      if (this.#metadataRegressed) this.#observeRegression(request);
      this.#parts.metadata.update(request);
      this.#parts.driven().metadataUpdated(request);
    }
    connection.reply({ errorCode });
  }

  /** A late update about a deleted topic erases the new topic with the same name. */
  #observeRegression({ topicStates }: UpdateMetadataRequest): void {
    const { context, metadata, brokerId: broker } = this.#parts;
    context.observeStep<LateUpdateMetadata>({ kind: "LateUpdateMetadata", broker });
    for (const { topicName: topic, topicId } of topicStates) {
      if (metadata.topicIdOf(topic) === topicId) continue;
      for (let partition = 0; metadata.contains(topic, partition); partition++) {
        const setBack: TopicSetBack = { kind: "TopicSetBack", broker, topic, partition };
        context.observe(setBack);
      }
    }
  }

  #createTopics(request: CreateTopicsRequest, connection: ClientConnection): void {
    const { context, controller, topicCreator } = this.#parts;
    if (!controller.isActive) {
      connection.reply({
        topics: request.topics.map(({ name }) => ({
          name,
          topicId: "",
          errorCode: ErrorCode.NOT_CONTROLLER,
          errorMessage: null,
        })),
      });
      return;
    }
    context.spawn("topic creation", respondWith(topicCreator.create(request), connection));
  }
}

function* respondWith(flow: Flow<AnyResponse>, connection: ClientConnection): Flow<void> {
  connection.reply(yield* flow);
}

type TopicState = LeaderAndIsrRequest["topicStates"][number];
type StopStep = StopReplicaArrived | LateStopReplica;
type AnyResponse = Parameters<ClientConnection["reply"]>[0];
