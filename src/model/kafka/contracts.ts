/**
 * The interfaces between a broker's data plane (the replica manager) and its control plane
 * (registration, controller, metadata cache and ISR changes).
 */

import type { RequestBody, ResponseBody } from "../../protocol/apis.ts";
import type {
  LeaderAndIsrRequest,
  LeaderAndIsrResponse,
  StopReplicaRequest,
  StopReplicaResponse,
} from "../../protocol/messages/control.ts";
import type {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
  DeleteRecordsRequest,
  DeleteRecordsResponse,
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
  FetchRequest,
  FetchResponse,
  ListOffsetsRequest,
  ListOffsetsResponse,
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
  ProduceRequest,
  ProduceResponse,
} from "../../protocol/messages/data.ts";
import type { ThrottleSide, TopicConfig } from "./config.ts";
import type { ThrottledReplicas } from "./topic-settings.ts";

/** Maps broker ids to network nodes. */
export interface Addresses {
  /** Node id of a broker; undefined for an id that never existed. */
  nodeOf(brokerId: number): number | undefined;
}

/** The metadata cache, filled by the control plane only [CTL-99, MET-4]. */
export interface MetadataView {
  isAlive(brokerId: number): boolean;
  /** Null if the broker has no rack, or is not alive. */
  rackOf(brokerId: number): string | null;
  /** True if a broker can be followed. In KRaft this includes fenced brokers [MET-7]. */
  isKnown(brokerId: number): boolean;
  /** True if a follower may join an ISR, given the broker epoch of its last fetch (-1 if unknown). */
  mayJoin(brokerId: number, brokerEpoch: number, hasFetched: boolean): boolean;
  /**
   * True if a fetch comes from an earlier incarnation of its broker [MET-9]. Always false with
   * ZooKeeper.
   */
  isEarlierIncarnation(brokerId: number, brokerEpoch: number): boolean;
  /** True if the members of an ISR are proposed with their epochs (KIP-903). */
  readonly hasBrokerEpochs: boolean;
  /** Incremented whenever partitions are removed. */
  readonly removals: number;
  /** True if the partition is known to exist somewhere. */
  contains(topic: string, partition: number): boolean;
  /** Null if the topic is unknown. */
  topicIdOf(topic: string): string | null;
  topicNames(): string[];
  /** 0 if the topic is unknown. */
  partitionCount(topic: string): number;
  leaderOf(topic: string, partition: number): { leaderId: number; leaderEpoch: number } | null;
}

/** Configuration of topics as this broker knows it. */
export interface TopicConfigs {
  /** Broker defaults when the topic is unknown. */
  get(topic: string): TopicConfig;
  /** False until a starting broker has read the configurations. Kafka loads no log before that. */
  readonly areRead: boolean;
  /** The lists of throttled replicas that are not empty, by topic. */
  readonly throttledReplicas?: {
    readonly [Side in ThrottleSide]: ReadonlyMap<string, ThrottledReplicas>;
  };
}

/** A leader's proposed ISR change [ISR-1]. */
export interface IsrProposal {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly newIsr: readonly number[];
  /** Broker epoch of each member; absent with ZooKeeper [QCT-39]. */
  readonly isrEpochs?: readonly number[];
  readonly leaderRecoveryState: number;
}
/** The response for one partition, including success [ISR-6]. */
export interface IsrResponse {
  readonly errorCode: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly partitionEpoch: number;
}

/** Sends ISR proposals: AlterPartition to the controller, or the direct ZooKeeper write of old IBPs. */
export interface IsrChanger {
  /** False when a proposal of this partition is already queued or in flight [ISR-6]. */
  submit(proposal: IsrProposal, onResponse: (response: IsrResponse) => void): boolean;
}

/** An ordered connection to a broker, reopened after a failure. */
export interface BrokerChannel {
  /** If false, the next request opens a connection first. */
  readonly isConnected: boolean;
  /**
   * Sends when possible. `onResponse` receives the response, or null on a connection failure or after
   * `timeoutMs`.
   */
  send<A extends keyof RequestBody>(
    api: A,
    body: RequestBody[A],
    timeoutMs: number,
    onResponse: (response: ResponseBody[A] | null) => void,
  ): void;
  /** Closes the connection and drops all requests without calling their callbacks. */
  close(): void;
}

/** The requests that the broker passes to the replica manager. */
export interface DataPlane {
  /**
   * Applies each partition's state [CTL-36.3]. The caller has checked the broker and controller
   * epochs.
   */
  becomeLeaderOrFollower(request: LeaderAndIsrRequest): LeaderAndIsrResponse;
  stopReplicas(request: StopReplicaRequest): StopReplicaResponse;
  /** With acks=0, success calls `respond(null)` and failure calls `disconnect` [REP-33]. */
  produce(
    request: ProduceRequest,
    respond: (response: ProduceResponse | null) => void,
    disconnect: () => void,
  ): void;
  fetch(request: FetchRequest, respond: (response: FetchResponse) => void): void;
  listOffsets(request: ListOffsetsRequest): ListOffsetsResponse;
  /** Responds when all live replicas have advanced their log start offsets, or on timeout [REP-111]. */
  deleteRecords(
    request: DeleteRecordsRequest,
    respond: (response: DeleteRecordsResponse) => void,
  ): void;
  alterReplicaLogDirs(request: AlterReplicaLogDirsRequest): AlterReplicaLogDirsResponse;
  describeLogDirs(request: DescribeLogDirsRequest): DescribeLogDirsResponse;
  offsetForLeaderEpoch(request: OffsetForLeaderEpochRequest): OffsetForLeaderEpochResponse;
  /** Shutdown has started, so new followers do not start fetching [REP-25]. */
  prepareShutdown(): void;
  /**
   * Graceful shutdown: stops fetchers, flushes logs, and writes the checkpoints and clean shutdown
   * marker.
   */
  shutdown(done: () => void): void;
  /** True if a log directory is offline. */
  readonly logDirOffline: boolean;
}
