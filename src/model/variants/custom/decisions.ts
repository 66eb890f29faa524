/**
 * The decisions that a user's variant can replace, and their inputs. This is a released interface, and
 * docs/reference/decisions.md is generated from its comments. The model's own tables stay private.
 */

/**
 * A replacement for one of Kafka's rules. `input` is frozen, and `kafka()` returns what the trial's release
 * of Kafka would decide for it. `kafka` takes no arguments. The result must depend on nothing else.
 */
export type Decision<Input, Result> = (input: Input, kafka: () => Result) => Result;

/** The decisions of a variant. Kafka's own rule applies to each one that you leave out. */
export interface VariantDecisions {
  /**
   * Returns a leader's high watermark, up to its log end offset. A lower value than the current one leaves
   * it in place. The leader decides after an append, a follower's progress and a change of the ISR.
   * Kafka takes the smallest log end offset in the ISR, and also waits for followers that are joining or
   * caught up. Since 3.7, it does not advance while the ISR is smaller than `minIsr`.
   */
  readonly highWatermark?: Decision<LeaderInput, number>;
  /**
   * Returns a follower's high watermark after a fetch, up to its log end offset. Kafka takes the leader's,
   * as far as the follower's log reaches.
   */
  readonly followerHighWatermark?: Decision<FetchedInput, number>;
  /**
   * Returns the offset below which a consumer may read, up to the log end offset. Kafka takes the high
   * watermark, or the last stable offset for `read_committed`.
   */
  readonly readLimit?: Decision<ReadInput, number>;
  /**
   * Returns true if a leader appends a write, and false for NOT_ENOUGH_REPLICAS. Kafka rejects a write with
   * `acks=all` if the ISR is smaller than `minIsr`.
   */
  readonly acceptWrite?: Decision<WriteInput, boolean>;
  /**
   * Decides on an appended write with `acks=all`, again after each progress of a follower or of the high
   * watermark. `"reject"` is NOT_ENOUGH_REPLICAS_AFTER_APPEND. Kafka waits until the high watermark reaches
   * `requiredOffset`, and then acknowledges unless the ISR has become smaller than `minIsr`.
   */
  readonly acknowledge?: Decision<PendingWriteInput, "acknowledge" | "wait" | "reject">;
  /**
   * Returns true if a replica flushes its log after an append. A leader then responds only after the flush,
   * and a follower fetches again only after it. Kafka flushes when `flush.messages` records are unflushed.
   */
  readonly flush?: Decision<AppendInput, boolean>;
  /**
   * Returns true if a leader proposes to add a follower that has just fetched to the ISR. Its broker must
   * also be alive in the leader's metadata. Kafka requires that it has reached both the high watermark and
   * `leaderEpochStartOffset`.
   */
  readonly joinIsr?: Decision<MembershipInput, boolean>;
  /**
   * Returns true if a leader proposes to remove a follower from the ISR. It decides twice per `maxLagMs`.
   * Kafka removes a follower whose `lagMs` is above `maxLagMs`.
   */
  readonly leaveIsr?: Decision<MembershipInput, boolean>;
  /**
   * Returns true if the controller accepts a member of a proposed ISR. Kafka requires an active broker
   * (KIP-841) with its current broker epoch (KIP-903).
   */
  readonly admitToIsr?: Decision<AdmissionInput, boolean>;
  /**
   * Returns true if a restarted broker may be an eligible leader replica (ELR). This applies to KRaft with
   * ELR enabled. Kafka requires a clean shutdown (KIP-966).
   */
  readonly stayEligible?: Decision<RestartInput, boolean>;
  /**
   * Returns a partition's next leader among `candidates`, or null to elect none for now. A leader from
   * outside the ISR becomes its only member. Kafka takes the first candidate in the ISR, or in the ELR if
   * the ISR is empty. It then falls back to the last known leader (KIP-966), and to any candidate if unclean
   * elections are allowed. The first leader of a new partition is not elected in this way.
   */
  readonly electLeader?: Decision<ElectionInput, number | null>;
  /**
   * Returns the offset to which a replica truncates by itself when it restarts, starts to follow or starts
   * to lead. Kafka returns the log end offset, and so keeps everything (KIP-101).
   */
  readonly truncate?: Decision<RoleInput, number>;
  /**
   * Returns true if a leader tells a fetcher that their logs diverge. It does not decide for a fetch within
   * its latest epoch. Kafka does so if it lacks `lastFetchedEpoch` (KIP-279), or if that epoch ends before
   * `fetchOffset`.
   */
  readonly detectDivergence?: Decision<FetchPositionInput, boolean>;
  /**
   * Returns the offset to which a follower truncates when its leader reports a divergence. Kafka takes the
   * end of the reported epoch in the leader's log or in its own, whichever is lower (KIP-279).
   */
  readonly truncateDiverged?: Decision<DivergenceInput, number>;
  /**
   * Returns true if a replica rejects a fetch for its leader epoch. Kafka rejects every epoch but its own
   * (KIP-320).
   */
  readonly fenceFetch?: Decision<FetchEpochInput, boolean>;
  /**
   * Decides on an idempotent producer's batch outside a transaction. `"duplicate"` acknowledges it without
   * an append, at the offsets of the recent batch with that sequence, or else of the latest one. It is not
   * a valid result if `recent` is empty. Kafka recognizes the recent batches, appends the next sequence or any
   * from an unknown producer, and rejects gaps and old epochs.
   */
  readonly checkSequence?: Decision<SequenceInput, "append" | "duplicate" | "reject">;
  /**
   * Returns true if a KRaft voter grants a vote or a pre-vote. A leader, follower or candidate of the same
   * epoch always rejects a vote. Kafka requires a log that is as recent as the voter's, by epoch and then by
   * offset. It also requires that the voter has no leader, and, for a vote, has not voted for another.
   */
  readonly kraftVote?: Decision<KRaftVoteInput, boolean>;
  /**
   * Returns the high watermark of the metadata log, up to its log end offset. A lower value than the current
   * one leaves it in place. Kafka takes the offset that a majority has reached, if that is above
   * `epochStartOffset`.
   */
  readonly kraftCommit?: Decision<KRaftCommitInput, number>;
  /**
   * Returns true if a ZooKeeper server prefers the offered vote to its current one. ZooKeeper prefers the
   * higher epoch, then the higher zxid, and then the higher server ID.
   */
  readonly zabVote?: Decision<ZabVoteInput, boolean>;
  /** Returns true if a ZooKeeper leader commits its oldest open proposal. ZooKeeper needs a majority. */
  readonly zabCommit?: Decision<ZabCommitInput, boolean>;
}

