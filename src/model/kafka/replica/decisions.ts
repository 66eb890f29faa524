/** What a broker decides about the replicas that it leads and follows, and about their readers. */
import { ErrorCode } from "../../../protocol/errors.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { abortedAmong } from "../log/aborted-transactions.ts";
import type { LogOffsets } from "../log/decisions.ts";
import { isNewerLeaderEpoch, leaderEpochError, refuseFetch, refuseOffsetQuery } from "./fencing.ts";
import { highWatermarkCandidate } from "./high-watermark.ts";
import { effectiveMinIsr, mayJoin, membersToRemove } from "./isr.ts";
import { findDivergence, truncationPoint } from "./truncation.ts";

/** `isolationLevel` of a fetch. */
export const READ_COMMITTED = 1;

/** How a follower gets rid of what its leader does not have [REP-80]. */
export type Truncation =
  /** The answer to a fetch says where the logs part. */
  | "onFetch"
  /** It asks for the end of its last epoch before it fetches. */
  | "beforeFetch"
  /** It cuts to its own high watermark. */
  | "highWatermark"
  | "never";

/** The state of a partition that an answer to a proposal for its ISR is measured by. */
export interface KnownState {
  readonly isLeader: boolean;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
}

/** A log as readers of committed records see it. */
export interface ReadableLog extends LogOffsets {
  readonly producers: { readonly transactions: { readonly firstOpen: number } };
}

export const REPLICA = {
  // --- roles --------------------------------------------------------------------------------------

  leaderEpochError,
  isNewerLeaderEpoch,

  /** Whether a state of a partition may take the place of the known one [CTL-36]. */
  acceptsPartitionEpoch: (offered: number, known: number): boolean => offered >= known,

  /** Whether a request to stop a replica is older than what the replica knows [CTL-36.4]. */
  isOutdatedStop: (leaderEpoch: number, known: number): boolean => leaderEpoch < known,

  /** Whether a leader told of `_leaderEpoch` takes it that another one led since `_current` [C-1h]. */
  missedElection: (_leaderEpoch: number, _current: number): boolean => false,

  /**
   * Whether a leader takes up a state of its epoch: one that it knows ends its proposal (known weakness)
   * [MET-6].
   */
  isNews: (isNewer: boolean, isProposing: boolean): boolean => isNewer || isProposing,

  /** Where the log of a new leader ends: nothing is cut [REP-20]. */
  endOfNewLeader: ({ logEndOffset }: LogOffsets): number => logEndOffset,

  // --- writes -------------------------------------------------------------------------------------

  takesWrites: (isLeader: boolean): boolean => isLeader,

  /** How many in-sync replicas a write with acks=all needs [REP-32.2]. */
  minIsr: effectiveMinIsr,

  /** Whether a batch that was refused for want of replicas counts as sent by its producer. */
  remembersRefused: (): boolean => false,

  /** Whether the answer waits for the high watermark [REP-33]. */
  awaitsCommit: (acks: number): boolean => acks === -1,

  /** The answer to a write that has waited too long for the high watermark [REP-33]. */
  errorOfTimeout: (): number => ErrorCode.REQUEST_TIMED_OUT,

  /** The answer to a write that waits when its leader is deposed [REP-34]. */
  errorOfDeposed: (): number => ErrorCode.NOT_LEADER_OR_FOLLOWER,

  /** Whether a leader asks the coordinator before it opens a transaction [TXN-50]. */
  verifiesTransactions: (configured: boolean): boolean => configured,

  // --- high watermark and ISR ---------------------------------------------------------------------

  highWatermarkCandidate,

  /** Only while the ISR suffices [REP-40]. */
  mayAdvance: (isr: number, minIsr: number): boolean => isr >= minIsr,

  /** Never backwards [REP-41]. */
  movesHighWatermark: (candidate: number, highWatermark: number): boolean =>
    candidate > highWatermark,

  membersToRemove,
  mayJoin,

  /** Whether a replica that has caught up may join, given whether its broker is known to live [REP-53]. */
  isEligible: (isAlive: boolean): boolean => isAlive,

  /** Whom a leader waits for while it asks to remove members from the ISR: for all of it [REP-2]. */
  maximalIsrWhileShrinking: (isr: readonly number[], _remaining: readonly number[]) => isr,

  /** Whether a leader asks again whose proposal for the ISR was not answered [ISR-6]. */
  repeatsProposals: (): boolean => true,

  /** Whether a leader takes over the ISR that a controller has answered with [ISR-6]. */
  appliesIsr: (
    isAwaited: boolean,
    answer: { readonly leaderEpoch: number; readonly partitionEpoch: number },
    known: KnownState,
  ): boolean =>
    isAwaited &&
    answer.leaderEpoch === known.leaderEpoch &&
    answer.partitionEpoch >= known.partitionEpoch,

  /** Whether the high watermark is looked at anew when the ISR has changed: nobody may fetch any more. */
  advancesAfterIsrChange: (): boolean => true,

  /** Whether high watermarks are written to the disk from time to time [REP-100]. */
  checkpointsHighWatermarks: (): boolean => true,

  // --- fetches ------------------------------------------------------------------------------------

  refuseFetch,
  refuseOffsetQuery,
  findDivergence,

  /** The answer to a fetch by a broker that holds no replica. */
  refuseUnassigned: (currentLeaderEpoch: number): number =>
    currentLeaderEpoch >= 0 ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NOT_LEADER_OR_FOLLOWER,

  /** Whether the offset of a follower's fetch counts as its progress [REP-50, REP-64]. */
  countsFetch: (isSound: boolean): boolean => isSound,

  /** Up to where a follower has appended that fetches at `fetchOffset`, and is sent `_records`. */
  reachedBy: (fetchOffset: number, _records: readonly RecordBatch[]): number => fetchOffset,

  /** What consumers may not pass [REP-63, TXN-40]. */
  visibleEnd: (log: ReadableLog, isolationLevel: number): number =>
    isolationLevel === READ_COMMITTED ? log.lastStableOffset : log.highWatermark,

  /** The aborted transactions that a reader of committed records is told of [TXN-41]. */
  abortedAmong,

  /** Whether fetches tell only what is new (KIP-227) [REP-67]. */
  usesFetchSessions: (): boolean => true,

  // --- following ----------------------------------------------------------------------------------

  truncation: (): Truncation => "onFetch",

  /** Whether a partition that cannot be followed leaves the others of its fetcher alone [REP-83]. */
  followsOthers: (): boolean => true,
  truncationPoint,

  /** Whether a follower says by which leader epoch it fetches (KIP-320) [REP-83]. */
  sendsLeaderEpoch: (): boolean => true,

  /** Whether an answer that is under way counts for nothing when a replica stops following [REP-81]. */
  forgetsFetches: (): boolean => true,

  /** Whether an answer counts whose fetch was sent in `requested`; -1: in none [REP-81, REP-91]. */
  isOfPresentEpoch: (requested: number, leaderEpoch: number): boolean =>
    requested < 0 || requested === leaderEpoch,

  /** The high watermark that a follower takes over from its leader [REP-41]. */
  highWatermarkOfFollower: (ofLeader: number, _logEndOffset: number): number => ofLeader,

  /** Whether a follower whose offset is out of range drops its log without asking [REP-88]. */
  dropsLogOutOfRange: (): boolean => false,
};

export type ReplicaDecisions = typeof REPLICA;
