/**
 * Protocol steps that brokers report to the invariants. Types only.
 *
 * A step carries the inputs or the result of one decision, so that an invariant can apply the rule to it
 * independently. Steps are left out of the fingerprint and the logs. For real brokers, some are derived from
 * their memory and their requests.
 */

import type { RecordBatch } from "../../protocol/records.ts";
import type { TracedBatch } from "../protocol/traced.ts";
import type { TopicConfig } from "./config.ts";
import type { AbortedTransaction } from "./log/aborted-transactions.ts";
import type { EpochEntry } from "./log/leader-epoch-cache.ts";

export interface ReplicaStep {
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
}

/** A leader epoch and the offset at which it ends. -1 means undefined. */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

// --- the log ------------------------------------------------------------------------------------

export interface ProducerEntry {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Of its last batch, by which a retry is recognized. Real brokers do not report it. */
  readonly firstSequence?: number | undefined;
  readonly lastSequence: number;
  /** First offset of the producer's open transaction, or -1. */
  readonly currentTxnStartOffset: number;
}

/** The state that a log derives from its batches, after a load, a truncation or an election. */
export interface LogInspected extends ReplicaStep {
  readonly kind: "LogInspected";
  readonly after: "load" | "truncation" | "election";
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly epochs: readonly EpochEntry[];
  readonly producers: readonly ProducerEntry[];
  readonly aborted: readonly AbortedTransaction[];
  /** Producers whose last write is not newer than this timestamp may have expired. */
  readonly expiredAt: number;
}

/** A broker has loaded a log, or created it. */
export interface LogOpened extends ReplicaStep {
  readonly kind: "LogOpened";
  /** Its entry of `log.dirs`, with a trailing slash. */
  readonly root: string;
  readonly isNew: boolean;
  /** The base offset of its first segment. */
  readonly firstOffset: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
}

/** A marker is in the log. A failure to write the transaction index can still prevent `LogAppended`. */
export interface MarkerStored extends ReplicaStep {
  readonly kind: "MarkerStored";
  readonly batch: TracedBatch;
}

/** A broker drops the state of producers that have been idle for too long by its wall clock. */
export interface ProducersScanned {
  readonly kind: "ProducersScanned";
  readonly broker: number;
  readonly nowMillis: number;
}

/**
 * A broker leads in an epoch below the latest one in its leader epoch cache, which therefore forgets the
 * epochs of offsets [from, to). That range has no offsets below the log start, and may be empty.
 */
export interface EpochsForgotten extends ReplicaStep {
  readonly kind: "EpochsForgotten";
  readonly epoch: number;
  readonly from: number;
  readonly to: number;
}

/** A follower's append has moved the start of `epoch` in its leader epoch cache from `from` to `to`. */
export interface EpochStartMoved extends ReplicaStep {
  readonly kind: "EpochStartMoved";
  readonly epoch: number;
  readonly from: number;
  readonly to: number;
}

/** A broker is about to truncate or delete a log. It may crash before it reports the result. */
export interface LogDiscarding extends ReplicaStep {
  readonly kind: "LogDiscarding";
  readonly from: number;
}

/** A broker has replaced one of the checkpoint files of a log directory. */
export interface CheckpointWritten {
  readonly kind: "CheckpointWritten";
  readonly path: string;
  readonly entries: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
  }[];
}

/** The recovery point was set or is about to be checkpointed. */
export interface RecoveryPointSet extends ReplicaStep {
  readonly kind: "RecoveryPointSet";
  readonly recoveryPoint: number;
  /** First offset that the disk has not confirmed as synced, or the log end offset. */
  readonly syncedEnd: number;
}

/** The contents of the checkpoint files after a truncation. */
export interface CheckpointsTruncated extends ReplicaStep {
  readonly kind: "CheckpointsTruncated";
  readonly logEndOffset: number;
  readonly recoveryPoint: number;
  readonly cleanerOffset: number;
}

/** Log recovery finished validating the segments. */
export interface SegmentsRecovered extends ReplicaStep {
  readonly kind: "SegmentsRecovered";
  /** False if a corrupt batch is left, which the broker does not know. */
  readonly isIntact: boolean;
  /** The base offset of the oldest segment on disk. */
  readonly firstOffset: number;
  /** Base offset of the first validated segment. Infinite if none was validated. */
  readonly scannedFrom: number;
  /** Offset after the last valid batch before the first corrupt one. Infinite without corruption. */
  readonly validEnd: number;
  readonly logEndOffset: number;
}

