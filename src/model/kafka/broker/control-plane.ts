/**
 * The interface between a broker and its control plane, which is either ZooKeeper with a controller
 * or the KRaft quorum. Replicas, coordinators and clients work with both.
 *
 * The control plane feeds the metadata cache, topic configs and replica roles. It receives ISR
 * proposals, requests for producer ids and topics, and admin requests.
 */

import type { AdminApi, RequestBody, ResponseBody } from "../../../protocol/apis.ts";
import type { UpdateMetadataRequest } from "../../../protocol/messages/control.ts";
import type { DiskThreads, Flow, ProcessContext } from "../../../sim/index.ts";
import type { RequestFrame } from "../../protocol/frame.ts";
import type { BrokerSettings } from "../broker-settings.ts";
import type { BrokerConfig } from "../config.ts";
import type { BrokerChannel, IsrChanger } from "../contracts.ts";
import type { KafkaDecisions } from "../decisions.ts";
import type { LogHome } from "../log/log-identity.ts";
import type { LogManager } from "../log/log-manager.ts";
import type { ReplicaManager } from "../replica/replica-manager.ts";
import type { ClientConnection } from "./client-connection.ts";
import type { MetadataCache } from "./metadata-cache.ts";
import type { KnownTopicConfigs } from "./topic-configs.ts";

/** A broker's requests to the active controller. */
export interface ControllerRequests {
  /**
   * The response is null if no controller is known or none responded. The caller decides whether to
   * retry.
   */
  send<A extends "AlterPartition" | "AllocateProducerIds">(
    api: A,
    body: RequestBody[A],
    onResponse: (response: ResponseBody[A] | null) => void,
  ): void;
}

export interface TopicCreation {
  /** True if the request goes to a controller, and false if the broker writes the topic itself. */
  readonly isForwarded: boolean;
  create(request: RequestBody["CreateTopics"]): Flow<ResponseBody["CreateTopics"]>;
}

/** Requests from controllers, brokers and administrators that are not for replicas or coordinators. */
export type ControlPlaneApi =
  | AdminApi
  | "UpdateMetadata"
  | "LeaderAndIsr"
  | "StopReplica"
  | "AlterPartition"
  | "ControlledShutdown"
  | "AllocateProducerIds"
  | "CreateTopics";

/** What a control plane needs before the rest of the broker exists. */
export interface ControlPlaneParts {
  readonly context: ProcessContext;
  /** The context for whatever uses the disk. */
  readonly storage: DiskThreads;
  /** Takes as long as the logs need to load. It is called once. */
  readonly recoverLogs: () => Flow<void>;
  readonly brokerId: number;
  readonly rack: string | null;
  readonly config: BrokerConfig;
  readonly settings: BrokerSettings;
  readonly decisions: KafkaDecisions;
  readonly logs: LogManager;
  readonly metadata: MetadataCache;
  readonly topicConfigs: KnownTopicConfigs;
  readonly channelTo: (broker: number) => BrokerChannel;
}

/** The parts of the broker that the control plane drives. */
export interface DrivenParts {
  readonly replicas: ReplicaManager;
  /** Called after each update of the metadata cache. */
  readonly metadataUpdated: (update: UpdateMetadataRequest) => void;
  /** Shuts the broker down gracefully because it cannot continue. */
  readonly shutDown: () => void;
}

export interface ControlPlane {
  /** The epoch of the broker's registration; -1 before the first. */
  readonly brokerEpoch: number;
  readonly isrChanger: IsrChanger;
  readonly controller: ControllerRequests;
  readonly topics: TopicCreation;
  /** Called once, before `start`. */
  drive(parts: DrivenParts): void;
  /** Sends exactly one reply on the connection, now or later. */
  handle(frame: RequestFrame<ControlPlaneApi>, connection: ClientConnection): void;
  /** Joins the cluster, and calls `serve` when the broker may accept connections [REP-103]. */
  start(serve: () => void): Flow<void>;
  /** One of several log directories is offline. */
  directoryFailed(directory: LogHome): void;
  /** The broker is shutting down and stops trying to join. */
  stopping(): void;
  /** Hands over leadership before the broker stops, where possible. */
  leave(): Flow<void>;
  /** The broker no longer processes requests, and is about to close its logs. */
  stopServing(): void;
  /** The broker's last action. Calls `ended` if it takes too long. */
  close(ended: () => void): Flow<void>;
}
