/**
 * Observations emitted by the controller quorum and by brokers that follow it. Types only.
 * `controller` is a voter id.
 */
import type { MetadataBatch } from "../../protocol/metadata-records.ts";

/** A node's role in the KRaft quorum. */
export type QuorumRole =
  | "unattached"
  | "prospective"
  | "candidate"
  | "follower"
  | "leader"
  | "resigned";

/** Any observation about the KRaft quorum, its metadata log and the fencing of brokers. */
export type QuorumObservation =
  | QuorumRoleChanged
  | QuorumVotersChanged
  | QuorumVoteGranted
  | MetadataAppended
  | MetadataTruncated
  | MetadataFlushed
  | MetadataLoaded
  | MetadataSnapshotWritten
  | MetadataSnapshotFetched
  | MetadataCommitted
  | MetadataApplied
  | QuorumNodeHalted
  | QuorumClockSetBack
  | BrokerFenced
  | BrokerUnfenced
  | ShutdownDelayed
  | HeartbeatExpired;

/** A node took a new role in the KRaft quorum. */
export interface QuorumRoleChanged {
  readonly kind: "QuorumRoleChanged";
  readonly controller: number;
  readonly role: QuorumRole;
  readonly epoch: number;
  /** The leader's id, or -1 if unknown. */
  readonly leader: number;
  readonly logEndOffset: number;
  readonly lastEpoch: number;
  readonly prefixHash: number;
  /** The node is not a voter. */
  readonly isObserver?: boolean;
}
/** The quorum leader knows that a set of voters is committed [KRA-28]. */
export interface QuorumVotersChanged {
  readonly kind: "QuorumVotersChanged";
  readonly controller: number;
  readonly voters: readonly number[];
}
/** A voter granted its vote to a candidate. */
export interface QuorumVoteGranted {
  readonly kind: "QuorumVoteGranted";
  readonly controller: number;
  readonly epoch: number;
  readonly candidate: number;
}
/** A controller appended batches to its metadata log, as leader or follower. */
export interface MetadataAppended {
  readonly kind: "MetadataAppended";
  readonly controller: number;
  readonly batches: readonly MetadataBatch[];
  readonly epoch: number;
}
/** A node truncated its copy of the metadata log. */
export interface MetadataTruncated {
  readonly kind: "MetadataTruncated";
  /** -1 for a broker. */
  readonly controller: number;
  /** The node's name. */
  readonly name: string;
  readonly from: number;
  readonly to: number;
  /** The highest high watermark that this process has seen. */
  readonly known: number;
}
/** A voter's log is durable up to `logEndOffset`. */
export interface MetadataFlushed {
  readonly kind: "MetadataFlushed";
  readonly controller: number;
  readonly logEndOffset: number;
}
/** A voter started and loaded its log from disk. */
export interface MetadataLoaded {
  readonly kind: "MetadataLoaded";
  readonly controller: number;
  readonly logEndOffset: number;
  readonly prefixHash: number;
}
/** A controller or broker wrote a snapshot of the metadata below `endOffset` [KRA-23]. */
export interface MetadataSnapshotWritten {
  readonly kind: "MetadataSnapshotWritten";
  readonly endOffset: number;
  readonly epoch: number;
}
/** A lagging node replaced its log with the leader's snapshot [KRA-25]. */
export interface MetadataSnapshotFetched {
  readonly kind: "MetadataSnapshotFetched";
  /** -1 for a broker. */
  readonly controller: number;
  readonly leader: number;
  readonly endOffset: number;
  readonly epoch: number;
}
/** The quorum leader advanced its high watermark [KRA-19]. */
export interface MetadataCommitted {
  readonly kind: "MetadataCommitted";
  readonly controller: number;
  readonly epoch: number;
  readonly highWatermark: number;
  /** The batches between this process's previous and new high watermark. */
  readonly batches: readonly MetadataBatch[];
}
/** A broker applied the metadata up to `offset` [MET-3]. Emitted only if something changed. */
export interface MetadataApplied {
  readonly kind: "MetadataApplied";
  readonly broker: number;
  readonly offset: number;
  readonly prefixHash: number;
  /**
   * The partition changes since startup that a later change to the same partition superseded before
   * they were applied. Unknown on real brokers.
   */
  readonly skipped?: number;
}
/** A fatal error on which real Kafka exits [KRA-5]. */
export interface QuorumNodeHalted {
  readonly kind: "QuorumNodeHalted";
  /** The node's name. */
  readonly name: string;
  readonly reason: string;
  /** Real Kafka only: the number of consecutive processes that exited right after starting. */
  readonly failedStarts?: number;
  /** The name of the partition that it found in two log directories, if that is the reason. */
  readonly duplicateLog?: string | undefined;
}
/** The wall clock jumped back, which delays this node's quorum timers [KRA-8]. */
export interface QuorumClockSetBack {
  readonly kind: "QuorumClockSetBack";
  readonly name: string;
  /** The milliseconds until the clock reaches the latest time that this process has read. */
  readonly by: number;
}
/** The active controller fenced `broker`, which may not know yet [BRK-9]. */
export interface BrokerFenced {
  readonly kind: "BrokerFenced";
  readonly broker: number;
  readonly brokerEpoch: number;
  readonly reason: "session" | "asked" | "shutdown";
}
/**
 * The broker leads no partitions, but may not shut down until all active brokers have applied
 * `offset` [BRK-8].
 */
export interface ShutdownDelayed {
  readonly kind: "ShutdownDelayed";
  readonly broker: number;
  readonly offset: number;
}
/** A heartbeat timed out in the active controller's queue [QCT-6]. */
export interface HeartbeatExpired {
  readonly kind: "HeartbeatExpired";
  readonly broker: number;
}
/** The controller unfenced a broker, which may now lead partitions and join ISRs. */
export interface BrokerUnfenced {
  readonly kind: "BrokerUnfenced";
  readonly broker: number;
  readonly brokerEpoch: number;
}
