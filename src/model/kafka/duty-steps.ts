/**
 * Steps that say what a node has received or sent, before it decides anything. The invariants derive the
 * node's duties from them. Types only.
 */

import type { ProduceRequest } from "../../protocol/messages/data.ts";
import type { TopicPartitions } from "../../protocol/messages/transactions.ts";
import type { RequestFrame } from "../protocol/frame.ts";
import type { MetadataRecord } from "../protocol/metadata-records.ts";
import type { CachedMetadata } from "./broker/metadata-cache.ts";
import type { BrokerConfig, TopicConfig } from "./config.ts";
import type { ReplicaStep } from "./steps.ts";

/** A broker's process has started with this configuration. */
export interface BrokerConfigured {
  readonly kind: "BrokerConfigured";
  readonly broker: number;
  readonly config: BrokerConfig;
}

/** The same for a real broker, which does not report the steps that its duties would need. */
export interface PropertiesRead extends Omit<BrokerConfigured, "kind"> {
  readonly kind: "PropertiesRead";
}

/** A broker applies these settings to a topic from now on. A real one shows only some. */
export interface TopicSettingsUsed {
  readonly kind: "TopicSettingsUsed";
  readonly broker: number;
  readonly topic: string;
  readonly config: Partial<TopicConfig>;
}

/** A broker has updated the metadata that it serves to clients. `cache` is valid until the next update. */
export interface MetadataCached {
  readonly kind: "MetadataCached";
  readonly broker: number;
  readonly cache: CachedMetadata;
}

/** A broker has received an UpdateMetadata request after one that its controller sent later. */
export interface LateUpdateMetadata {
  readonly kind: "LateUpdateMetadata";
  readonly broker: number;
}

/** All faults have ended, and the nodes have had time to catch up. The trial emits this. */
export interface ClusterSettled {
  readonly kind: "ClusterSettled";
}

/** A broker has closed a client's connection, which is how it rejects a request with acks=0. */
export interface ProducerDisconnected {
  readonly kind: "ProducerDisconnected";
  readonly producer: string;
  /** The requests with acks=0 that it may have rejected, in the order of their arrival. */
  readonly requests: readonly ProduceRequest[];
}

/** A broker's controlled shutdown is over, so it stops serving and closes its logs. */
export interface BrokerClosing {
  readonly kind: "BrokerClosing";
  readonly broker: number;
}

/** A broker starts to process a request, or is done with it. */
export interface RequestHandled {
  readonly kind: "RequestHandled";
  readonly frame: RequestFrame;
  readonly isDone: boolean;
}

/** One partition of a LeaderAndIsr request whose controller epoch and broker epoch are valid. */
export interface RoleReceived extends ReplicaStep {
  readonly kind: "RoleReceived";
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  /** According to the broker's metadata cache. */
  readonly isLeaderAlive: boolean;
}

/** A replica fetcher sent a request to its leader, or no longer waits for the response. */
export interface LeaderRequested {
  readonly kind: "LeaderRequested";
  readonly leader: number;
  readonly isDone: boolean;
}

/** A replica fetcher leaves a partition out of its requests for this many microseconds. */
export interface FetchDelayed {
  readonly kind: "FetchDelayed";
  readonly topic: string;
  readonly partition: number;
  readonly duration: number;
}

/** A broker rejects a partition in a follower's fetch. */
export interface FollowerRejected {
  readonly kind: "FollowerRejected";
}

/** A follower of the metadata quorum received a successful Fetch response. */
export interface QuorumLeaderHeard {
  readonly kind: "QuorumLeaderHeard";
  readonly controller: number;
  readonly isVoter: boolean;
  readonly fetchTimeoutMs: number;
}

/** A KRaft controller's process has started with this configuration. */
export interface ControllerConfigured {
  readonly kind: "ControllerConfigured";
  readonly controller: number;
  readonly config: BrokerConfig;
}

/** A KRaft controller has become active, with metadata in which these brokers are not fenced. */
export interface ControllerActivated {
  readonly kind: "ControllerActivated";
  readonly unfenced: readonly number[];
}

/** The active KRaft controller has handed records to the quorum. They are not committed yet. */
export interface MetadataDecided {
  readonly kind: "MetadataDecided";
  readonly records: readonly MetadataRecord[];
}

/** A periodic task of the active KRaft controller has failed, and the controller stays active. */
export interface ControllerTaskFailed {
  readonly kind: "ControllerTaskFailed";
}

/** A real controller starts or stops expiring sessions. A start is followed by its log, as decisions. */
export interface SessionsTracked {
  readonly kind: "SessionsTracked";
  readonly controller: number;
  readonly config: BrokerConfig;
  readonly isTracking: boolean;
}

/** A real controller has received a heartbeat or a registration, which it may still reject. */
export interface BrokerHeard {
  readonly kind: "BrokerHeard";
  readonly broker: number;
}

/** How long a real controller's process has been free to work so far, in microseconds. */
export interface ControllerWorked {
  readonly kind: "ControllerWorked";
  readonly workingTime: number;
}

/** A KRaft broker has a new heartbeat for the active controller, whether or not it knows one. */
export interface BrokerHeartbeatStarted {
  readonly kind: "BrokerHeartbeatStarted";
}

/** A broker has sent its ISR proposals, or their request has failed as a whole. */
export interface IsrProposalsSent {
  readonly kind: "IsrProposalsSent";
  readonly hasFailed: boolean;
}

/** A broker has received a watch event for the children of a znode. */
export interface ChildWatchReceived {
  readonly kind: "ChildWatchReceived";
  readonly path: string;
}

/** Some part of a broker starts or stops waiting for a response from ZooKeeper, or for a connection. */
export interface ZooKeeperAwaited {
  readonly kind: "ZooKeeperAwaited";
  readonly isDone: boolean;
}

/** What has happened to the markers of a decided transaction. */
export interface MarkersProgressed {
  readonly kind: "MarkersProgressed";
  readonly transactionalId: string;
  readonly event: "sent" | "no leader" | "fenced" | "too large" | "all written";
  /** The partitions that are the reason, if the coordinator stops sending early. */
  readonly topics: readonly TopicPartitions[];
}

/** A transaction coordinator has looked for transactions that have timed out. */
export interface TransactionsScanned {
  readonly kind: "TransactionsScanned";
}

export type DutyStep =
  | BrokerHeartbeatStarted
  | ChildWatchReceived
  | ControllerActivated
  | ControllerConfigured
  | ControllerTaskFailed
  | ControllerWorked
  | BrokerHeard
  | SessionsTracked
  | IsrProposalsSent
  | MarkersProgressed
  | MetadataDecided
  | TransactionsScanned
  | ZooKeeperAwaited
  | BrokerClosing
  | ClusterSettled
  | LateUpdateMetadata
  | MetadataCached
  | ProducerDisconnected
  | PropertiesRead
  | TopicSettingsUsed
  | BrokerConfigured
  | RequestHandled
  | RoleReceived
  | LeaderRequested
  | FetchDelayed
  | FollowerRejected
  | FetchThrottled
  | QuorumLeaderHeard;

/** A follower has checked its throttle for a partition in which it may lag. */
export interface FetchThrottled {
  readonly kind: "FetchThrottled";
  readonly leader: number;
  readonly topic: string;
  readonly partition: number;
  /** True if the partition stays out of the next fetch. */
  readonly isPaused: boolean;
}
