/** A broker's decisions about its logs, which variants can replace. */

import type { RecordBatch } from "../../../protocol/records.ts";
import { raisesEpochs } from "../../../protocol/transaction-version.ts";
import type { RandomStream } from "../../../sim/index.ts";
import { duplicateOf } from "./append-outcome.ts";
import { checkSequence, checkTransactional } from "./sequence-check.ts";

export interface LogOffsets {
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
}

export interface NamedLog extends LogOffsets {
  readonly topic: string;
  readonly partition: number;
}

export const LOG = {
  // --- startup -----------------------------------------------------------------------------------

  /** Taken from the checkpoint [REP-100]. */
  highWatermarkAtStart: (checkpointed: number): number => checkpointed,

  /** Recovery keeps all of a segment's batches up to the first corrupt one [LOG-30]. */
  batchesRecovered: (valid: number): number => valid,

  /** A starting broker truncates nothing until it hears from the leader [REP-85]. */
  endAtStart: ({ logEndOffset }: NamedLog): number => logEndOffset,

  /**
   * Whether to create an empty log. A log that may be in a failed directory is not re-created
   * [BRK-18].
   */
  mayCreateLog: (isNew: boolean, allDirectoriesLive: boolean): boolean =>
    isNew || allDirectoriesLive,

  // --- append -------------------------------------------------------------------------------------

  /** Whether to validate the batch's sequence numbers [PID-2]. */
  checksSequence: ({ producerId }: RecordBatch): boolean => producerId >= 0,
  checkSequence,
  checkTransactional,

  /** True if a transactional batch's epoch is checked before its verification guard [PID-2]. */
  refusesOldEpochFirst: (): boolean => true,

  /**
   * True if old epochs are rejected without verification, and a transaction is open only for the
   * epoch that started it [TV2-23].
   */
  verifiesByEpoch: (transactionVersion: number): boolean => raisesEpochs(transactionVersion),

  /** The response to a duplicate batch carries the original offsets. */
  respondToDuplicate: (of: Parameters<typeof duplicateOf>[0], _logEndOffset: number) =>
    duplicateOf(of),

  /** True if the log end stays after a written batch, even if a later step fails. */
  endsBehindWritten: (_random: RandomStream): boolean => true,

  // Followers track the same state as the leader, since any of them may lead next.
  notesEpoch: (_asLeader: boolean): boolean => true,
  notesProducer: (_asLeader: boolean): boolean => true,
  notesOpenTransaction: (_asLeader: boolean): boolean => true,
  notesAbortedTransaction: (_asLeader: boolean): boolean => true,

  // --- offsets ------------------------------------------------------------------------------------

  /** The high watermark is never above the log end [REP-41]. */
  boundHighWatermark: (offset: number, logEndOffset: number): number =>
    offset > logEndOffset ? logEndOffset : offset,

  /** The timestamp from which `retention.ms` counts [LOG-40]. */
  retainedSince: (segment: {
    readonly firstTimestamp: number;
    readonly maxTimestamp: number;
  }): number => segment.maxTimestamp,

  /** Only records below it may be deleted [LOG-41]. */
  deletionBound: ({ highWatermark }: LogOffsets): number => highWatermark,

  /** Compaction skips the segment that contains this offset, and all later ones [LOG-50]. */
  compactionBound: ({ lastStableOffset }: LogOffsets): number => lastStableOffset,

  /** Whether to remove a marker, given whether its transaction still has records [LOG-53]. */
  discardsMarker: (hasRecords: boolean): boolean => !hasRecords,

  // --- truncation and flushing --------------------------------------------------------------------

  /** Truncating to `end` drops the leader epochs that start at or above this offset [EPO-4]. */
  epochsEndAt: (end: number): number => end,

  /** True if a truncation rebuilds the producer state [PID-11]. */
  truncatesProducers: (): boolean => true,

  /** True if an append waits for a flush. `limit` is `flush.messages` [C-11]. */
  flushesAppend: (unflushed: number, limit: number, _log: NamedLog, _asLeader: boolean): boolean =>
    unflushed >= limit,

  /** True if appends wait until the producer snapshot of a new segment is synced [LOG-21]. */
  rollAwaitsSnapshot: (): boolean => false,

  /** True if loading a log waits until its leader epoch checkpoint is rewritten. */
  loadAwaitsEpochs: (): boolean => false,

  /** True if a shutdown flushes even a log that has no record above its recovery point. */
  flushesIdleLog: (): boolean => true,

  /** How many index files a segment's flush syncs, besides its transaction index. */
  indexSyncs: (): number => 0,

  /** A shutdown closes every segment of a log, even the oldest. */
  syncsToCloseSegment: (): number => 1,

  /** The recovery point does not move until the flush completes [LOG-25]. */
  recoveryPointDuringFlush: (recoveryPoint: number, _flushing: number): number => recoveryPoint,

  /** The recovery point is never above the log end [LOG-25]. */
  recoveryPointAfterTruncation: (recoveryPoint: number, end: number): number =>
    recoveryPoint > end ? end : recoveryPoint,
};

export type LogDecisions = typeof LOG;
