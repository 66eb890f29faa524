/**
 * Facts that the quorum of controllers and the brokers that follow it state. Types only. `controller` is the
 * id of a voter.
 */
import type { MetadataBatch } from "../../protocol/metadata-records.ts";

export type QuorumRole =
  | "unattached"
  | "prospective"
  | "candidate"
  | "follower"
  | "leader"
  | "resigned";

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

export interface QuorumRoleChanged {
  readonly kind: "QuorumRoleChanged";
  readonly controller: number;
  readonly role: QuorumRole;
  readonly epoch: number;
  /** Whom it follows, or itself; -1: nobody. */
  readonly leader: number;
  readonly logEndOffset: number;
  readonly lastEpoch: number;
  readonly prefixHash: number;
  /** It has no vote. */
  readonly isObserver?: boolean;
}
/** The quorum leader knows that a set of voters is committed [KRA-28]. */
export interface QuorumVotersChanged {
  readonly kind: "QuorumVotersChanged";
  readonly controller: number;
  readonly voters: readonly number[];
}
export interface QuorumVoteGranted {
  readonly kind: "QuorumVoteGranted";
  readonly controller: number;
  readonly epoch: number;
  readonly candidate: number;
}
/** A voter has written what its leader sent, or a leader what its controller decided. */
export interface MetadataAppended {
  readonly kind: "MetadataAppended";
  readonly controller: number;
  readonly batches: readonly MetadataBatch[];
  readonly epoch: number;
}
export interface MetadataTruncated {
  readonly kind: "MetadataTruncated";
  /** -1: a broker, which only follows. */
  readonly controller: number;
  /** As the node is called. */
  readonly name: string;
  readonly from: number;
  readonly to: number;
  /** Its process has known the metadata up to here to be committed. */
  readonly known: number;
}
/** What a voter had written by then is on its disk. */
export interface MetadataFlushed {
  readonly kind: "MetadataFlushed";
  readonly controller: number;
  readonly logEndOffset: number;
}
/** A voter has started, with what was on its disk. */
export interface MetadataLoaded {
  readonly kind: "MetadataLoaded";
  readonly controller: number;
  readonly logEndOffset: number;
  readonly prefixHash: number;
}
/** A controller or a broker has put all metadata below an offset into a snapshot [KRA-23]. */
export interface MetadataSnapshotWritten {
  readonly kind: "MetadataSnapshotWritten";
  readonly endOffset: number;
  readonly epoch: number;
}
/** One that lagged behind begins anew with a snapshot of its leader [KRA-25]. */
export interface MetadataSnapshotFetched {
  readonly kind: "MetadataSnapshotFetched";
  /** Of a controller; -1: a broker. */
  readonly controller: number;
  readonly leader: number;
  readonly endOffset: number;
  readonly epoch: number;
}
/** The quorum leader knows that a majority has more than before [KRA-19]. */
export interface MetadataCommitted {
  readonly kind: "MetadataCommitted";
  readonly controller: number;
  readonly epoch: number;
  readonly highWatermark: number;
  /** Up to the high watermark, from where this process knew one before. */
  readonly batches: readonly MetadataBatch[];
}
/** A broker goes by the metadata up to an offset from now on [MET-3]; told when there is something new. */
export interface MetadataApplied {
  readonly kind: "MetadataApplied";
  readonly broker: number;
  readonly offset: number;
  readonly prefixHash: number;
  /**
   * Changes of partitions that it missed since it started, because a later one of the same partition came
   * along.
   */
  readonly skipped: number;
}
/** Something that the real process answers by ending itself [KRA-5]. */
export interface QuorumNodeHalted {
  readonly kind: "QuorumNodeHalted";
  /** As the node is called. */
  readonly name: string;
  readonly reason: string;
  /** Of Kafka's own code: so many processes in a row have ended as soon as they were started. */
  readonly failedStarts?: number;
}
/** What this node of the quorum waits for takes so much longer: its timers go by the wall clock [KRA-8]. */
export interface QuorumClockSetBack {
  readonly kind: "QuorumClockSetBack";
  readonly name: string;
  /** Milliseconds until the clock shows again what this process has read of it. */
  readonly by: number;
}
/** The active controller has decided so; `broker` is not asked [BRK-9]. */
export interface BrokerFenced {
  readonly kind: "BrokerFenced";
  readonly broker: number;
  readonly brokerEpoch: number;
  readonly reason: "session" | "asked" | "shutdown";
}
/** It leads nothing any more, and may not stop before all that live have applied an offset [BRK-8]. */
export interface ShutdownDelayed {
  readonly kind: "ShutdownDelayed";
  readonly broker: number;
  readonly offset: number;
}
/** The active controller had so much to do that it came to a heartbeat too late [QCT-6]. */
export interface HeartbeatExpired {
  readonly kind: "HeartbeatExpired";
  readonly broker: number;
}
export interface BrokerUnfenced {
  readonly kind: "BrokerUnfenced";
  readonly broker: number;
  readonly brokerEpoch: number;
}
