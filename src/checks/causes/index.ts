/** Every cause. The table of waivers, the catalog of known bugs and the wiring are derived from this list. */

import { COMPACTED } from "./consumers/compacted.ts";
import { COMPACTED_UNREAD } from "./consumers/compacted-unread.ts";
import { DELETED_UNREAD } from "./consumers/deleted-unread.ts";
import { LOG_REPLACED } from "./consumers/log-replaced.ts";
import { MISROUTED_FETCH } from "./consumers/misrouted-fetch.ts";
import { NOT_HANDED_OUT } from "./consumers/not-handed-out.ts";
import { SKIPPED_BY_RESET } from "./consumers/skipped-by-reset.ts";
import { ALL_REPLICAS_LOST_RECORDS } from "./disks/all-replicas-lost-records.ts";
import { CORRUPT_LENGTH_COMMITS } from "./disks/corrupt-length-commits.ts";
import { CORRUPT_READ_REPLICA } from "./disks/corrupt-read-replica.ts";
import { DISK_LOST_RECORDS } from "./disks/disk-lost-records.ts";
import { DUPLICATE_LOG } from "./disks/duplicate-log.ts";
import { FILES_UNREADABLE } from "./disks/files-unreadable.ts";
import { FULL_DISK } from "./disks/full-disk.ts";
import { HOLE_IN_LOG } from "./disks/hole-in-log.ts";
import { LAST_REPLICA_LOST_RECORDS } from "./disks/last-replica-lost-records.ts";
import { ONLY_COPY_LOST } from "./disks/only-copy-lost.ts";
import { ONLY_REPLICA_RESTARTED } from "./disks/only-replica-restarted.ts";
import { UNREADABLE_BATCH } from "./disks/unreadable-batch.ts";
import { UNREADABLE_METADATA } from "./disks/unreadable-metadata.ts";
import { BROKER_LOCKED_OUT } from "./eligible-replicas/broker-locked-out.ts";
import { FORMER_LEADER_NOT_A_REPLICA } from "./eligible-replicas/former-leader-not-a-replica.ts";
import { FORMER_REPLICA_ELIGIBLE } from "./eligible-replicas/former-replica-eligible.ts";
import { LAST_KNOWN_LEADER } from "./eligible-replicas/last-known-leader.ts";
import { NOBODY_ELIGIBLE } from "./eligible-replicas/nobody-eligible.ts";
import { REMOVED_DISK_ELIGIBLE } from "./eligible-replicas/removed-disk-eligible.ts";
import { ADDED_AFTER_DOWNGRADE } from "./groups/added-after-downgrade.ts";
import { ADDED_BEFORE_CONVERSION } from "./groups/added-before-conversion.ts";
import { ADDED_UNNOTICED } from "./groups/added-unnoticed.ts";
import { ADDED_WITHOUT_DOWNGRADE } from "./groups/added-without-downgrade.ts";
import { ASSIGNMENT_UNHEARD } from "./groups/assignment-unheard.ts";
import { ASSIGNORS_FORGOTTEN } from "./groups/assignors-forgotten.ts";
import { CLASSIC_MEMBERS_NOT_TOLD } from "./groups/classic-members-not-told.ts";
import { CONVERSION_BEFORE_FIRST_GENERATION } from "./groups/conversion-before-first-generation.ts";
import { DEPOSED_COORDINATOR } from "./groups/deposed-coordinator.ts";
import { DOWNGRADE_REBALANCE_LOST } from "./groups/downgrade-rebalance-lost.ts";
import { LATE_JOIN_RELEASES } from "./groups/late-join-releases.ts";
import { LATE_JOIN_UNSYNCED } from "./groups/late-join-unsynced.ts";
import { MEMBER_ID_NOT_STORED } from "./groups/member-id-not-stored.ts";
import { MEMBER_WITHOUT_SESSION } from "./groups/member-without-session.ts";
import { MEMBERS_FORGOTTEN } from "./groups/members-forgotten.ts";
import { EPOCH_START_COMPACTED } from "./logs/epoch-start-compacted.ts";
import { GAP_BETWEEN_SEGMENTS } from "./logs/gap-between-segments.ts";
import { HIGH_WATERMARK_OF_LONGER_LOG } from "./logs/high-watermark-of-longer-log.ts";
import { LOG_START_FORGOTTEN } from "./logs/log-start-forgotten.ts";
import { LOG_TAKEN_FOR_STRAY } from "./logs/log-taken-for-stray.ts";
import { OFFSETS_REOPENED } from "./logs/offsets-reopened.ts";
import { RESTARTED_LOG } from "./logs/restarted-log.ts";
import { STALE_LOG_START_CHECKPOINT } from "./logs/stale-log-start-checkpoint.ts";
import { TRUNCATED_INSIDE_BATCH } from "./logs/truncated-inside-batch.ts";
import { ABANDONED_SEND } from "./producers/abandoned-send.ts";
import { ACKS_0 } from "./producers/acks-0.ts";
import { ACKS_1 } from "./producers/acks-1.ts";
import { FIRST_COPY_REMOVED } from "./producers/first-copy-removed.ts";
import { KEY_MOVED } from "./producers/key-moved.ts";
import { MISCONFIGURED } from "./producers/misconfigured.ts";
import { OVERTAKEN_RETRY } from "./producers/overtaken-retry.ts";
import { PRODUCER_EXPIRED } from "./producers/producer-expired.ts";
import { PRODUCER_RENUMBERED } from "./producers/producer-renumbered.ts";
import { RENUMBERED_AFTER_TIMEOUT } from "./producers/renumbered-after-timeout.ts";
import { REORDERED_WITHOUT_RETRIES } from "./producers/reordered-without-retries.ts";
import { SENT_AGAIN } from "./producers/sent-again.ts";
import { SEQUENCE_GAP_STAYS } from "./producers/sequence-gap-stays.ts";
import { TWO_LEADERS } from "./producers/two-leaders.ts";
import { LEADER_REMOVED_ITSELF } from "./quorum/leader-removed-itself.ts";
import { NEW_DISK_NOT_ELECTED } from "./quorum/new-disk-not-elected.ts";
import { QUORUM_CLOCK_SET_BACK } from "./quorum/quorum-clock-set-back.ts";
import { QUORUM_LOST_METADATA } from "./quorum/quorum-lost-metadata.ts";
import { REGISTRATION_TAKEN_OVER } from "./quorum/registration-taken-over.ts";
import { SOLE_VOTER_UNSYNCED } from "./quorum/sole-voter-unsynced.ts";
import { VOTERS_FORGOTTEN } from "./quorum/voters-forgotten.ts";
import { VOTERS_WITHOUT_DISKS } from "./quorum/voters-without-disks.ts";
import { DELETED_DURING_REASSIGNMENT } from "./reassignments/deleted-during-reassignment.ts";
import { DELETED_REPLICA_IN_ISR } from "./reassignments/deleted-replica-in-isr.ts";
import { ENDLESS_ROLLBACK } from "./reassignments/endless-rollback.ts";
import { LEADER_REASSIGNED_AWAY } from "./reassignments/leader-reassigned-away.ts";
import { NOBODY_LEFT_TO_ELECT } from "./reassignments/nobody-left-to-elect.ts";
import { REASSIGNMENT_CUT_SHORT } from "./reassignments/reassignment-cut-short.ts";
import { REASSIGNMENT_OVERWRITTEN } from "./reassignments/reassignment-overwritten.ts";
import { HINT_OF_DELETED_TOPIC } from "./recreated-topics/hint-of-deleted-topic.ts";
import { LATE_ISR_WRITE } from "./recreated-topics/late-isr-write.ts";
import { LATE_STOP } from "./recreated-topics/late-stop.ts";
import { POSITION_OF_DELETED_TOPIC } from "./recreated-topics/position-of-deleted-topic.ts";
import { REPLICA_LEFT_BEHIND } from "./recreated-topics/replica-left-behind.ts";
import { SETTINGS_OF_DELETED_TOPIC } from "./recreated-topics/settings-of-deleted-topic.ts";
import { STICKY_GROUP } from "./recreated-topics/sticky-group.ts";
import { TOPIC_SET_BACK } from "./recreated-topics/topic-set-back.ts";
import { ACKNOWLEDGED_AFTER_TRUNCATION } from "./replication/acknowledged-after-truncation.ts";
import { COPIES_ON_LOST_BROKERS } from "./replication/copies-on-lost-brokers.ts";
import { CUT_TO_HIGH_WATERMARK } from "./replication/cut-to-high-watermark.ts";
import { DIVERGENCE_BELOW_LOG_START } from "./replication/divergence-below-log-start.ts";
import { JOINED_ON_FORMER_LOG } from "./replication/joined-on-former-log.ts";
import { MISSED_DEPOSITION } from "./replication/missed-deposition.ts";
import { NEEDS_LOST_NODES } from "./replication/needs-lost-nodes.ts";
import { PROPOSAL_FORGOTTEN } from "./replication/proposal-forgotten.ts";
import { RESTART_UNNOTICED } from "./replication/restart-unnoticed.ts";
import { STALE_FETCH_RESPONSE } from "./replication/stale-fetch-response.ts";
import { STALE_LEADERSHIP } from "./replication/stale-leadership.ts";
import { THROTTLED } from "./replication/throttled.ts";
import { TWO_HISTORIES } from "./replication/two-histories.ts";
import { UNCLEAN_ELECTION } from "./replication/unclean-election.ts";
import { UNFENCED_FETCH } from "./replication/unfenced-fetch.ts";
import { CONTROLLER_NEVER_REGISTERS } from "./rollouts/controller-never-registers.ts";
import { EMPTY_MIGRATION_ZNODE } from "./rollouts/empty-migration-znode.ts";
import { EPOCH_AHEAD_AFTER_REVERT } from "./rollouts/epoch-ahead-after-revert.ts";
import { MIGRATION_EVENT_DROPPED } from "./rollouts/migration-event-dropped.ts";
import { MIGRATION_WRITE_UNANSWERED } from "./rollouts/migration-write-unanswered.ts";
import { UNFENCING_ROLLED_BACK } from "./rollouts/unfencing-rolled-back.ts";
import { VERSION_BEHIND_AFTER_REVERT } from "./rollouts/version-behind-after-revert.ts";
import { BEGIN_FORGOTTEN } from "./transactions/begin-forgotten.ts";
import { END_FORGOTTEN } from "./transactions/end-forgotten.ts";
import { EPOCH_BUMPED_TWICE } from "./transactions/epoch-bumped-twice.ts";
import { HANGING_TRANSACTION } from "./transactions/hanging-transaction.ts";
import { LATE_END_OF_TRANSACTION } from "./transactions/late-end-of-transaction.ts";
import { LATE_OFFSETS_OF_TRANSACTION } from "./transactions/late-offsets-of-transaction.ts";
import { LATE_RECORD_OF_TRANSACTION } from "./transactions/late-record-of-transaction.ts";
import { LOAD_NEVER_ENDS } from "./transactions/load-never-ends.ts";
import { MARKER_APPLIES_NEXT_OFFSETS } from "./transactions/marker-applies-next-offsets.ts";
import { MARKER_TOO_LARGE } from "./transactions/marker-too-large.ts";
import { OPEN_UNTIL_TIME_OUT } from "./transactions/open-until-time-out.ts";
import { SEQUENCE_REUSED_AFTER_ABORT } from "./transactions/sequence-reused-after-abort.ts";
import { SKIPPED_MARKER } from "./transactions/skipped-marker.ts";
import { TAKEN_FOR_DELETED } from "./transactions/taken-for-deleted.ts";
import { TRANSACTION_REOPENED } from "./transactions/transaction-reopened.ts";
import { TRANSACTIONS_TORN } from "./transactions/transactions-torn.ts";
import { UNREPLICATED_DECISION } from "./transactions/unreplicated-decision.ts";
import { CONFIG_WITHOUT_NOTIFICATION } from "./zookeeper/config-without-notification.ts";
import { CREATION_OVERWRITES_SETTINGS } from "./zookeeper/creation-overwrites-settings.ts";
import { ELECTION_CONNECTIONS_DEAD } from "./zookeeper/election-connections-dead.ts";
import { EMPTY_ZOOKEEPER_LOG } from "./zookeeper/empty-zookeeper-log.ts";
import { FIRST_STATE_UNANSWERED } from "./zookeeper/first-state-unanswered.ts";
import { ISR_WRITE_UNANSWERED } from "./zookeeper/isr-write-unanswered.ts";
import { LIVE_LEADER_TAKEN_FOR_DEAD } from "./zookeeper/live-leader-taken-for-dead.ts";
import { MISROUTED_STOP } from "./zookeeper/misrouted-stop.ts";
import { NOTIFICATION_SKIPPED } from "./zookeeper/notification-skipped.ts";
import { REMOVED_LEADER_SERVES } from "./zookeeper/removed-leader-serves.ts";
import { SYNC_ON_DEPOSED_LEADER } from "./zookeeper/sync-on-deposed-leader.ts";
import { TOPIC_CONFIG_UNSEEN } from "./zookeeper/topic-config-unseen.ts";
import { ZOOKEEPER_KEPT_UNCOMMITTED } from "./zookeeper/zookeeper-kept-uncommitted.ts";
import { ZOOKEEPER_LOG_GAP } from "./zookeeper/zookeeper-log-gap.ts";
import { ZOOKEEPER_LOG_HEADER_LOST } from "./zookeeper/zookeeper-log-header-lost.ts";
import { ZOOKEEPER_LOST_STATE } from "./zookeeper/zookeeper-lost-state.ts";
import { ZOOKEEPER_OPEN_LOG_DELETED } from "./zookeeper/zookeeper-open-log-deleted.ts";
import { ZOOKEEPER_SNAPSHOT_OVERWRITTEN } from "./zookeeper/zookeeper-snapshot-overwritten.ts";
import { ZOOKEEPER_STALE_LOG_SENT } from "./zookeeper/zookeeper-stale-log-sent.ts";
import { ZOOKEEPER_TRUNCATION_INTERRUPTED } from "./zookeeper/zookeeper-truncation-interrupted.ts";
import { ZOOKEEPER_UNSYNCED_ROLL } from "./zookeeper/zookeeper-unsynced-roll.ts";
import { ZOOKEEPER_UNSYNCED_TAIL } from "./zookeeper/zookeeper-unsynced-tail.ts";

