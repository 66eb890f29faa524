/**
 * The decision points of the transaction coordinator and of marker handling. Variants override
 * them.
 */
import { ErrorCode } from "../../../../protocol/errors.ts";
import type { TransactionRecord } from "./transaction-state.ts";

/** acks=all. */
const ALL = -1;

export const TRANSACTIONS = {
  /** True if InitProducerId aborts the producer's open transaction [TXN-12]. */
  abortsOnInit: (): boolean => true,

  /** True if fencing bumps the epoch in memory before it writes the abort [TV2-13]. */
  bumpsBeforeAbort: (abortBumps: boolean): boolean => !abortBumps,

  /** The error for EndTxn from a fenced producer [TXN-20]. */
  errorOfFencedEnd: (): number => ErrorCode.PRODUCER_FENCED,
  acksOfDecision: (): number => ALL,

  /** True if a failed log write clears the pending transition [TXN-4]. */
  freesAfterFailure: (): boolean => true,

  /** True if timed-out transactions are aborted [TXN-30]. */
  abortsOverdue: (): boolean => true,

  /** True if the check for timed-out transactions is periodic [TXN-30]. */
  checksTimeoutsAgain: (): boolean => true,

  // --- markers ------------------------------------------------------------------------------------

  acksOfMarker: (): number => ALL,

  /** True if this error code means that the marker was written [TXN-22]. */
  isMarked: (errorCode: number): boolean => errorCode === ErrorCode.NONE,

  /** True if the marker is retried after this error code [TXN-22]. */
  repeatsMarker: (_errorCode: number): boolean => true,

  /** True if markers for deleted partitions are skipped [TXN-22]. */
  dropsDeleted: (): boolean => true,

  /** True if markers for partitions without a leader are skipped too, instead of waiting [TXN-22]. */
  dropsLeaderless: (): boolean => false,

  // --- a new coordinator --------------------------------------------------------------------------

  /** True if a broker reloads a partition that it coordinated before [TXN-32]. */
  loadsAgain: (): boolean => true,

  /** The state loaded from a transactional id's newest record [TXN-32]. */
  takenOver: (record: TransactionRecord): TransactionRecord => record,

  /** True if it sends the markers of prepared transactions [TXN-32]. */
  resumesDecisions: (): boolean => true,
};

export type TransactionDecisions = typeof TRANSACTIONS;
