/**
 * The public interfaces of the producer, consumer and admin client. Workloads and tests depend only
 * on this file.
 */

import type { Bytes } from "../../protocol/records.ts";
import type { Completion, Flow } from "../../sim/index.ts";

/** Maps broker ids to network nodes and lists the bootstrap servers. */
export interface ClusterAddresses {
  nodeOf(brokerId: number): number | undefined;
  /** `bootstrap.servers` as node ids. */
  readonly bootstrap: readonly number[];
}

/** Converts a key or a value to bytes. */
export type Serializer<T> = (value: T, topic: string) => Bytes | null;
/** Converts bytes to a key or a value. */
export type Deserializer<T> = (bytes: Bytes | null, topic: string) => T;

/** A record to send. */
export interface ProducerRecord<K, V> {
  readonly topic: string;
  /** If absent, the partitioner chooses [PRD-20]. */
  readonly partition?: number;
  readonly key: K | null;
  readonly value: V | null;
  /** In milliseconds. Defaults to the client's wall clock. */
  readonly timestamp?: number;
  readonly headers?: readonly (readonly [name: string, value: Bytes])[];
}

/** Where an acknowledged record was written. */
export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  /** -1 with acks=0, or if the broker acknowledged a duplicate without an offset. */
  readonly offset: number;
  readonly timestamp: number;
}

/**
 * A failed send, poll or admin call. `definite` means that it certainly had no effect. A produce
 * error is definite only if the batch was never sent, or its only attempt was rejected before the
 * append [C-14]. Otherwise the outcome is unknown (`info` in a history).
 */
export class KafkaClientError extends Error {
  readonly code: string;
  readonly definite: boolean;
  /** The partition on which a poll failed, or null. */
  readonly partition: TopicPartition | null;
  constructor(
    code: string,
    message: string,
    definite: boolean,
    partition: TopicPartition | null = null,
  ) {
    super(message);
    this.partition = partition === null ? null : placeOf(partition);
    this.name = "KafkaClientError";
    this.code = code;
    this.definite = definite;
  }
}

function placeOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}

/** A simulated producer, modeled on Java's `KafkaProducer`. */
export interface Producer<K, V> {
  /** Sends a record, and passes its partition to `onBuffered` when it enters the buffer. */
  send(
    record: ProducerRecord<K, V>,
    onBuffered: (partition: number) => void,
  ): Completion<RecordMetadata>;
  /** Settles when the record is acknowledged (acks=0: written to the socket) or has failed. */
  send(record: ProducerRecord<K, V>): Completion<RecordMetadata>;
  /** Waits until everything sent so far has settled. */
  flush(): Flow<void>;
  /**
   * Initializes the `transactional.id`, which fences earlier producers and ends their open
   * transaction. This and the blocking calls below throw `TIMEOUT` after `max.block.ms`, and then
   * only the same call may be retried [TXN-65].
   */
  initTransactions(): Flow<void>;
  beginTransaction(): void;
  /** The offsets are committed with the transaction, or not at all. */
  sendOffsetsToTransaction(offsets: readonly OffsetAndMetadata[], group: GroupMetadata): Flow<void>;
  /** Throws if a record of the transaction has failed, in which case it must be aborted. */
  commitTransaction(): Flow<void>;
  abortTransaction(): Flow<void>;
  /** The broker ids in the latest metadata, including dead brokers. Empty until metadata arrives. */
  readonly knownBrokers: readonly number[];
  /**
   * Closes gracefully, like Java's `close()`: sends buffered records and aborts any open
   * transaction.
   */
  leave(): Flow<void>;
  /** Closes immediately, like Java's `close(Duration.ZERO)`. Pending sends fail with `CLOSED`. */
  close(): void;
}

