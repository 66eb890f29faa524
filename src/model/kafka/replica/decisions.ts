/** A broker's decisions as leader and follower, which variants can replace. */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import type { Given } from "../../decisions.ts";
import type { BrokerConfig } from "../config.ts";
import { abortedAmong } from "../log/aborted-transactions.ts";
import type { NamedLog } from "../log/decisions.ts";
import { isNewerLeaderEpoch, leaderEpochError, refuseFetch, refuseOffsetQuery } from "./fencing.ts";
import { type HighWatermarkQuestion, highWatermarkCandidate } from "./high-watermark.ts";
import { effectiveMinIsr, mayJoin, membersToRemove } from "./isr.ts";
import { findDivergence, truncationPoint } from "./truncation.ts";

/** `isolationLevel` of a fetch. */
export const READ_COMMITTED = 1;

/** How a follower removes records that its leader lacks [REP-80]. */
export type Truncation =
  /** The fetch response reports where the logs diverge. */
  | "onFetch"
  /** It requests the end of its last epoch before fetching. */
  | "beforeFetch"
  /** It truncates to its own high watermark. */
  | "highWatermark"
  | "never";

/** The partition state against which the response to an ISR proposal is compared. */
export interface KnownState {
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

/** A log as read_committed consumers see it. */
export interface ReadableLog extends NamedLog {
  readonly producers: { readonly transactions: { readonly firstOpen: number } };
}

/** A partition as its broker knows it. */
export interface HostedPartition extends HighWatermarkQuestion, KnownState {
  readonly log: NamedLog;
  readonly leaderId: number;
  readonly leaderEpochStartOffset: number;
  readonly isr: readonly number[];
  readonly maximalIsr: readonly number[];
  readonly pending: { readonly proposal: { readonly newIsr: readonly number[] } } | null;
  readonly minIsr: number;
}

export const REPLICA = {
  // --- roles --------------------------------------------------------------------------------------

  leaderEpochError: leaderEpochError as Given<typeof leaderEpochError, [HostedPartition]>,
  isNewerLeaderEpoch,

  /** True if a partition state may replace the known one [CTL-36]. */
  acceptsPartitionEpoch: (offered: number, known: number): boolean => offered >= known,

  /** True if a StopReplica request is stale [CTL-36.4]. */
  isOutdatedStop: (leaderEpoch: number, known: number): boolean => leaderEpoch < known,

  /** True if a leader infers from an epoch jump that another broker led in between [C-1h]. */
  missedElection: (_leaderEpoch: number, _current: number): boolean => false,

  /**
   * True if a leader applies a state of its own epoch. Even a known state cancels its pending
   * proposal (known weakness) [MET-6].
   */
  isNews: (isNewer: boolean, isProposing: boolean): boolean => isNewer || isProposing,

  /** A new leader does not truncate [REP-20]. */
  endOfNewLeader: ({ logEndOffset }: NamedLog): number => logEndOffset,

  /** True if a fetch is rejected while a new leader syncs its epoch. Otherwise it waits for that. */
  rejectsFetchDuringSync: (): boolean => true,

  /** True if a broker has its leaderships moved before it shuts down [CTL-95, BRK-13]. */
  handsOver: (isConfigured: boolean): boolean => isConfigured,

  // --- writes -------------------------------------------------------------------------------------

  /** True if a leader becomes a follower when the controller names another leader [REP-25]. */
  stepsDown: (): boolean => true,

  /** How long a follower waits before it fetches again after an error [REP-83]. */
  fetchBackoffMs: (config: BrokerConfig): number => config["replica.fetch.backoff.ms"],

  /** How long a write may wait for the high watermark [REP-33]. */
  produceTimeoutMs: (requestedMs: number): number => requestedMs,

  takesWrites: (isLeader: boolean): boolean => isLeader,

  /** How many in-sync replicas a write with acks=all needs [REP-32.2]. */
  minIsr: effectiveMinIsr,

  /** True if the ISR is large enough for a write [REP-32.2]. */
  hasEnoughReplicas: (leader: HostedPartition, acks: number): boolean =>
    acks !== -1 || leader.isr.length >= leader.minIsr,

  /** True if a batch rejected for too few replicas still updates the producer state. */
  remembersRefused: (): boolean => false,

  /** True if the response waits for the high watermark [REP-33]. */
  awaitsCommit: (acks: number): boolean => acks === -1,

  /** What a leader does with a write that waits for the high watermark [REP-33]. */
  outcomeOfWrite(leader: HostedPartition, lastOffset: number): "acknowledge" | "wait" | "reject" {
    if (leader.log.highWatermark <= lastOffset) return "wait";
    return leader.maximalIsr.length < leader.minIsr ? "reject" : "acknowledge";
  },

  /** True if waiting writes are checked after a follower's progress that leaves the high watermark in place. */
  checksWritesOnFetch: (): boolean => false,

  /** The error for a write that times out waiting for the high watermark [REP-33]. */
  errorOfTimeout: (): number => ErrorCode.REQUEST_TIMED_OUT,

  /** The error for a waiting write when its leader is deposed [REP-34]. */
  errorOfDeposed: (): number => ErrorCode.NOT_LEADER_OR_FOLLOWER,

  /** True if a leader verifies a transaction with the coordinator before opening it [TXN-50]. */
  verifiesTransactions: (configured: boolean): boolean => configured,

  /** The log start offset that a DeleteRecords request asks for [REP-111]. */
  deletesUpTo: (offset: number, highWatermark: number): number =>
    offset === -1 ? highWatermark : offset,

  // --- high watermark and ISR ---------------------------------------------------------------------

  highWatermarkCandidate: highWatermarkCandidate as (leader: HostedPartition) => number,

  /** The high watermark advances only while the ISR is large enough [REP-40]. */
  mayAdvance: (isr: number, minIsr: number): boolean => isr >= minIsr,

  /** The high watermark never moves backward [REP-41]. */
  movesHighWatermark: (candidate: number, highWatermark: number): boolean =>
    candidate > highWatermark,

  /** How often a leader looks for followers that lag [REP-52]. */
  lagCheckPeriodMs: (lagTimeMaxMs: number): number => lagTimeMaxMs / 2,

  membersToRemove: (members: readonly number[], leader: HostedPartition, now: number): number[] =>
    membersToRemove(members, leader, now),
  mayJoin: mayJoin as Given<typeof mayJoin, [HostedPartition]>,

  /** True if a caught-up replica may join the ISR, given whether its broker is alive [REP-53]. */
  isEligible: (isAlive: boolean): boolean => isAlive,

  /** While a shrink is pending, the leader still waits for the whole old ISR [REP-2]. */
  maximalIsrWhileShrinking: (isr: readonly number[], _remaining: readonly number[]) => isr,

  /** True if a leader retries an ISR proposal that got no response [ISR-6]. */
  repeatsProposals: (): boolean => true,

  /** True if a leader applies the ISR in the controller's response [ISR-6]. */
  appliesIsr: (
    isAwaited: boolean,
    response: { readonly leaderEpoch: number; readonly partitionEpoch: number },
    known: KnownState,
  ): boolean =>
    isAwaited &&
    response.leaderEpoch === known.leaderEpoch &&
    response.partitionEpoch >= known.partitionEpoch,

  /** Whether to recompute the high watermark after an ISR change, since no further fetch may arrive. */
  advancesAfterIsrChange: (): boolean => true,

  /** True if high watermarks are checkpointed periodically [REP-100]. */
  checkpointsHighWatermarks: (): boolean => true,

  // --- fetches ------------------------------------------------------------------------------------

  refuseFetch: refuseFetch as (
    partition: HostedPartition,
    currentLeaderEpoch: number,
    isFollower: boolean,
    isOutdated: boolean,
  ) => number,
  refuseOffsetQuery,
  findDivergence: findDivergence as Given<typeof findDivergence, [NamedLog]>,

  /** True if a rejected Produce or Fetch request is answered with the current leader (KIP-951). */
  namesLeader: (): boolean => true,

  /** The error for a fetch from a broker that is not a replica. */
  refuseUnassigned: (currentLeaderEpoch: number): number =>
    currentLeaderEpoch >= 0 ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER_OR_FOLLOWER,

  /** True if the offset of a follower's fetch counts as its progress [REP-50, REP-64]. */
  countsFetch: (isSound: boolean): boolean => isSound,

  /** The log end that the leader assumes for a follower that fetches at `fetchOffset`. */
  reachedBy: (fetchOffset: number, _records: readonly RecordBatch[]): number => fetchOffset,

  /** The read limit for consumers [REP-63, TXN-40]. */
  visibleEnd: (log: ReadableLog, isolationLevel: number): number =>
    isolationLevel === READ_COMMITTED ? log.lastStableOffset : log.highWatermark,

  /** A follower has the same limit as a leader, from its own high watermark (KIP-392). */
  visibleEndOnFollower: (end: number, _log: NamedLog): number => end,

  /** True if a fetch from beyond the read limit gets its empty response without waiting [REP-65]. */
  endsWaitBeyondEnd: (_isInLaterSegment: boolean): boolean => true,

  /** The number of samples in a replication quota. The extra one overlaps the oldest window. */
  quotaSamples: (windows: number): number => windows + 1,

  /** The time from which the age of a quota's sample counts. */
  quotaSampleTime: (_startedAt: number, recordedAt: number): number => recordedAt,

  /** The aborted transactions listed for a read_committed consumer [TXN-41]. */
  abortedAmong,

  /** True if fetches are incremental (KIP-227) [REP-67]. */
  usesFetchSessions: (): boolean => true,

  // --- following ----------------------------------------------------------------------------------

  truncation: (): Truncation => "onFetch",

  /** What a replica keeps of its log before it has heard from its new leader [REP-80]. */
  endOfNewFollower: (log: NamedLog, truncation: Truncation): number =>
    truncation === "highWatermark" ? log.highWatermark : log.logEndOffset,

  /** True if an error tells a follower that a newer leader epoch exists. It retries after others [REP-83]. */
  isFenced: (errorCode: number): boolean => errorCode === ErrorCode.FENCED_LEADER_EPOCH,

  /** True if a fetcher continues with its other partitions when one fails [REP-83]. */
  followsOthers: (): boolean => true,
  truncationPoint: truncationPoint as Given<typeof truncationPoint, [NamedLog]>,

  /** True if a follower sends its leader epoch with each fetch (KIP-320) [REP-83]. */
  sendsLeaderEpoch: (): boolean => true,

  /** True if a response in flight is discarded when a replica stops following [REP-81]. */
  forgetsFetches: (): boolean => true,

  /**
   * Whether to apply the response to a fetch sent in epoch `requested` (-1 for none) [REP-81,
   * REP-91].
   */
  isOfCurrentEpoch: (requested: number, leaderEpoch: number): boolean =>
    requested < 0 || requested === leaderEpoch,

  /** A follower adopts its leader's high watermark [REP-41]. */
  highWatermarkOfFollower: (ofLeader: number, _logEndOffset: number, _log: NamedLog): number =>
    ofLeader,

  /**
   * True if a follower whose offset is out of range drops its log without querying the leader
   * [REP-88].
   */
  dropsLogOutOfRange: (): boolean => false,
};

export type ReplicaDecisions = typeof REPLICA;
