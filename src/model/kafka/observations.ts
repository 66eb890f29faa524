/**
 * Observations that brokers emit when their state changes. Types only, so checks, logs and reports
 * can import them without the brokers' behavior.
 *
 * `broker` is the broker id. A prefix hash is the running hash of a replica's log up to an offset.
 * Two replicas with the same prefix hash at an offset have the same log up to it.
 */
import type { RecordBatch } from "../../protocol/records.ts";
import type { TracedBatch } from "../protocol/traced.ts";
import type { GroupObservation } from "./coordinator/observations.ts";
import type { TransactionObservation } from "./coordinator/transaction/observations.ts";
import type { QuorumObservation } from "./quorum/observations.ts";

/** Any observation that a broker or controller emits. */
export type KafkaObservation =
  // --- broker lifecycle --------------------------------------------------------------------------
  /** A broker is starting. `clean` is true if it last shut down gracefully. */
  | {
      readonly kind: "BrokerStarting";
      /** The ID of the broker. */
      readonly broker: number;
      /** True if the broker found the marker of a graceful shutdown on its disk. */
      readonly clean: boolean;
      /** As in `log.dirs`. */
      readonly directories?: readonly string[];
    }
  /** A broker registered with ZooKeeper or the KRaft controller, and got a new broker epoch. */
  | {
      readonly kind: "BrokerRegistered";
      /** The ID of the broker. */
      readonly broker: number;
      /** The new broker epoch. The broker emits the observation when it learns this epoch. */
      readonly brokerEpoch: number;
    }
  /** A broker learned that its ZooKeeper session had expired. */
  | {
      readonly kind: "BrokerSessionExpired";
      /** The ID of the broker. */
      readonly broker: number;
    }
  /** After its session expired, the broker found another session's registration and gave up [ZK-11]. */
  | {
      readonly kind: "BrokerNotRegistered";
      /** The ID of the broker. */
      readonly broker: number;
    }
  /** A broker completed a graceful shutdown. */
  | {
      readonly kind: "BrokerStopped";
      /** The ID of the broker. */
      readonly broker: number;
    }
  | LogDirectoryFailed
  // --- controller -----------------------------------------------------------------------------------
  | {
      /** The controller has read the cluster state and sent it to the brokers [CTL-10]. */
      readonly kind: "ControllerTookOver";
      /** The ID of the active controller. */
      readonly broker: number;
      /** The controller epoch in which it is active. */
      readonly controllerEpoch: number;
    }
  /** A node became the active controller. */
  | {
      readonly kind: "ControllerElected";
      /** The ID of the new controller, which is a broker with ZooKeeper and a voter with KRaft. */
      readonly broker: number;
      /** The controller epoch that it has won. With KRaft, this is the quorum's epoch. */
      readonly controllerEpoch: number;
      /** KRaft: the end offset of the committed metadata that it starts with. */
      readonly metadataEnd?: number;
    }
  /** The active KRaft controller hit an unexpected error, and resigns. */
  | {
      readonly kind: "ControllerFault";
      /** The controller that resigns. */
      readonly broker: number;
      /** The broker whose request failed; -1 for any other request or event. */
      readonly caller: number;
      /** What the controller found wrong with a broker. */
      readonly problem: "eligible-in-deleted-topic" | "not-a-replica";
      /** The error's message. */
      readonly reason: string;
    }
  /** A node stopped acting as the controller. A controller that is killed does not emit this. */
  | {
      readonly kind: "ControllerResigned";
      /** The ID of the former controller. */
      readonly broker: number;
      /** The controller epoch in which it was active. */
      readonly controllerEpoch: number;
    }
  | PartitionLeaderElected
  | FirstElectionFailed
  | ReassignmentStarted
  | ReassignmentCompleted
  | TopicDeletionStarted
  | TopicDeletionIneligible
  | TopicDeleted
  | ControlledShutdownServed
  | TopicConfigUnseen
  | TopicConfigApplied
  // --- replicas -------------------------------------------------------------------------------------
  | LogLoaded
  | BecameLeader
  | BecameFollower
  | ReplicaStopped
  | FollowerFailed
  | FetchRefused
  | StrayReplica
  | LeaderTakenForDead
  | TopicSetBack
  | LogAppended
  | LogTruncated
  | LogStartMoved
  | LogCleaned
  | HighWatermarkMoved
  | IsrProposed
  | IsrCommitted
  | ProduceAnswered
  | DeleteRecordsAnswered
  | FetchServed
  // --- groups ---------------------------------------------------------------------------------------
  | GroupObservation
  // --- transactions ---------------------------------------------------------------------------------
  | TransactionObservation
  // --- KRaft ----------------------------------------------------------------------------------------
  | QuorumObservation;

