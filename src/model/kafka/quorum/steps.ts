/** Steps of the metadata quorum and the active controller. See ../steps.ts. Types only. */

import type { MetadataBatch, MetadataSnapshot } from "../../protocol/metadata-records.ts";
import type { QuorumVote } from "./transitions.ts";

interface LogPosition {
  readonly epoch: number;
  readonly offset: number;
}

/** A starting controller has opened its metadata log and its snapshots. */
export interface MetadataLogOpened {
  readonly kind: "MetadataLogOpened";
  readonly controller: number;
  readonly logEndOffset: number;
  readonly prefixHash: number;
  /** The end offset of its latest snapshot, or 0 if it has none. */
  readonly snapshotEnd: number;
}

/** A controller or broker has replaced its metadata with a snapshot. */
export interface MetadataImageLoaded extends Pick<MetadataSnapshot, "endOffset" | "records"> {
  readonly kind: "MetadataImageLoaded";
  readonly node: string;
}

/** A starting controller has taken its first role. */
export interface ElectionStateLoaded extends QuorumVote {
  readonly kind: "ElectionStateLoaded";
  readonly controller: number;
}

/** A voter granted a vote or a pre-vote. */
export interface VoteCast {
  readonly kind: "VoteCast";
  readonly controller: number;
  readonly candidate: number;
  readonly candidateLog: LogPosition;
  readonly ownLog: LogPosition;
}

/** A controller granted a vote, or counted a voter's fetch toward its high watermark. */
export interface QuorumRequestAccepted {
  readonly kind: "QuorumRequestAccepted";
  readonly api: "Vote" | "Fetch";
  readonly controller: number;
  readonly epoch: number;
  readonly requestEpoch: number;
}

/** A controller is about to become the leader of the quorum. */
export interface ElectionWon {
  readonly kind: "ElectionWon";
  readonly controller: number;
  readonly epoch: number;
  readonly voters: readonly number[];
}

/** A controller or a broker is about to append a batch to its metadata log. */
export interface MetadataBatchWritten {
  readonly kind: "MetadataBatchWritten";
  readonly name: string;
  readonly batch: MetadataBatch;
  readonly prefixHashBefore: number;
}

/** A controller or a broker advanced its high watermark after a fetch. */
export interface MetadataCommitLearned {
  readonly kind: "MetadataCommitLearned";
  /** On real Kafka, the hash of its own log up to the high watermark. */
  readonly prefixHash?: number | undefined;
  readonly name: string;
  readonly highWatermark: number;
}

/** The active controller is about to act on a broker's heartbeat. */
export interface HeartbeatAccepted {
  readonly kind: "HeartbeatAccepted";
  readonly broker: number;
  readonly brokerEpoch: number;
  /** The last offset that the broker has applied. */
  readonly metadataOffset: number;
  /** The controller has replayed the committed metadata below this offset. */
  readonly committedOffset: number;
}

/** A real broker sent a heartbeat. Whether the controller accepts it is not observable. */
export interface HeartbeatSent
  extends Pick<HeartbeatAccepted, "broker" | "brokerEpoch" | "metadataOffset"> {
  readonly kind: "HeartbeatSent";
}

/** The active controller accepted a proposed ISR. */
export interface IsrProposalAccepted {
  readonly kind: "IsrProposalAccepted";
  readonly topic: string;
  readonly partition: number;
  readonly members: readonly {
    readonly broker: number;
    /** The broker epoch in the proposal, or -1 if it has none. */
    readonly proposedEpoch: number;
    readonly registeredEpoch: number;
  }[];
}

/** A node has stored a quorum leader that is not in its voter set, and fails on that leader's response. */
export interface VotersMissing {
  readonly kind: "VotersMissing";
}

/** A follower's clock was set back while it was backing off after a failed fetch from the leader [KRA-8]. */
export interface LeaderBackoffFrozen {
  readonly kind: "LeaderBackoffFrozen";
}

/** Every step of the metadata quorum. */
export type QuorumStep =
  | MetadataLogOpened
  | MetadataImageLoaded
  | ElectionStateLoaded
  | VoteCast
  | QuorumRequestAccepted
  | ElectionWon
  | MetadataBatchWritten
  | MetadataCommitLearned
  | HeartbeatAccepted
  | HeartbeatSent
  | MetadataReplayed
  | VotersMissing
  | LeaderBackoffFrozen
  | IsrProposalAccepted;

/** A real broker has applied metadata that precedes its registration, or that ends within a batch. */
export interface MetadataReplayed {
  readonly kind: "MetadataReplayed";
  readonly broker: number;
  /** The offset after its last record. */
  readonly offset: number;
  /** The quorum epoch of that record. */
  readonly epoch: number;
}