/** Retention is about to delete the oldest segment of a log. */
export interface SegmentExpired extends ReplicaStep {
  readonly kind: "SegmentExpired";
  readonly topicId: string;
  /** The first offset after the segment. */
  readonly endOffset: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  /** The time since its largest timestamp, on the broker's clock. */
  readonly ageMs: number;
  /** The size of the log without this segment and the ones before it. */
  readonly remainingBytes: number;
  readonly config: Pick<TopicConfig, "cleanup.policy" | "retention.ms" | "retention.bytes">;
}

/** A real replica's files are now in another log directory. */
export interface LogMoved extends ReplicaStep {
  readonly kind: "LogMoved";
}

// --- the leader ---------------------------------------------------------------------------------

/** A replica applied a partition state from the controller. */
export interface AssignmentApplied extends ReplicaStep {
  readonly kind: "AssignmentApplied";
  readonly replicas: readonly number[];
}

/** A real leader has rejected a request's only batch as out of order. The model has an assertion instead. */
export interface SequenceRejected extends ReplicaStep {
  readonly kind: "SequenceRejected";
  readonly batch: RecordBatch;
}

/** A leader has rejected a batch. This precedes the `ProduceAnswered` with the error. */
export interface BatchRejected extends ReplicaStep {
  readonly kind: "BatchRejected";
  readonly batch: RecordBatch;
}

/**
 * A broker has acknowledged a write with acks=all that another partition of its request may have held up.
 * The model reports it only if the broker was deposed while it flushed another partition.
 */
export interface HeldWriteAcknowledged extends ReplicaStep {
  readonly kind: "HeldWriteAcknowledged";
  /** The batch of the request. */
  readonly batch: RecordBatch;
  readonly baseOffset: number;
}

/**
 * A KRaft broker leads before it has registered. It stops fetching, and is not reported as a leader yet
 * [BRK-1].
 */
export interface LeadsUnregistered extends ReplicaStep {
  readonly kind: "LeadsUnregistered";
  readonly isr: readonly number[];
}

/** What a leader knows about its followers. */
export interface LeaderState {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** The proposed ISR while the controller may still commit it. */
  readonly pending: readonly number[] | null;
  /** By broker id: the offset of the last accepted fetch, or an upper bound of it. */
  readonly fetched: readonly (number | undefined)[];
}

/** A real leader raised its high watermark in this state. */
export interface HighWatermarkRaised extends ReplicaStep {
  readonly kind: "HighWatermarkRaised";
  readonly to: number;
  readonly minInsyncReplicas: number;
  readonly leader: LeaderState;
}

/** A broker is about to append a batch from a producer or a coordinator. */
export interface WriteAdmitted extends ReplicaStep {
  readonly kind: "WriteAdmitted";
  readonly acks: number;
  readonly minInsyncReplicas: number;
  /** The state of a real leader. That of the model's leaders follows from their earlier steps. */
  readonly leader?: LeaderState;
}

/** A real broker responded to a Fetch request that it handled in `leaderEpoch`. */
export interface FetchEpochChecked extends ReplicaStep {
  readonly kind: "FetchEpochChecked";
  readonly currentLeaderEpoch: number;
  readonly leaderEpoch: number;
  /** True if the response has records. */
  readonly isServed: boolean;
}

/** A follower's Fetch request without a leader epoch has reached a real broker. */
export interface FetchWithoutEpoch extends ReplicaStep {
  readonly kind: "FetchWithoutEpoch";
  readonly replicaId: number;
  readonly fetchOffset: number;
}

/** A broker read a partition for a Fetch request, or found the offset out of range. */
export interface FetchRead extends ReplicaStep {
  readonly kind: "FetchRead";
  /** -1 for a consumer. */
  readonly replicaId: number;
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  /** False when a delayed fetch is read for the second time. */
  readonly isArrival: boolean;
  readonly isOutOfRange: boolean;
  readonly diverging: EpochEnd | null;
  readonly epochs: readonly EpochEntry[];
}

/** A consumer's fetch is beyond its read limit, and gets its empty response at once [REP-65]. */
export interface FetchedBeyondLimit extends ReplicaStep {
  readonly kind: "FetchedBeyondLimit";
}

/** A consumer's fetch starts at a corrupt batch. */
export interface CorruptBatchFetched extends ReplicaStep {
  readonly kind: "CorruptBatchFetched";
  readonly fetchOffset: number;
}