/** A log directory failed a write and is offline. The broker halts when none remains. */
export interface LogDirectoryFailed {
  readonly kind: "LogDirectoryFailed";
  /** The ID of the broker. */
  readonly broker: number;
  /** As in `log.dirs`. */
  readonly directory: string;
  /** The number of the broker's log directories that are still online. */
  readonly remaining: number;
}
/** A controller elected a leader for an existing partition. `broker` is the controller. */
export interface PartitionLeaderElected extends OfControllerDecision {
  readonly kind: "PartitionLeaderElected";
  /** Why the election took place. `unclean` is an offline election from outside the ISR. */
  readonly strategy: "offline" | "unclean" | "reassigned" | "preferred" | "controlledShutdown";
  /** The ID of the new leader, which may not know yet. */
  readonly leader: number;
  /** The leader epoch after the election. */
  readonly leaderEpoch: number;
  /**
   * The IDs of the brokers in the ISR after the election. It therefore has the new leader, even if
   * the election was unclean.
   */
  readonly isr: readonly number[];
}
/**
 * A new partition's state znode already existed, so the controller treats the election as failed
 * [CTL-43]. The znode may be its own write, whose response was lost [ZK-2]. No broker learns of the
 * leader until the next controller reads it (known weakness).
 */
export interface FirstElectionFailed extends OfControllerDecision {
  readonly kind: "FirstElectionFailed";
}
/** A controller stored a new target assignment, or a cancellation [CTL-82]. */
export interface ReassignmentStarted extends OfControllerDecision {
  readonly kind: "ReassignmentStarted";
  /**
   * The IDs of all brokers that are assigned during the reassignment, including those being added
   * and removed.
   */
  readonly replicas: readonly number[];
  /** The IDs of the brokers that get a replica. */
  readonly addingReplicas: readonly number[];
  /** The IDs of the brokers that lose their replica when the reassignment completes. */
  readonly removingReplicas: readonly number[];
  /** It replaces a reassignment that was in progress. */
  readonly replaces: boolean;
}
/** The partition now has only the target replicas [CTL-84]. */
export interface ReassignmentCompleted extends OfControllerDecision {
  readonly kind: "ReassignmentCompleted";
  /** The IDs of the brokers in the final assignment. */
  readonly replicas: readonly number[];
}
/** The controller started deleting a topic's replicas. Repeated after each failover [CTL-75]. */
export interface TopicDeletionStarted {
  readonly kind: "TopicDeletionStarted";
  /** The ID of the active controller. */
  readonly broker: number;
  readonly topic: string;
}
/** A deletion waits for a broker or for a reassignment. */
export interface TopicDeletionIneligible {
  readonly kind: "TopicDeletionIneligible";
  /** The ID of the active controller. */
  readonly broker: number;
  readonly topic: string;
  /**
   * Whether a partition is being reassigned, a replica is offline, or a broker failed to delete its
   * replica.
   */
  readonly reason: "reassignment" | "offline replica" | "failed replica";
}
/** The topic's metadata is gone. With ZooKeeper, so are all its replicas. */
export interface TopicDeleted {
  readonly kind: "TopicDeleted";
  /** The ID of the active controller. */
  readonly broker: number;
  readonly topic: string;
}
/** A controller moved leadership off a broker that stops [CTL-96]; `broker` is the controller. */
export interface ControlledShutdownServed {
  readonly kind: "ControlledShutdownServed";
  /** The ID of the active controller. */
  readonly broker: number;
  /** The ID of the broker that is shutting down. */
  readonly stopping: number;
  /** The number of partitions whose leadership could not be moved. It is always 0 with KRaft. */
  readonly remaining: number;
}
/** A broker got its first replica of a topic, found no configuration for it, and uses the defaults. */
export interface TopicConfigUnseen {
  readonly kind: "TopicConfigUnseen";
  /** The ID of the broker. */
  readonly broker: number;
  readonly topic: string;
  /** The default `min.insync.replicas`, which the broker uses in place of the topic's. */
  readonly minInsyncReplicas: number;
}
/** A broker reread a topic's configuration after a change notification [ZK-42]. */
export interface TopicConfigApplied {
  readonly kind: "TopicConfigApplied";
  /** The ID of the broker. */
  readonly broker: number;
  readonly topic: string;
  /** The `min.insync.replicas` that the broker uses for the topic from now on. */
  readonly minInsyncReplicas: number;
  /** The `unclean.leader.election.enable` that the broker has for the topic from now on. */
  readonly uncleanLeaderElection: boolean;
}