/** If several causes cover a finding, the first is reported. The order never decides whether it is waived. */
export const CAUSES = [
  UNCLEAN_ELECTION,
  LOG_TAKEN_FOR_STRAY,
  ONLY_COPY_LOST,
  ALL_REPLICAS_LOST_RECORDS,
  LAST_KNOWN_LEADER,
  LAST_REPLICA_LOST_RECORDS,
  JOINED_ON_FORMER_LOG,
  ONLY_REPLICA_RESTARTED,
  RESTART_UNNOTICED,
  DISK_LOST_RECORDS,
  HOLE_IN_LOG,
  GAP_BETWEEN_SEGMENTS,
  UNREADABLE_BATCH,
  CORRUPT_READ_REPLICA,
  CORRUPT_LENGTH_COMMITS,
  DUPLICATE_LOG,
  STALE_FETCH_RESPONSE,
  HIGH_WATERMARK_OF_LONGER_LOG,
  TOPIC_CONFIG_UNSEEN,
  CONFIG_WITHOUT_NOTIFICATION,
  CREATION_OVERWRITES_SETTINGS,
  NOTIFICATION_SKIPPED,
  SETTINGS_OF_DELETED_TOPIC,
  MISSED_DEPOSITION,
  CUT_TO_HIGH_WATERMARK,
  UNFENCED_FETCH,
  TWO_HISTORIES,
  REASSIGNMENT_CUT_SHORT,
  DELETED_REPLICA_IN_ISR,
  REASSIGNMENT_OVERWRITTEN,
  STALE_LOG_START_CHECKPOINT,
  RESTARTED_LOG,
  LATE_ISR_WRITE,
  REPLICA_LEFT_BEHIND,
  REMOVED_LEADER_SERVES,
  LATE_STOP,
  MISROUTED_STOP,
  LIVE_LEADER_TAKEN_FOR_DEAD,
  TOPIC_SET_BACK,
  LOG_START_FORGOTTEN,
  DELETED_DURING_REASSIGNMENT,
  NOBODY_LEFT_TO_ELECT,
  LEADER_REASSIGNED_AWAY,
  FIRST_STATE_UNANSWERED,
  ISR_WRITE_UNANSWERED,
  ZOOKEEPER_KEPT_UNCOMMITTED,
  ZOOKEEPER_LOST_STATE,
  ZOOKEEPER_LOG_GAP,
  ZOOKEEPER_UNSYNCED_TAIL,
  ZOOKEEPER_STALE_LOG_SENT,
  ZOOKEEPER_OPEN_LOG_DELETED,
  ZOOKEEPER_UNSYNCED_ROLL,
  ZOOKEEPER_TRUNCATION_INTERRUPTED,
  ZOOKEEPER_SNAPSHOT_OVERWRITTEN,
  QUORUM_LOST_METADATA,
  SOLE_VOTER_UNSYNCED,
  FILES_UNREADABLE,
  EMPTY_ZOOKEEPER_LOG,
  ZOOKEEPER_LOG_HEADER_LOST,
  UNREADABLE_METADATA,
  PROPOSAL_FORGOTTEN,
  FORMER_REPLICA_ELIGIBLE,
  REMOVED_DISK_ELIGIBLE,
  NOBODY_ELIGIBLE,
  ENDLESS_ROLLBACK,
  BROKER_LOCKED_OUT,
  FORMER_LEADER_NOT_A_REPLICA,
  REGISTRATION_TAKEN_OVER,
  STALE_LEADERSHIP,
  VOTERS_WITHOUT_DISKS,
  LEADER_REMOVED_ITSELF,
  QUORUM_CLOCK_SET_BACK,
  VOTERS_FORGOTTEN,
  NEW_DISK_NOT_ELECTED,
  MISCONFIGURED,
  ACKS_0,
  ACKS_1,
  OVERTAKEN_RETRY,
  FIRST_COPY_REMOVED,
  TWO_LEADERS,
  ABANDONED_SEND,
  KEY_MOVED,
  REORDERED_WITHOUT_RETRIES,
  SENT_AGAIN,
  PRODUCER_EXPIRED,
  PRODUCER_RENUMBERED,
  RENUMBERED_AFTER_TIMEOUT,
  SEQUENCE_GAP_STAYS,
  OFFSETS_REOPENED,
  TRUNCATED_INSIDE_BATCH,
  EPOCH_START_COMPACTED,
  COMPACTED,
  NOT_HANDED_OUT,
  COMPACTED_UNREAD,
  DIVERGENCE_BELOW_LOG_START,
  ACKNOWLEDGED_AFTER_TRUNCATION,
  DELETED_UNREAD,
  SKIPPED_BY_RESET,
  LOG_REPLACED,
  MISROUTED_FETCH,
  MEMBERS_FORGOTTEN,
  MEMBER_ID_NOT_STORED,
  DEPOSED_COORDINATOR,
  TRANSACTIONS_TORN,
  UNREPLICATED_DECISION,
  END_FORGOTTEN,
  TRANSACTION_REOPENED,
  TAKEN_FOR_DELETED,
  SKIPPED_MARKER,
  OPEN_UNTIL_TIME_OUT,
  LATE_END_OF_TRANSACTION,
  SEQUENCE_REUSED_AFTER_ABORT,
  HANGING_TRANSACTION,
  BEGIN_FORGOTTEN,
  LATE_RECORD_OF_TRANSACTION,
  LATE_OFFSETS_OF_TRANSACTION,
  MARKER_APPLIES_NEXT_OFFSETS,
  MARKER_TOO_LARGE,
  LOAD_NEVER_ENDS,
  EPOCH_BUMPED_TWICE,
  ADDED_UNNOTICED,
  ADDED_BEFORE_CONVERSION,
  ADDED_AFTER_DOWNGRADE,
  ADDED_WITHOUT_DOWNGRADE,
  ASSIGNORS_FORGOTTEN,
  DOWNGRADE_REBALANCE_LOST,
  CLASSIC_MEMBERS_NOT_TOLD,
  CONVERSION_BEFORE_FIRST_GENERATION,
  LATE_JOIN_RELEASES,
  ASSIGNMENT_UNHEARD,
  LATE_JOIN_UNSYNCED,
  STICKY_GROUP,
  MEMBER_WITHOUT_SESSION,
  POSITION_OF_DELETED_TOPIC,
  HINT_OF_DELETED_TOPIC,
  MIGRATION_WRITE_UNANSWERED,
  CONTROLLER_NEVER_REGISTERS,
  MIGRATION_EVENT_DROPPED,
  UNFENCING_ROLLED_BACK,
  EMPTY_MIGRATION_ZNODE,
  EPOCH_AHEAD_AFTER_REVERT,
  VERSION_BEHIND_AFTER_REVERT,
  ELECTION_CONNECTIONS_DEAD,
  SYNC_ON_DEPOSED_LEADER,
  THROTTLED,
  FULL_DISK,
  COPIES_ON_LOST_BROKERS,
  NEEDS_LOST_NODES,
] as const;
