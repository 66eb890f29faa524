/**
 * Behavior that differs between Kafka releases.
 *
 * `decisions.ts` and the defaults in `config.ts` describe one release. Each `feature.*` setting
 * stands for one difference, and its row here lists the decisions to override when it is not at its
 * default. A release is a set of these settings. To model a new difference, add a setting to
 * `config.ts` and a row to `DIFFERENCES` instead of a condition in the model. A variant's overrides
 * are applied last.
 */

import { ErrorCode } from "../../protocol/errors.ts";
import { type Replaced, withReplaced } from "../decisions.ts";
import { BROKER_DEFAULTS, type BrokerConfig } from "./config.ts";
import { acceptsCommitByPartition } from "./coordinator/consumer/fencing.ts";
import { runtimeError } from "./coordinator/log-errors.ts";
import { KAFKA, type KafkaDecisions } from "./decisions.ts";

type Feature = Extract<keyof BrokerConfig, `feature.${string}`>;

/** Later rows override earlier ones. */
const DIFFERENCES: { readonly [K in Feature]: Replaced<KafkaDecisions> } = {
  /** Before 2.7 a follower asked for the end of its epoch before it fetched. */
  "feature.truncationOnFetch": { replica: { truncation: () => "beforeFetch" } },

  /** Before 0.11 there were no epochs, and a follower truncated to its own high watermark (KIP-101). */
  "feature.truncation": {
    replica: { truncation: () => "highWatermark", sendsLeaderEpoch: () => false },
  },

  /** Before 3.7 the high watermark advanced even below min ISR (KAFKA-15583). */
  "feature.hwGatedByMinIsr": { replica: { mayAdvance: () => true } },

  /** Before 3.7 a partition with fewer replicas than `min.insync.replicas` took no writes with acks=all. */
  "feature.effectiveMinIsrCapped": { replica: { minIsr: (configured) => configured } },

  /** Before 3.7 a client learned of a new leader only from a Metadata response (KIP-951). */
  "feature.leaderHints": { replica: { namesLeader: () => false } },

  /** Before 2.7 leaders wrote their ISR to ZooKeeper themselves (KIP-497). */
  "feature.alterPartition": { controller: { asksControllerForIsr: () => false } },

  /** Before 3.3 a replica could join the ISR even if its broker was down (KIP-841). */
  "feature.isrEligibilityByLiveness": {
    replica: { isEligible: () => true },
    controller: { isEligible: () => true },
  },

  /** Before 3.3 a fetch from a broker without a replica got an empty response instead of an error. */
  "feature.nonAssignedFetchRejected": { replica: { refuseUnassigned: () => ErrorCode.NONE } },

  /** Before 3.8 a fetch beyond the high watermark waited, unless it was in a later segment (KAFKA-16452). */
  "feature.fetchBeyondEndReturns": {
    replica: { endsWaitBeyondEnd: (isInLaterSegment) => isInLaterSegment },
  },

  /** Before 3.8 a quota dropped a sample as soon as its start was too old. */
  "feature.quotaKeepsOverlap": {
    replica: { quotaSamples: (windows) => windows, quotaSampleTime: (startedAt) => startedAt },
  },

  /** Before 3.7 a roll synced the producer snapshot while it held the log's lock (KAFKA-15046). */
  "feature.snapshotSyncsLater": { log: { rollAwaitsSnapshot: () => true } },

  /** Before 3.8 every load of a log synced its leader epoch checkpoint (KAFKA-16541). */
  "feature.epochsSyncLater": { log: { loadAwaitsEpochs: () => true } },

  /** Before 3.2 a shutdown flushed only the logs with records above their recovery point (KAFKA-13603). */
  "feature.flushesIdleLogs": { log: { flushesIdleLog: () => false } },

  /** Since 4.4 a flush syncs the index files, and closing a segment syncs nothing. */
  "feature.syncsIndexFiles": { log: { indexSyncs: () => 2, syncsToCloseSegment: () => 0 } },

  /** Before 3.9.1 a fetch response from an older leader epoch was applied (KAFKA-18991). */
  "feature.fetchAnswersFenced": { replica: { isOfCurrentEpoch: () => true } },

  /** Before 3.6 a fetch waited for the partition's lock before its epoch was checked (KAFKA-9579). */
  "feature.rejectsFetchDuringSync": { replica: { rejectsFetchDuringSync: () => false } },

  /** Before 3.6 a leader appended a transactional record without asking the coordinator (KIP-890). */
  "feature.verifiesTransactions": { replica: { verifiesTransactions: () => false } },

  /** In 3.6 a producer that was fenced during verification got INVALID_TXN_STATE. */
  "feature.oldEpochsFirst": { log: { refusesOldEpochFirst: () => false } },

  /** Before 1.1 each fetch named all partitions (KIP-227). */
  "feature.fetchSessions": { replica: { usesFetchSessions: () => false } },

  /** Since 4.0 a voter that cannot win does not depose a healthy quorum leader (KIP-996). */
  "feature.preVote": {
    quorum: {
      usesPreVote: (voters) => voters > 1,
      followerKeepsVote: () => true,
      standsAfterResigning: () => false,
      pauseAfterLoss: () => null,
    },
  },

  /** Since 4.0 a new incarnation is removed from its ISRs when it registers (KAFKA-18106). */
  "feature.registrationLeavesIsr": {
    quorumController: { leavesIsrWhenRegistered: () => true },
  },

  /** Since 4.0 a session starts with a heartbeat and ends only by timeout, even for a fenced broker. */
  "feature.sessionsEndByTime": {
    quorumController: { keepsSession: () => true, beginsSessionWhenRegistered: () => false },
  },

  /** Since 4.0 sessions are checked eight times per timeout, and elections run on a fixed schedule. */
  "feature.periodicTasks": {
    quorumController: {
      sessionCheckPeriod: (timeout) => Math.floor(timeout / 8),
      electsPeriodically: () => true,
      isDeposedByOwnFaults: () => false,
    },
  },

  /** Since 4.0 the group coordinator applies records when it appends them (KIP-848) [CRT-1]. */
  "feature.coordinatorRuntime": {
    groups: {
      countsWhenWritten: () => true,
      reportsLoadingWhileQueued: () => true,
      respondsWhenReplicated: () => true,
      writesBelowMinIsr: () => true,
      completesAfterRefusal: () => false,
      describesPreviousAssignment: () => true,
      storesNewGroups: () => true,
      prolongsDelay: (_generation, isDelayed) => isDelayed,
      expiryEndsDelay: () => true,
      rebalancesOnPendingLeave: () => true,
      countsLateSyncAsHeartbeat: () => false,
      reusesReplacedMember: () => false,
      restoresProtocols: () => true,
      endsWithLastOffset: () => false,
      errorOfCommit: runtimeError,
      errorOfAssignment: runtimeError,
    },
  },

  /** Since 4.1 a leader checks the producer epoch before it verifies a transaction of any version. */
  "feature.verifiesByEpoch": { log: { verifiesByEpoch: () => true } },

  /** Since 4.1 metadata fetches complete when the high watermark advances (KAFKA-14145). */
  "feature.tellsCommitted": { quorum: { tellsCommitted: () => true } },

  /** In 4.0.0 a coordinator bumps the epoch to fence a producer, and again to abort (KAFKA-19367). */
  "feature.fenceBumpsOnce": { transactions: { bumpsBeforeAbort: () => true } },

  /** Since 4.2 a fenced member can rejoin before its session has expired (KAFKA-19233). */
  "feature.rejoinWithEpochZero": { groups: { rejoinsWithEpochZero: () => true } },

  /** In 4.0 and 4.1 a member that only drops its regular expression keeps its partitions (KAFKA-19899). */
  "feature.droppedPatternRebalances": { groups: { noticesDroppedPattern: () => false } },

  /** Since 4.3 a member can commit a partition that it keeps while its epoch changes (KIP-1251). */
  "feature.assignmentEpochs": {
    groups: {
      acceptsCommit: acceptsCommitByPartition,
      // In the same release, classic members began to wait for a new target.
      epochToRejoin: (group) => group.assignmentEpoch,
    },
  },

  /**
   * Since 4.3 a reassignment waits for the added replicas, and for the others only if it shrinks
   * the replica set (KAFKA-19975).
   */
  "feature.reassignmentAwaitsAdded": {
    quorumController: {
      awaitedByReassignment: (replicas, adding, removing) =>
        adding.length < removing.length ? [...adding, ...replicas] : adding,
    },
  },

  /** Since 4.3 the metadata cache reports a partition without a leader as it does a deleted one. */
  "feature.skipsLeaderlessMarkers": { transactions: { dropsLeaderless: () => true } },

  /** In 4.3 a quorum leader repeats BeginQuorumEpoch only to voters that do not fetch. */
  "feature.announcesToSilent": { quorum: { announcesTo: (isFetching) => !isFetching } },

  /** In 4.3 a broker keeps fetching metadata from its known leader as long as that leader responds. */
  "feature.observersKeepLeader": { quorum: { observerTriesOtherVoters: () => false } },

  /** Not in any release: a removed replica also leaves the ELR. */
  "feature.onlyReplicasAreEligible": {
    quorumController: {
      isEligible: (mayLackRecords, isReplica) => !mayLackRecords && isReplica,
    },
  },

  /**
   * Not in any release: a leader that missed an epoch resets its followers' log end offsets, like a
   * new leader.
   */
  "feature.missedElectionsCount": {
    replica: { missedElection: (leaderEpoch, current) => leaderEpoch > current + 1 },
  },

  /**
   * Not in any release: a leader ignores a partition state that it already has and keeps its ISR
   * proposal.
   */
  "feature.knownStateIsNoNews": { replica: { isNews: (isNewer) => isNewer } },

  /** Not in any release: a metadata fetch returns one batch, as if each batch filled the fetch size. */
  "feature.fetchesOneMetadataBatch": { quorum: { endOfFetch: (fetchOffset) => fetchOffset + 1 } },
};

/** The decisions for a process with this configuration and variant. */
export function kafkaDecisions(
  config: BrokerConfig,
  variant: Replaced<KafkaDecisions>,
): KafkaDecisions {
  const layers: Replaced<KafkaDecisions>[] = [];
  for (const [feature, replaced] of Object.entries(DIFFERENCES)) {
    const key = feature as Feature;
    if (config[key] !== BROKER_DEFAULTS[key]) layers.push(replaced);
  }
  layers.push(variant);
  const room = <K extends keyof KafkaDecisions>(name: K): KafkaDecisions[K] =>
    withReplaced<KafkaDecisions[K]>(KAFKA[name], ...layers.map((layer) => layer[name]));
  return {
    log: room("log"),
    replica: room("replica"),
    groups: room("groups"),
    transactions: room("transactions"),
    controller: room("controller"),
    quorum: room("quorum"),
    quorumController: room("quorumController"),
  };
}