interface OfControllerDecision {
  /** The ID of the active controller, and not of a replica. */
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
}

/** The fields that identify a replica in an observation. */
interface OfReplica {
  /** The ID of the broker that emits the observation. */
  readonly broker: number;
  readonly topic: string;
  readonly partition: number;
}

/** Readers skip a missing range and continue with the next segment, but get stuck at a torn batch. */
export interface LogHole {
  readonly from: number;
  readonly to: number;
  readonly torn: boolean;
}

/** A log was loaded on startup or created. The fields describe what survived on disk. */
export interface LogLoaded extends OfReplica {
  readonly kind: "LogLoaded";
  /** The log start offset after recovery. */
  readonly logStartOffset: number;
  /** The log end offset after recovery. */
  readonly logEndOffset: number;
  /**
   * The checkpointed high watermark, limited to the range of the recovered log. It can be lower
   * than it was before the restart.
   */
  readonly highWatermark: number;
  /** The hash of the whole log, up to `logEndOffset`. */
  readonly prefixHash: number;
  /** Batches dropped at or after a bad checksum. */
  readonly droppedBatches: number;
  /** The last batches of a real log, if they are not those that it was seen to append, or a new log's existing data. */
  readonly unseen?: readonly TracedBatch[];
  /** Ranges [from, to) that are missing or torn below the log end. Kafka does not detect them. */
  readonly holes?: readonly LogHole[];
}
/** A broker became the leader of a partition, or stays its leader in a new leader epoch. */
export interface BecameLeader extends OfReplica {
  readonly kind: "BecameLeader";
  /** Distinguishes the topic from a deleted one with the same name [CTL-76]. */
  readonly topicId: string;
  /** The leader epoch in which the broker now leads. */
  readonly leaderEpoch: number;
  /** The partition epoch that came with the leadership. */
  readonly partitionEpoch: number;
  /** The IDs of the brokers in the ISR that came with the leadership, including the leader. */
  readonly isr: readonly number[];
  /** The leader's log end offset at this time. */
  readonly logEndOffset: number;
  /**
   * The log end offset at which the broker began to lead in this epoch. It is set only for a real broker
   * that has appended in this epoch before it registered [BRK-1]. Otherwise that offset is `logEndOffset`.
   */
  readonly epochStartOffset?: number;
  /**
   * The high watermark that the replica had when it took the role. It can be lower than the
   * previous leader's until the followers have fetched.
   */
  readonly highWatermark: number;
  /** The hash of the whole log, up to `logEndOffset`. */
  readonly prefixHash: number;
}
/** A broker became a follower of a partition. */
export interface BecameFollower extends OfReplica {
  readonly kind: "BecameFollower";
  /** The ID of the new leader, or -1 if the partition has none. */
  readonly leader: number;
  /** The leader epoch that the broker has just adopted. */
  readonly leaderEpoch: number;
  /** The partition epoch that the broker has just adopted. */
  readonly partitionEpoch: number;
  /** The follower's log end offset before it truncates to match the new leader. */
  readonly logEndOffset: number;
}
/** A broker stopped one of its replicas, and may have deleted its log. */
export interface ReplicaStopped extends OfReplica {
  readonly kind: "ReplicaStopped";
  /** True if the broker also deleted the replica's log. */
  readonly deleted: boolean;
}
/**
 * A LeaderAndIsr was rejected because the local log belongs to an older topic with the same name,
 * whose deletion never reached this broker (known weakness) [CTL-76].
 */
export interface StrayReplica extends OfReplica {
  readonly kind: "StrayReplica";
}
/**
 * A LeaderAndIsr had no effect because a late UpdateMetadata had removed the new leader from the
 * live brokers (known weakness).
 */
export interface LeaderTakenForDead extends OfReplica {
  readonly kind: "LeaderTakenForDead";
  /** The ID of the new leader, which this broker considers dead. */
  readonly leader: number;
}
/**
 * A late UpdateMetadata for a deleted topic made the broker forget the current one (known
 * weakness).
 */
