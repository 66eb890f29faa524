/** One-decision changes to the classes of Kafka 4.4.0. Mutate.java applies them. */

export const RELEASE = "4.4.0";

export interface Mutation {
  readonly name: string;
  /** The class and the method, as in `kafka.cluster.Partition.makeLeader`. */
  readonly method: string;
  /** The method whose calls `code` replaces, or a field as in `.name`. Without one, `code` runs before the body. */
  readonly call?: string;
  /** Javassist's Java: `$_` is the call's result, `$0` its receiver, and `$1` the first argument. */
  readonly code: string;
}

const PARTITION = "kafka.cluster.Partition";
const LOG = "org.apache.kafka.storage.internals.log";
const RAFT = "org.apache.kafka.raft";
const CONTROLLER = "org.apache.kafka.controller";
const GROUP = "org.apache.kafka.coordinator.group";
const NO_ERROR = "org.apache.kafka.common.protocol.Errors.NONE";

const skip = (call: string) => ({ call, code: "{}" });
const result = (call: string, value: string) => ({ call, code: `$_ = ${value};` });
const returns = (value: string) => ({ code: `if (true) return ${value};` });

export const MUTATIONS: { readonly [area: string]: readonly Mutation[] } = {
  replication: [
    {
      name: "high-watermark-below-min-isr",
      method: `${PARTITION}.maybeIncrementLeaderHW`,
      ...result("isUnderMinIsr", "false"),
    },
    {
      name: "acknowledges-before-replication",
      method: `${PARTITION}.checkEnoughReplicasReachOffset`,
      ...result("highWatermark", "$0.logEndOffset()"),
    },
    {
      name: "lagging-follower-joins-isr",
      method: `${PARTITION}.isFollowerInSync`,
      ...returns("true"),
    },
    {
      name: "follower-does-not-truncate",
      method: "kafka.server.ReplicaFetcherThread.truncate",
      ...skip("truncateTo"),
    },
    {
      name: "reads-above-high-watermark",
      method: `${LOG}.UnifiedLog.read`,
      ...result("fetchHighWatermarkMetadata", "$0.logEndOffsetMetadata()"),
    },
    {
      name: "isr-never-shrinks",
      method: `${PARTITION}.isFollowerOutOfSync`,
      ...returns("false"),
    },
    {
      name: "appends-below-min-isr",
      method: `${PARTITION}.appendRecordsToLeader`,
      ...result("effectiveMinIsr", "1"),
    },
    {
      name: "serves-any-leader-epoch",
      method: `${PARTITION}.checkCurrentLeaderEpoch`,
      ...returns(NO_ERROR),
    },
    {
      name: "follower-commits-its-whole-log",
      method: "kafka.server.ReplicaFetcherThread.processPartitionData",
      ...result("highWatermark", "Long.MAX_VALUE"),
    },
    {
      name: "joining-follower-is-not-awaited",
      method: `${PARTITION}.maybeIncrementLeaderHW`,
      ...result("maximalIsr", "$0.isr()"),
    },
    {
      name: "leader-misses-divergence",
      method: `${PARTITION}.readRecords`,
      ...skip("ifPresent"),
    },
    {
      name: "truncation-keeps-epochs",
      method: `${LOG}.UnifiedLog.truncateTo`,
      ...skip("truncateFromEndAsyncFlush"),
    },
  ],
  recovery: [
    {
      name: "recovery-keeps-torn-batch",
      method: `${LOG}.LogSegment.recover`,
      ...result("truncateTo", "0"),
    },
    {
      name: "recovery-forgets-producers",
      method: `${LOG}.LogSegment.recover`,
      ...skip("updateProducerState"),
    },
    {
      name: "truncation-keeps-producer-state",
      method: `${LOG}.UnifiedLog.truncateTo`,
      ...skip("rebuildProducerState"),
    },
    {
      name: "crash-counts-as-clean",
      method: `${LOG}.LogLoader.recoverLog`,
      ...result(".hadCleanShutdown", "true"),
    },
    {
      name: "rolled-segment-is-not-flushed",
      method: `${LOG}.UnifiedLog.roll`,
      call: "flushUptoOffsetExclusive",
      code: "$0.localLog.updateRecoveryPoint($1);",
    },
    {
      name: "retention-deletes-new-segments",
      method: `${LOG}.UnifiedLog.deleteRetentionMsBreachedSegments`,
      ...result("largestTimestamp", "0L"),
    },
  ],
  raft: [
    {
      name: "votes-for-shorter-log",
      method: `${RAFT}.KafkaRaftClient.handleVoteRequest`,
      ...result("compareTo", "0"),
    },
    {
      name: "vote-is-not-recorded",
      method: `${RAFT}.KafkaRaftClient.handleVoteRequest`,
      ...skip("unattachedAddVotedState"),
    },
    {
      name: "voter-does-not-flush",
      method: `${RAFT}.KafkaRaftClient.appendAsFollower`,
      ...skip("flush"),
    },
    {
      name: "commits-without-majority",
      method: `${RAFT}.LeaderState.maybeUpdateHighWatermark`,
      ...result("size", "0"),
    },
    {
      name: "commits-earlier-epoch",
      method: `${RAFT}.LeaderState.maybeUpdateHighWatermark`,
      ...result(".epochStartOffset", "-1L"),
    },
    {
      name: "isolated-leader-stays",
      method: `${RAFT}.LeaderState.timeUntilCheckQuorumExpires`,
      ...returns("Long.MAX_VALUE"),
    },
    {
      name: "voter-does-not-truncate",
      method: `${RAFT}.KafkaRaftClient.handleFetchResponse`,
      ...result("truncateToEndOffset", "$0.endOffset().offset()"),
    },
    {
      name: "election-state-is-not-written",
      method: `${RAFT}.QuorumState.durableTransitionTo`,
      ...skip("writeElectionState"),
    },
  ],
  controller: [
    {
      name: "elects-outside-isr",
      method: `${CONTROLLER}.PartitionChangeBuilder.isValidNewLeader`,
      ...result("contains", "true"),
    },
    {
      name: "crashed-replica-stays-eligible",
      method: `${CONTROLLER}.ReplicationControlManager.handleBrokerShutdown`,
      code: "$2 = true;",
    },
    {
      name: "ineligible-replica-joins-isr",
      method: `${CONTROLLER}.ReplicationControlManager.validateAlterPartitionData`,
      ...result("ineligibleReplicasForIsr", "new java.util.ArrayList()"),
    },
    {
      name: "reassignment-completes-early",
      method: `${CONTROLLER}.PartitionReassignmentReplicas.maybeCompleteReassignment`,
      ...result("containsAll", "true"),
    },
    {
      name: "silent-broker-is-not-fenced",
      method: `${CONTROLLER}.BrokerHeartbeatTracker.maybeRemoveExpired`,
      ...returns("java.util.Optional.empty()"),
    },
    {
      name: "voter-keeps-silent-leader",
      method: `${RAFT}.FollowerState.hasFetchTimeoutExpired`,
      code: "fetchTimer.update($1); fetchTimer.reset((long) fetchTimeoutMs);",
    },
    {
      name: "fenced-broker-keeps-leading",
      method: `${CONTROLLER}.ReplicationControlManager.handleBrokerFenced`,
      ...skip("generateLeaderAndIsrUpdates"),
    },
    {
      name: "stale-isr-is-accepted",
      method: `${CONTROLLER}.ReplicationControlManager.validateAlterPartitionData`,
      code: "if ($4 != null && $5.partitionEpoch() < $4.partitionEpoch) $5.setPartitionEpoch($4.partitionEpoch);",
    },
    {
      name: "removed-replica-keeps-epoch",
      method: `${CONTROLLER}.PartitionChangeBuilder.triggerLeaderEpochBumpForReplicaReassignmentIfNeeded`,
      ...returns(""),
    },
    {
      name: "eligible-replicas-are-forgotten",
      method: `${CONTROLLER}.PartitionChangeBuilder.maybePopulateTargetElr`,
      ...returns(""),
    },
  ],
  groups: [
    {
      name: "commit-acknowledged-before-replication",
      method:
        "org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime$CoordinatorContext.flushCurrentBatch",
      call: "add",
      code: "$2.complete(null);",
    },
    {
      name: "former-member-commits",
      method: `${GROUP}.OffsetMetadataManager.validateOffsetCommit`,
      ...result("validateOffsetCommit", `${GROUP}.CommitPartitionValidator.NO_OP`),
    },
    {
      name: "partition-assigned-before-revoked",
      method: `${GROUP}.modern.consumer.CurrentAssignmentBuilder.ownsRevokedPartitions`,
      ...returns("false"),
    },
    {
      name: "aborted-offsets-are-committed",
      method: `${GROUP}.OffsetMetadataManager.replayEndTransactionMarker`,
      code: "$2 = org.apache.kafka.common.requests.TransactionResult.COMMIT;",
    },
    {
      name: "pending-offsets-count-as-stable",
      method: `${GROUP}.OffsetMetadataManager.fetchOffsets`,
      ...result("containsKey", "false"),
    },
    {
      name: "session-never-expires",
      method: `${GROUP}.GroupMetadataManager.scheduleConsumerGroupSessionTimeout`,
      ...returns(""),
    },
    {
      name: "old-generation-heartbeats",
      method: `${GROUP}.GroupMetadataManager.validateClassicGroupHeartbeat`,
      ...returns(""),
    },
  ],
  transactions: [
    {
      name: "retry-is-not-recognized",
      method: `${LOG}.UnifiedLog.analyzeAndValidateProducerState`,
      ...result("findDuplicateBatch", "java.util.Optional.empty()"),
    },
    {
      name: "open-transactions-are-read",
      method: `${LOG}.UnifiedLog.read`,
      ...result("fetchLastStableOffsetMetadata", "$0.fetchHighWatermarkMetadata()"),
    },
    {
      name: "new-coordinator-sends-no-markers",
      method:
        "kafka.coordinator.transaction.TransactionStateManager.loadTransactionsForTxnTopicPartition",
      ...skip("foreach"),
    },
    {
      name: "abort-is-not-indexed",
      method: `${LOG}.LogSegment.updateTxnIndex`,
      ...returns(""),
    },
    {
      name: "sequence-gap-is-accepted",
      method: `${LOG}.ProducerAppendInfo.checkSequence`,
      ...returns(""),
    },
    {
      name: "old-producer-epoch-is-accepted",
      method: `${LOG}.ProducerAppendInfo.checkProducerEpoch`,
      ...returns(""),
    },
    {
      name: "transaction-never-times-out",
      method: "kafka.coordinator.transaction.TransactionCoordinator.abortTimedOutTransactions",
      ...returns(""),
    },
  ],
  cleaner: [
    {
      name: "cleaner-removes-latest-record",
      method: `${LOG}.Cleaner.shouldRetainRecord`,
      ...result("get", "$proceed($$) + 1L"),
    },
    {
      name: "aborted-record-replaces-committed",
      method: `${LOG}.Cleaner.buildOffsetMapForSegment`,
      ...result("onBatchRead", "$proceed($$) && false"),
    },
    {
      name: "cleaner-passes-open-transaction",
      method: `${LOG}.LogCleanerManager.cleanableOffsets`,
      ...result("lastStableOffset", "$0.logEndOffset()"),
    },
    {
      name: "cleaner-forgets-producers",
      method: `${LOG}.Cleaner$1.checkBatchRetention`,
      ...result("ofNullable", "java.util.Optional.empty()"),
    },
  ],
};