/** Identifies one partition of a topic. */
export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}
/** A record that a consumer has polled. */
export interface ConsumerRecord<K, V> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly timestamp: number;
  readonly key: K;
  readonly value: V;
}
/** The next offset to read, as it is committed [CON-6]. */
export interface OffsetAndMetadata extends TopicPartition {
  readonly offset: number;
  /** The leader epoch of the last consumed record, or -1 if unknown. */
  readonly leaderEpoch: number;
  readonly metadata: string;
}
/** Identifies a group member, so that the coordinator can fence a stale one [TXN-62]. */
export interface GroupMetadata {
  readonly groupId: string;
  /** -1 with an empty member id disables fencing. */
  readonly generation: number;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}
/** Callbacks for assignment changes. They run inside poll. */
export interface RebalanceListener {
  /** The member still owns the partitions, so it can commit. */
  readonly onPartitionsRevoked?: (partitions: readonly TopicPartition[]) => Flow<void>;
  /** Receives only the newly added partitions. */
  readonly onPartitionsAssigned?: (partitions: readonly TopicPartition[]) => Flow<void>;
  /** Another member may already own the partitions. Defaults to `onPartitionsRevoked`. */
  readonly onPartitionsLost?: (partitions: readonly TopicPartition[]) => Flow<void>;
}
/** A simulated consumer, modeled on Java's `KafkaConsumer`. */
export interface Consumer<K, V> {
  /** Replaces the assignment; positions of kept partitions are kept. */
  assign(partitions: readonly TopicPartition[]): void;
  /**
   * Subscribes by topic names or pattern. The next poll joins the group. The client matches a `RegExp`.
   * The coordinator matches a `regex`, like Java's `SubscriptionPattern`, which needs `group.protocol=consumer`.
   */
  subscribe(
    topics: readonly string[] | RegExp | { readonly regex: string },
    listener?: RebalanceListener,
  ): void;
  /** The current assignment, whether manual or from the group. */
  assignment(): readonly TopicPartition[];
  /** Defaults to all current positions. Retries until `default.api.timeout.ms`, then throws. */
  commitSync(offsets?: readonly OffsetAndMetadata[]): Flow<void>;
  /** Makes one attempt. `done` receives null on success. */
  commitAsync(
    offsets?: readonly OffsetAndMetadata[],
    done?: (error: KafkaClientError | null) => void,
  ): void;
  /** The group's committed offsets, with null for partitions that have none. */
  committed(partitions: readonly TopicPartition[]): Flow<readonly (OffsetAndMetadata | null)[]>;
  /** The member's generation or member epoch, or -1. */
  readonly generation: number;
  /**
   * True after a fatal error of the consumer protocol, such as UNRELEASED_INSTANCE_ID. The
   * application then needs a new consumer [CGP-42].
   */
  readonly hasFailed: boolean;
  /** For `sendOffsetsToTransaction`. */
  readonly groupMetadata: GroupMetadata;
  seek(partition: TopicPartition, offset: number): void;
  seekToBeginning(partitions: readonly TopicPartition[]): void;
  seekToEnd(partitions: readonly TopicPartition[]): void;
  /** Next offset to be returned; null while unknown. */
  position(partition: TopicPartition): number | null;
  /**
   * Records in order per partition; empty after `timeoutMs` without any. Throws KafkaClientError
   * (`LOG_TRUNCATION` and `OFFSET_OUT_OF_RANGE` without a reset policy among the codes).
   */
  poll(timeoutMs: number): Flow<readonly ConsumerRecord<K, V>[]>;
  /** The broker ids in the latest metadata, including dead brokers. Empty until metadata arrives. */
  readonly knownBrokers: readonly number[];
  /** Closes gracefully: auto-commits if enabled, revokes its partitions and leaves the group. */
  leave(): Flow<void>;
  /** Closes immediately, without leaving the group. */
  close(): void;
}