/** A replica's own log. Decisions also apply to internal topics, such as `__consumer_offsets`. */
export interface LogInput {
  readonly topic: string;
  readonly partition: number;
  /** The offset that the next record will get. */
  readonly logEndOffset: number;
  /** The replica knows that the records below this offset are committed. */
  readonly highWatermark: number;
}

/** What a leader knows about one replica. */
export interface ReplicaState {
  readonly broker: number;
  /** Its `broker.rack`, or null. */
  readonly rack: string | null;
  /** The offset of its last fetch, or -1 if it has not fetched from this leader. */
  readonly logEndOffset: number;
  /** The time since it last had the leader's whole log: 0 if it has it now, and infinite if it never had. */
  readonly lagMs: number;
}

/** What a partition's leader knows. */
export interface LeaderInput extends LogInput {
  /** The leader's own broker ID. */
  readonly leader: number;
  readonly leaderEpoch: number;
  /** Its log end offset when this epoch began. */
  readonly leaderEpochStartOffset: number;
  /** All assigned replicas, starting with the leader itself. */
  readonly replicas: readonly ReplicaState[];
  /** The broker IDs in the ISR that the controller has confirmed, including the leader. */
  readonly isr: readonly number[];
  /** The ISR that awaits the controller's confirmation, or null. */
  readonly proposedIsr: readonly number[] | null;
  /** The effective `min.insync.replicas`. */
  readonly minIsr: number;
  /** `replica.lag.time.max.ms`. */
  readonly maxLagMs: number;
}

/** A follower that has appended what it fetched. */
export interface FetchedInput extends LogInput {
  readonly leaderHighWatermark: number;
}

/** A replica that serves a consumer. */
export interface ReadInput extends LogInput {
  readonly lastStableOffset: number;
  readonly isReadCommitted: boolean;
}

/** A leader that receives a write. */
export interface WriteInput extends LeaderInput {
  readonly acks: 0 | 1 | "all";
}

/** A leader with a write that waits for its response. */
export interface PendingWriteInput extends LeaderInput {
  /** The offset after the write's last record. A replica has the write if its log reaches this offset. */
  readonly requiredOffset: number;
}

/** A replica that has appended a batch. */
export interface AppendInput extends LogInput {
  readonly isLeader: boolean;
  /** The number of records that are not known to be on disk. */
  readonly unflushed: number;
}

/** A leader that considers one follower. */
export interface MembershipInput extends LeaderInput {
  readonly follower: ReplicaState;
}

