/**
 * Messages on the controller listener, with the field names of Kafka's protocol schemas. Every
 * quorum response carries the leader and epoch [KRA-13].
 */
import type { EpochEndOffset } from "../../protocol/messages/data.ts";
import type { MetadataBatch, MetadataSnapshot } from "./metadata-records.ts";

/** The fields common to all quorum responses. */
export interface QuorumResponse {
  readonly errorCode: number;
  /** -1 if unknown. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

export interface VoteRequest {
  readonly clusterId: string;
  readonly candidateId: number;
  readonly candidateEpoch: number;
  readonly lastOffsetEpoch: number;
  readonly lastOffset: number;
  /** The recipient. The directory id is set only in a dynamic quorum [KRA-27]. */
  readonly voterId: number;
  readonly voterDirectoryId?: string;
  /** A pre-vote changes no state (KIP-996). */
  readonly preVote: boolean;
}
export interface VoteResponse extends QuorumResponse {
  readonly voteGranted: boolean;
}

export interface BeginQuorumEpochRequest {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly voterId: number;
  readonly voterDirectoryId?: string;
}
export interface EndQuorumEpochRequest {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The other voters, most caught up first [KRA-17]. */
  readonly preferredSuccessors: readonly number[];
}

/** A Fetch of the single partition `__cluster_metadata-0`. */
export interface FetchMetadataRequest {
  /** The controller id, or -1 for a broker. */
  readonly replicaId: number;
  readonly replicaDirectoryId?: string;
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  /** The sender's high watermark, or -1. */
  readonly highWatermark: number;
  readonly maxWaitMs: number;
}
export interface FetchMetadataResponse extends QuorumResponse {
  /** -1 if not known yet. */
  readonly highWatermark: number;
  readonly divergingEpoch: EpochEndOffset | null;
  readonly records: readonly MetadataBatch[];
  /** Set if the requested offset is no longer in the log [KRA-18]. */
  readonly snapshotId?: EpochEndOffset;
}

export interface FetchSnapshotRequest {
  /** As in a Fetch. */
  readonly replicaId: number;
  readonly replicaDirectoryId?: string;
  readonly currentLeaderEpoch: number;
  readonly snapshotId: EpochEndOffset;
}
/** Kafka sends 8 MiB chunks, which is larger than any simulated snapshot. */
export interface FetchSnapshotResponse extends QuorumResponse {
  readonly snapshot: MetadataSnapshot | null;
}

/** Checks that a prospective voter is reachable and compatible [KRA-28]. */
export type ApiVersionsRequest = { readonly [field: string]: never };

export interface BrokerRegistrationRequest {
  readonly brokerId: number;
  readonly clusterId: string;
  readonly incarnationId: string;
  readonly rack: string | null;
  /** The previous incarnation's epoch if it shut down cleanly, otherwise -1. */
  readonly previousBrokerEpoch: number;
}
export interface BrokerRegistrationResponse {
  readonly errorCode: number;
  readonly brokerEpoch: number;
}

export interface BrokerHeartbeatRequest {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** Last offset of the metadata log that the broker has applied. */
  readonly currentMetadataOffset: number;
  readonly wantFence: boolean;
  readonly wantShutDown: boolean;
  /**
   * The `<topic id>/<partition>` of each replica in a failed log directory. Kafka sends the
   * directories instead.
   */
  readonly offlineReplicas: readonly string[];
}
export interface BrokerHeartbeatResponse {
  readonly errorCode: number;
  readonly isCaughtUp: boolean;
  readonly isFenced: boolean;
  readonly shouldShutDown: boolean;
}