/** A topic to create. */
export interface NewTopic {
  readonly name: string;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  /** The replicas of each partition. If absent, the controller assigns them [CTL-73]. */
  readonly assignments?: readonly (readonly number[])[];
  readonly configs?: { readonly [key: string]: string };
}
/** A topic and the state of its partitions. */
export interface TopicDescription {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly {
    readonly partition: number;
    readonly leader: number;
    readonly leaderEpoch: number;
    readonly replicas: readonly number[];
    readonly isr: readonly number[];
  }[];
}
/** A running reassignment [CTL-80]. */
export interface PartitionReassignment extends TopicPartition {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}
/** The result of a requested leader election for one partition. */
export interface ElectionResult extends TopicPartition {
  /** The error name, or null on success. */
  readonly error: string | null;
}
/** The cluster according to one broker's metadata cache [CTL-99]. */
export interface ClusterDescription {
  readonly clusterId: string;
  /** -1 if unknown. */
  readonly controller: number;
  readonly brokers: readonly { readonly id: number; readonly rack: string | null }[];
}
/** An offset that was looked up by its timestamp, or as the earliest or latest one. */
export interface ListedOffset {
  readonly offset: number;
  /** In milliseconds. -1 for the earliest and latest offsets. */
  readonly timestamp: number;
  readonly leaderEpoch: number;
}
/** One line of `kafka-consumer-groups --list --state`. */
export interface GroupListing {
  readonly group: string;
  readonly protocolType: string;
  readonly state: string;
}
/** A consumer group and its members. */
export interface GroupDescription {
  readonly group: string;
  /** `Dead` if the group does not exist. */
  readonly state: string;
  /** The assignor; empty unless the group is stable. */
  readonly assignor: string;
  readonly coordinator: number;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly clientId: string;
    readonly partitions: readonly TopicPartition[];
  }[];
}

/** The admin client's operations on consumer groups. */
export interface GroupAdmin {
  /** Queries all live brokers. */
  list(): Flow<readonly GroupListing[]>;
  describe(group: string): Flow<GroupDescription>;
  /** Fails with NON_EMPTY_GROUP if the group has members, or GROUP_ID_NOT_FOUND. */
  delete(group: string): Flow<void>;
  /** All of the group's committed offsets. */
  committed(group: string): Flow<readonly OffsetAndMetadata[]>;
  /** GROUP_SUBSCRIBED_TO_TOPIC while a member reads the topic. */
  deleteOffsets(group: string, partitions: readonly TopicPartition[]): Flow<void>;
  /** Fails with UNKNOWN_MEMBER_ID if the group has members. */
  commit(group: string, offsets: readonly OffsetAndMetadata[]): Flow<void>;
}
/** One entry in the list of transactions. */
export interface TransactionListing {
  readonly transactionalId: string;
  readonly producerId: number;
  /** `Ongoing`, `CompleteCommit` and so on. */
  readonly state: string;
}
/** The state of one transactional ID, as its coordinator reports it. */
export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number;
  readonly coordinator: number;
  readonly timeoutMs: number;
  /** Milliseconds on the coordinator's clock, or -1 if no transaction is open. */
  readonly startedAt: number;
  readonly partitions: readonly TopicPartition[];
}
/** A producer's state on a partition leader. */
export interface ActiveProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestamp: number;
  readonly coordinatorEpoch: number;
  /** The first offset of the producer's open transaction, or -1. */
  readonly currentTxnStartOffset: number;
}
/** The admin client's operations on transactions. */
export interface TransactionAdmin {
  /** Queries all live brokers. */
  list(): Flow<readonly TransactionListing[]>;
  /** Fails with TRANSACTIONAL_ID_NOT_FOUND for an unknown id. */
  describe(transactionalId: string): Flow<TransactionDescription>;
  producers(partition: TopicPartition): Flow<readonly ActiveProducer[]>;
  /** Aborts the producer's hanging transaction on this partition only. */
  abort(partition: TopicPartition, producer: ActiveProducer): Flow<void>;
}
/**
 * Each call retries lost requests until `default.api.timeout.ms`, and throws KafkaClientError with
 * the name of the Kafka error.
 */
