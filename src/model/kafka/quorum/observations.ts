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
  /** The ID of the controller. */
  readonly controller: number;
  /** The new role: `unattached`, `prospective`, `candidate`, `follower`, `leader` or `resigned`. */
  readonly role: QuorumRole;
  /** The quorum epoch in which it has the new role. */
  readonly epoch: number;
  /** The leader's id, or -1 if unknown. */
  readonly leader: number;
  /** The end offset of its metadata log when it takes the role. */
  readonly logEndOffset: number;
  /** The epoch of the last record in that log. */
  readonly lastEpoch: number;
  /** The hash of that log, up to `logEndOffset`. */
  readonly prefixHash: number;
  /** The node is not a voter. */
  readonly isObserver?: boolean;
}
/** The quorum leader knows that a set of voters is committed [KRA-28]. */
export interface QuorumVotersChanged {
  readonly kind: "QuorumVotersChanged";
  /** The ID of the quorum leader. */
  readonly controller: number;
  /** The IDs of all voters after the change. */
  readonly voters: readonly number[];
}
/** A voter granted its vote to a candidate. */
export interface QuorumVoteGranted {
  readonly kind: "QuorumVoteGranted";
  /** The ID of the voter. */
  readonly controller: number;
  /** The quorum epoch that the vote is for. */
  readonly epoch: number;
  /** The ID of the controller that got the vote. */
  readonly candidate: number;
}
/** A controller appended batches to its metadata log, as leader or follower. */
export interface MetadataAppended {
  readonly kind: "MetadataAppended";
  /** The ID of the controller that appended. */
  readonly controller: number;
  /**
   * The new batches, which may not be flushed yet. Each has a `baseOffset`, its `records`, the
   * `epoch` of the leader that wrote it, and the `prefixHash` of the log through it.
   */
  readonly batches: readonly MetadataBatch[];
  /** The controller's current quorum epoch, which can be later than that of the batches. */
  readonly epoch: number;
}
/** A node truncated its copy of the metadata log. */
export interface MetadataTruncated {
  readonly kind: "MetadataTruncated";
  /** The ID of the controller that truncated, or -1 for a broker. */
  readonly controller: number;
  /** The node's name. */
  readonly name: string;
  /** The log end offset before the truncation. */
  readonly from: number;
  /** The log end offset after the truncation. */
  readonly to: number;
  /** The highest high watermark that this process had seen before the truncation. */
  readonly known: number;
}
/** A voter's log is durable up to `logEndOffset`. */
export interface MetadataFlushed {
  readonly kind: "MetadataFlushed";
  /** The ID of the controller. */
  readonly controller: number;
  /** The end offset of its metadata log when the flush completed. */
  readonly logEndOffset: number;
}
/** A voter started and loaded its log from disk. */
export interface MetadataLoaded {
  readonly kind: "MetadataLoaded";
  /** The ID of the controller. */
  readonly controller: number;
  /** The end offset of the metadata log that survived on disk. */
  readonly logEndOffset: number;
  /** The hash of that log, up to `logEndOffset`. */
  readonly prefixHash: number;
}
/** A controller or broker wrote a snapshot of the metadata below `endOffset` [KRA-23]. */
export interface MetadataSnapshotWritten {
  readonly kind: "MetadataSnapshotWritten";
  /** The offset after the last record that the snapshot covers. */
  readonly endOffset: number;
  /** The epoch of the last record that the snapshot covers. */
  readonly epoch: number;
}
/** A lagging node replaced its log with the leader's snapshot [KRA-25]. */
export interface MetadataSnapshotFetched {
  readonly kind: "MetadataSnapshotFetched";
  /** The ID of the controller that fetched the snapshot, or -1 for a broker. */
  readonly controller: number;
  /** The ID of the quorum leader that sent it. */
  readonly leader: number;
  /** The offset after the last record that the snapshot covers. */
  readonly endOffset: number;
  /** The epoch of the last record that the snapshot covers. */
  readonly epoch: number;
}
/** The quorum leader advanced its high watermark [KRA-19]. */
export interface MetadataCommitted {
  readonly kind: "MetadataCommitted";
  /** The ID of the quorum leader. */
  readonly controller: number;
  /** The leader's quorum epoch. */
  readonly epoch: number;
  /** The new high watermark. The records below it are committed. */
  readonly highWatermark: number;
  /** The batches between this process's previous and new high watermark. */
  readonly batches: readonly MetadataBatch[];
}
/** A broker applied the metadata up to `offset` [MET-3]. Emitted only if something changed. */
export interface MetadataApplied {
  readonly kind: "MetadataApplied";
  /** The ID of the broker. */
  readonly broker: number;
  /** The offset after the last record that the broker has applied. */
  readonly offset: number;
  /** The hash of the metadata log below `offset`. */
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
  /** A description of the error. */
  readonly reason: string;
  /** Real Kafka only: the number of consecutive processes that exited right after starting. */
  readonly failedStarts?: number;
  /** The name of the partition that it found in two log directories, if that is the reason. */
  readonly duplicateLog?: string | undefined;
}
/** The wall clock jumped back, which delays this node's quorum timers [KRA-8]. */
export interface QuorumClockSetBack {
  readonly kind: "QuorumClockSetBack";
  /** The node's name. */
  readonly name: string;
  /** The milliseconds until the clock reaches the latest time that this process has read. */
  readonly by: number;
}
/** The active controller fenced `broker`, which may not know yet [BRK-9]. */
export interface BrokerFenced {
  readonly kind: "BrokerFenced";
  /** The ID of the fenced broker, and not of the controller. */
  readonly broker: number;
  /** The epoch of the broker's current registration. */
  readonly brokerEpoch: number;
  /**
   * `session` means that its heartbeats stopped, `asked` that it requested to be fenced, and
   * `shutdown` that it is shutting down and leads no partitions.
   */
  readonly reason: "session" | "asked" | "shutdown";
}
/**
 * The broker leads no partitions, but may not shut down until all active brokers have applied
 * `offset` [BRK-8].
 */
export interface ShutdownDelayed {
  readonly kind: "ShutdownDelayed";
  /** The ID of the broker that is shutting down, and not of the controller. */
  readonly broker: number;
  /** The offset in the metadata log that the other brokers have to reach. */
  readonly offset: number;
}
/** A heartbeat timed out in the active controller's queue [QCT-6]. */
export interface HeartbeatExpired {
  readonly kind: "HeartbeatExpired";
  /** The ID of the broker that sent the heartbeat. */
  readonly broker: number;
}
/** The controller unfenced a broker, which may now lead partitions and join ISRs. */
export interface BrokerUnfenced {
  readonly kind: "BrokerUnfenced";
  /** The ID of the unfenced broker, and not of the controller. */
  readonly broker: number;
  /** The epoch of the broker's current registration. */
  readonly brokerEpoch: number;
}