/** What the controller knows about a member of a proposed ISR. */
export interface AdmissionInput {
  /** True if its broker is registered, and neither fenced nor shutting down. */
  readonly isActive: boolean;
  /** False if the leader saw an earlier incarnation of that broker. With ZooKeeper, it is always true. */
  readonly hasCurrentBrokerEpoch: boolean;
}

/** What the controller knows about a broker that registers again. */
export interface RestartInput {
  readonly wasCleanShutdown: boolean;
}

/** A leader epoch, and the offset after its last record in some log. */
export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** What the controller knows when a partition needs a leader. */
export interface ElectionInput {
  readonly topic: string;
  readonly partition: number;
  /** The assigned broker IDs, in order of preference. */
  readonly replicas: readonly number[];
  /** The `broker.rack` of each of `replicas`, or null. */
  readonly racks: readonly (string | null)[];
  /** The replicas that the controller considers alive and able to lead, in the same order. */
  readonly candidates: readonly number[];
  /** The ISR, which may include brokers that are not candidates. */
  readonly isr: readonly number[];
  /** The eligible leader replicas. It is empty unless ELR is enabled. */
  readonly elr: readonly number[];
  /** True if leadership is only moving back to the preferred replica. Null then keeps the current leader. */
  readonly isPreferred: boolean;
  /**
   * Returns the end of a candidate's log, with the epoch -1 if it is empty. Kafka's controller does not know
   * this, so the result of a trial that calls it states that assumption.
   */
  readonly logEndOf: (candidate: number) => EpochEnd;
}

/** A replica that takes a role. */
export interface RoleInput extends LogInput {
  readonly event: "restart" | "follow" | "lead";
}

/** A leader that compares a fetcher's position with its own log. */
export interface FetchPositionInput extends DivergenceInput {
  readonly fetchOffset: number;
  /** The epoch of the fetcher's last record. */
  readonly lastFetchedEpoch: number;
}

/** A replica that compares two logs. */
export interface DivergenceInput extends LogInput {
  /** The end of the fetcher's last epoch in the leader's log, or else that of the closest earlier epoch. */
  readonly leaderEpochEnd: EpochEnd;
  /** The leader epochs in the deciding replica's own log, oldest first. */
  readonly epochs: readonly EpochEnd[];
}

/** A replica that receives a fetch with a leader epoch. */
export interface FetchEpochInput extends LogInput {
  /** The epoch that the replica knows. */
  readonly leaderEpoch: number;
  /** The epoch that the fetcher knows. */
  readonly requestEpoch: number;
}

/** A batch of an idempotent producer. */
export interface SequencedBatch {
  readonly producerEpoch: number;
  readonly firstSequence: number;
  readonly lastSequence: number;
}

/** A leader that receives a batch from an idempotent producer. */
export interface SequenceInput {
  readonly batch: SequencedBatch;
  /** Up to five of that producer's latest batches in this partition, oldest first. */
  readonly recent: readonly SequencedBatch[];
}

/** A KRaft voter that receives a Vote request. */
export interface KRaftVoteInput {
  readonly logEnd: EpochEnd;
  readonly candidateLogEnd: EpochEnd;
  /** True for a pre-vote (KIP-996), which binds no voter. */
  readonly isPreVote: boolean;
  /** True if it knows a leader of this epoch. For a pre-vote, it must lead or have fetched from it. */
  readonly hasLeader: boolean;
  /** True if it has voted for another candidate in this epoch. It is false for a pre-vote. */
  readonly hasVotedForOther: boolean;
}

/** What the leader of the KRaft quorum knows. */
export interface KRaftCommitInput {
  readonly logEndOffset: number;
  /** It is -1 if the leader does not know it yet. */
  readonly highWatermark: number;
  /** The offset of the first record of this leader's epoch. */
  readonly epochStartOffset: number;
  /** The log end offset of each voter including the leader, highest first, or -1 if it has not fetched. */
  readonly voterEndOffsets: readonly number[];
}

/** A vote in ZooKeeper's leader election. */
export interface ZabVote {
  /** The ID of the proposed leader. */
  readonly server: number;
  /** Its current epoch. */
  readonly epoch: number;
  /** The last transaction in its log. A later one has a higher number. */
  readonly zxid: number;
}

/** A ZooKeeper server that compares two votes. */
export interface ZabVoteInput {
  readonly offered: ZabVote;
  readonly current: ZabVote;
}

/** What a ZooKeeper leader knows about a proposal. */
export interface ZabCommitInput {
  /** The number of servers that have it on disk, which may include the leader. */
  readonly acks: number;
  readonly hasLeaderAck: boolean;
  readonly ensembleSize: number;
}