/** A controller and its current directory. With a new disk it is a different voter. */
export interface QuorumVoter {
  readonly id: number;
  readonly directoryId: string;
}

/** The state of the KRaft quorum. */
export interface QuorumDescription {
  readonly leader: number;
  readonly epoch: number;
  readonly voters: readonly QuorumVoter[];
  /** The replicas that follow the log without voting. */
  readonly observers: readonly QuorumVoter[];
}

/** A simulated admin client, modeled on Java's `Admin`. */
export interface Admin {
  /** Consumer groups and their committed offsets. */
  readonly groups: GroupAdmin;
  readonly transactions: TransactionAdmin;
  /** Retries what is retriable until `default.api.timeout.ms`. Throws KafkaClientError. */
  createTopics(topics: readonly NewTopic[]): Flow<void>;
  describeTopics(names: readonly string[]): Flow<readonly TopicDescription[]>;
  /** Returns once the controller has deleted the topic [CTL-75]. */
  deleteTopic(name: string): Flow<void>;
  /** `count` is the new total. `assignments` covers only the added partitions. */
  createPartitions(
    topic: string,
    count: number,
    assignments?: readonly (readonly number[])[],
  ): Flow<void>;
  /**
   * Null means all partitions that need an election. Per-partition errors are returned, not thrown
   * [CTL-90].
   */
  electLeaders(
    type: "preferred" | "unclean",
    partitions: readonly TopicPartition[] | null,
  ): Flow<readonly ElectionResult[]>;
  /** Returns once the reassignment has started. Null cancels it [CTL-80]. */
  alterPartitionReassignment(
    partition: TopicPartition,
    replicas: readonly number[] | null,
  ): Flow<void>;
  /** Starts several in one request. Returns the name of the error for each one that was rejected. */
  alterPartitionReassignments<
    Move extends { readonly of: TopicPartition; readonly to: readonly number[] },
  >(moves: readonly Move[]): Flow<ReadonlyMap<Move, string>>;
  listPartitionReassignments(): Flow<readonly PartitionReassignment[]>;
  /** A null value removes the topic's override. */
  alterTopicConfig(topic: string, settings: { readonly [key: string]: string | null }): Flow<void>;
  /** Changes several topics in one request. Returns the name of the error for each one that was rejected. */
  alterTopicConfigs(
    topics: ReadonlyMap<string, { readonly [key: string]: string | null }>,
  ): Flow<ReadonlyMap<string, string>>;
  /** Changes the dynamic settings of a broker, which must be running. A null value removes one. */
  alterBrokerConfig(
    broker: number,
    settings: { readonly [key: string]: string | null },
  ): Flow<void>;
  describeTopicConfig(topic: string): Flow<ReadonlyMap<string, string>>;
  describeCluster(): Flow<ClusterDescription>;
  /** KRaft only: the quorum according to its leader. */
  describeQuorum(): Flow<QuorumDescription>;
  /** Adds or removes a voter (KIP-853) [KRA-28]. */
  addVoter(voter: QuorumVoter): Flow<void>;
  removeVoter(voter: QuorumVoter): Flow<void>;
  /** Unregisters a permanently removed broker [BRK-15]. */
  unregisterBroker(id: number): Flow<void>;
  /** The new low watermark; -1 deletes up to the high watermark [REP-111]. */
  deleteRecords(partition: TopicPartition, beforeOffset: number): Flow<number>;
  /**
   * Returns the log start offset, the high watermark, the record with the largest timestamp, or the
   * first record at or after a timestamp in milliseconds. Null if there is none [REP-70].
   */
  listOffset(
    partition: TopicPartition,
    at: "earliest" | "latest" | "max-timestamp" | number,
  ): Flow<ListedOffset | null>;
  close(): void;
}