export interface TopicSetBack extends OfReplica {
  readonly kind: "TopicSetBack";
}
/** A follower stopped fetching a partition until the next LeaderAndIsr [REP-83, LOG-15]. */
export interface FollowerFailed extends OfReplica {
  readonly kind: "FollowerFailed";
  /** The follower's current leader epoch. */
  readonly leaderEpoch: number;
  /**
   * `append` means that the leader's records do not fit at the follower's log end, `fenced` that
   * the leader rejected the follower's current epoch, and `storage` that its disk failed.
   */
  readonly reason: "append" | "fenced" | "storage";
}
/**
 * The presumed leader rejected a follower's fetch. Emitted again only when the error changes
 * [REP-83].
 */
export interface FetchRefused extends OfReplica {
  readonly kind: "FetchRefused";
  /** The ID of the broker that the follower fetched from. */
  readonly leader: number;
  /** The follower's leader epoch. */
  readonly leaderEpoch: number;
  /** Kafka's error code for the partition. */
  readonly errorCode: number;
}
/** One batch was appended, as leader or follower. */
export interface LogAppended extends OfReplica {
  readonly kind: "LogAppended";
  /**
   * The batch as it is stored. Its offsets go from `baseOffset` to `baseOffset + lastOffsetDelta`,
   * and its `partitionLeaderEpoch` is the epoch in which a leader first appended it. It also has
   * `records`, `producerId`, `producerEpoch`, `baseSequence`, `isTransactional` and `isControl`.
   * If a follower copied a topic's existing data, it has `existing`, a whole range of offsets and no records.
   */
  readonly batch: TracedBatch;
  /** True if the replica appended the batch as the leader, and false if it fetched the batch. */
  readonly asLeader: boolean;
  /** Current leader epoch of the replica. */
  readonly leaderEpoch: number;
  /** Latest entry of the leader epoch cache after the append. Unknown on real brokers. */
  readonly cachedEpoch?: number;
  /** The hash of the whole log before the append. */
  readonly prefixHashBefore: number;
  /** The hash of the whole log after the append. */
  readonly prefixHash: number;
}
/** A replica truncated its log, whose end offset went from `from` to `to`. */
export interface LogTruncated extends OfReplica {
  readonly kind: "LogTruncated";
  /** The log end offset before the truncation. */
  readonly from: number;
  /**
   * The log end offset after the truncation. It is lower than `from`, unless `reason` is `reset`.
   */
  readonly to: number;
  /**
   * The high watermark **after** the truncation. It is never above `to`, so a check that compares
   * the two cannot fail. For the value before the truncation, keep the replica's latest
   * `LogLoaded.highWatermark` or `HighWatermarkMoved.to`. The `HighWatermarkMoved` that a
   * truncation causes comes after this observation.
   */
  readonly highWatermark: number;
  /** The hash of the log that remains, up to `to`. */
  readonly prefixHash: number;
  /**
   * The replica's current leader epoch, and not that of the removed records. It is -1 while the log
   * is being loaded.
   */
  readonly leaderEpoch: number;
  /**
   * `divergence` means that the leader's epochs showed where the logs differ, and `highWatermark`
   * that the replica fell back to its own high watermark. `outOfRange` means that its log was
   * longer than the leader's, and `reset` that it dropped the whole log to start over at `to`. Real
   * brokers report only `divergence` and `reset`.
   */
  readonly reason: "divergence" | "highWatermark" | "outOfRange" | "reset";
}
/** A replica's log start offset changed. */
export interface LogStartMoved extends OfReplica {
  readonly kind: "LogStartMoved";
  /** The log start offset after the change. */
  readonly logStartOffset: number;
  /**
   * `retention` and `deleteRecords` name what removed the records. `leader` means that a follower
   * adopted its leader's log start, and `truncation` that the log starts over at this offset.
   */
  readonly reason: "retention" | "deleteRecords" | "leader" | "truncation";
}
/** Compaction replaced segments with a smaller one. Emitted only if records were removed [LOG-51]. */
export interface LogCleaned extends OfReplica {
  readonly kind: "LogCleaned";
  /** The positions of the removed records, by batch in offset order. */
  readonly removed: readonly {
    readonly batch: RecordBatch;
    readonly positions: readonly number[];
    /** False if the batch remains, with fewer records or none. */
    readonly whole: boolean;
    /** Their transaction was aborted [LOG-53]. */
    readonly aborted?: boolean;
  }[];
}
/** A replica's high watermark changed. `prefixHash` covers the log below it. */
export interface HighWatermarkMoved extends OfReplica {
  readonly kind: "HighWatermarkMoved";
  /** The high watermark before the change. */
  readonly from: number;
  /** The high watermark after the change. It can be lower than `from`, as after a truncation. */
  readonly to: number;
  /** True if the replica moved it as the leader. It is false for a move that a truncation causes. */
  readonly isLeader: boolean;
  /** The replica's current leader epoch. */
  readonly leaderEpoch: number;
  /** The replica's log end offset at this time. */
  readonly logEndOffset: number;
  /** The hash of the log below `to`. */
  readonly prefixHash: number;
  /** The topic setting as this broker knows it. Unknown on real brokers. */
  readonly minInsyncReplicas?: number;
}
/** The leader requests an ISR change. */
export interface IsrProposed extends OfReplica {
  readonly kind: "IsrProposed";
  /** The IDs of the brokers in the committed ISR, before the change. */
  readonly isr: readonly number[];
  /** The whole ISR that the leader requests. The request may still be rejected. */
  readonly proposed: readonly number[];
  /**
   * KRaft: the proposed members that are listed with broker epoch -1, which matches any
   * incarnation.
   */
  readonly withoutEpoch?: readonly number[];
  /** The leader's current epoch. */
  readonly leaderEpoch: number;
  /** The partition epoch before the change, on which the request is conditional. */
  readonly partitionEpoch: number;
}
/**
 * The leader learned of a committed ISR within its leader epoch. To see every ISR, also subscribe to `BecameLeader`,
 * because a ZooKeeper controller starts a new epoch when it removes a follower.
 */