/** A broker answered OffsetForLeaderEpoch without an error. */
export interface EpochEndServed extends ReplicaStep {
  readonly kind: "EpochEndServed";
  readonly currentLeaderEpoch: number;
  readonly requestedEpoch: number;
  readonly response: EpochEnd;
  readonly epochs: readonly EpochEntry[];
}

/** A broker answered ListOffsets without an error. */
export interface OffsetListed extends ReplicaStep {
  readonly kind: "OffsetListed";
  readonly currentLeaderEpoch: number;
  readonly reader: "follower" | "uncommitted" | "committed";
  readonly wanted: "earliest" | "latest" | "timestamp";
  /** The value in the request. */
  readonly timestamp: number;
  readonly offset: number;
  readonly lastStableOffset: number;
}

/** The pending ISR proposal got an error, or could not be sent (OPERATION_NOT_ATTEMPTED). */
export interface IsrProposalFailed extends ReplicaStep {
  readonly kind: "IsrProposalFailed";
  readonly errorCode: number;
}

/** A leader with no pending proposal looked for lagging followers, or applied a new ISR. */
export interface FollowersReviewed extends ReplicaStep {
  readonly kind: "FollowersReviewed";
  readonly after: "lag check" | "ISR change";
  readonly isr: readonly number[];
  /** The members that it is about to propose for removal. */
  readonly leaving: readonly number[];
  readonly followers: readonly {
    readonly brokerId: number;
    readonly logEndOffset: number;
    readonly lastCaughtUpTime: number;
  }[];
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly minIsr: number;
  /** On the broker's clock, in the unit of `lastCaughtUpTime`. */
  readonly now: number;
  readonly lagTimeMax: number;
}

// --- the follower -------------------------------------------------------------------------------

/** A follower is about to apply one partition of a Fetch response. */
export interface FetchResponseApplied extends ReplicaStep {
  readonly kind: "FetchResponseApplied";
  /** The broker that sent the response. */
  readonly leader: number;
  /** These three are the values in the request. */
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  /** The base offset of the first batch in the response. Unknown on real brokers. */
  readonly firstOffset?: number | undefined;
  readonly isDiverging: boolean;
  /** True after a move between log directories. The previous response may have updated the old log's offsets. */
  readonly hasLogMoved?: boolean;
  /** Set on real Kafka if an earlier response in this leader epoch confirmed the last fetched epoch. */
  readonly wasReconciled?: boolean;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly epochs: readonly EpochEntry[];
  /** True if this release discards responses to requests of an older epoch (since 3.9.1). */
  readonly fencesResponses: boolean;
}

/** A follower learned from its leader where an epoch ends, and has not truncated yet. */
export interface EpochEndReceived extends ReplicaStep, EpochEnd {
  readonly kind: "EpochEndReceived";
  readonly source: "Fetch" | "OffsetForLeaderEpoch";
  readonly epochs: readonly EpochEntry[];
}

/** A follower whose offset was out of range learned one end of the leader's log. */
export interface LeaderRangeReceived extends ReplicaStep {
  readonly kind: "LeaderRangeReceived";
  readonly end: "earliest" | "latest";
  readonly offset: number;
}

/** Every step of a log, a leader or a follower. */
export type PartitionStep =
  | LogInspected
  | LogOpened
  | MarkerStored
  | EpochStartMoved
  | EpochsForgotten
  | ProducersScanned
  | LogDiscarding
  | CheckpointWritten
  | RecoveryPointSet
  | CheckpointsTruncated
  | SegmentsRecovered
  | IsrReplaced
  | LogMoved
  | BatchRejected
  | HeldWriteAcknowledged
  | LeadsUnregistered
  | SequenceRejected
  | SegmentExpired
  | AssignmentApplied
  | HighWatermarkRaised
  | WriteAdmitted
  | FetchEpochChecked
  | FetchWithoutEpoch
  | FetchRead
  | FetchedBeyondLimit
  | CorruptBatchFetched
  | EpochEndServed
  | OffsetListed
  | IsrProposalFailed
  | FollowersReviewed
  | FetchResponseApplied
  | EpochEndReceived
  | LeaderRangeReceived;

/** A real leader uses another ISR, and has not changed its partition epoch so far. */
export interface IsrReplaced extends ReplicaStep {
  readonly kind: "IsrReplaced";
  readonly isr: readonly number[];
  readonly partitionEpoch: number;
}