export interface IsrCommitted extends OfReplica {
  readonly kind: "IsrCommitted";
  /** The IDs of the brokers in the new ISR, including the leader. */
  readonly isr: readonly number[];
  /** The leader's current epoch. */
  readonly leaderEpoch: number;
  /** The partition epoch after the change. */
  readonly partitionEpoch: number;
}
/** The broker sends the response for one partition of a produce request. Not emitted for acks=0. */
export interface ProduceAnswered extends OfReplica {
  readonly kind: "ProduceAnswered";
  /** The `acks` of the request: -1 (all) or 1. */
  readonly acks: number;
  /** Kafka's error code for the partition, or 0 on success. */
  readonly errorCode: number;
  /**
   * The offset of the batch's first record, or -1 if it was rejected before the append. It is also
   * set if an error followed the append, so check `errorCode`.
   */
  readonly baseOffset: number;
  /** The offset of the batch's last record, or -1 if it was rejected before the append. */
  readonly lastOffset: number;
  /**
   * The leader epoch that the broker knows when it responds, which can be later than that of the
   * append. It is -1 if the request did not reach a replica.
   */
  readonly leaderEpoch: number;
  /**
   * The replica's high watermark when the broker responds, or -1 if the request did not reach a
   * replica.
   */
  readonly highWatermark: number;
}
/** The broker sends the response for one partition of a DeleteRecords request. */
export interface DeleteRecordsAnswered extends OfReplica {
  readonly kind: "DeleteRecordsAnswered";
  /** Kafka's error code for the partition, or 0 on success. */
  readonly errorCode: number;
  /** The first offset to keep; -1 if the request was rejected. */
  readonly offset: number;
  /** Smallest log start of the live replicas; -1 on an error. */
  readonly lowWatermark: number;
}
/** The broker sends one partition's records to a consumer. */
export interface FetchServed extends OfReplica {
  readonly kind: "FetchServed";
  /** The offset that the consumer requested. The first batch may start below it. */
  readonly fetchOffset: number;
  /** The last offset in the response. */
  readonly lastOffset: number;
  /** The high watermark in the response, which is the replica's own when it read the records. */
  readonly highWatermark: number;
  /** True if the broker considers itself the leader when it responds. */
  readonly isLeader: boolean;
  /** The leader epoch that the broker knows when it responds, and not that of the records. */
  readonly leaderEpoch: number;
  /** The consumer uses read_committed, so the last stable offset bounds the response. */
  readonly readCommitted?: boolean;
}
