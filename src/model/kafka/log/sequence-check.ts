/** Pure functions that decide whether a leader accepts an idempotent producer's batch [PID-2]. */
import { ErrorCode } from "../../../protocol/errors.ts";

/** Batches remembered per producer and partition [PID-1]. */
export const REMEMBERED_BATCHES = 5;

const MAX_SEQUENCE = 2147483647;
const LAST_EPOCH = 32_767;

/** Metadata of one appended batch. */
export interface RememberedBatch {
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly timestamp: number;
}

/** The leader's state for one producer. */
export interface ProducerView {
  readonly epoch: number;
  /** Oldest first, at most REMEMBERED_BATCHES, all of `epoch`. */
  readonly batches: readonly RememberedBatch[];
  /** Epoch of the coordinator that wrote the last marker, or -1. */
  readonly coordinatorEpoch: number;
}

export type SequenceDecision =
  | { readonly kind: "append" }
  | { readonly kind: "duplicate"; readonly of: RememberedBatch }
  | { readonly kind: "reject"; readonly errorCode: number };

const APPEND: SequenceDecision = Object.freeze({ kind: "append" });
const OUT_OF_ORDER: SequenceDecision = Object.freeze({
  kind: "reject",
  errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
});
const OLD_EPOCH: SequenceDecision = Object.freeze({
  kind: "reject",
  errorCode: ErrorCode.INVALID_PRODUCER_EPOCH,
});
const OLD_COORDINATOR: SequenceDecision = Object.freeze({
  kind: "reject",
  errorCode: ErrorCode.TRANSACTION_COORDINATOR_FENCED,
});
const WRONG_STATE: SequenceDecision = Object.freeze({
  kind: "reject",
  errorCode: ErrorCode.INVALID_TXN_STATE,
});

/** The sequence `increment` records later: 2^31 - 1 is followed by 0 [LOG-1]. */
export function addToSequence(sequence: number, increment: number): number {
  const sum = sequence + increment;
  return sum > MAX_SEQUENCE ? sum - MAX_SEQUENCE - 1 : sum;
}

/** The sequence `decrement` records earlier; the inverse of `addToSequence`. */
export function subtractFromSequence(sequence: number, decrement: number): number {
  const difference = sequence - decrement;
  return difference < 0 ? difference + MAX_SEQUENCE + 1 : difference;
}

/** Validates a batch with sequences [first, last]. `state` is undefined for an unknown producer. */
export function checkSequence(
  state: ProducerView | undefined,
  epoch: number,
  first: number,
  last: number,
): SequenceDecision {
  // As in real Kafka, an unknown producer may start at any sequence [PID-2.5].
  if (state === undefined || state.epoch < 0) return APPEND;
  const { batches } = state;
  if (epoch === state.epoch) {
    for (let i = batches.length - 1; i >= 0; i--) {
      const of = batches[i] as RememberedBatch;
      if (of.firstSequence === first && of.lastSequence === last) return { kind: "duplicate", of };
    }
  }
  if (epoch < state.epoch) return OLD_EPOCH;
  if (epoch > state.epoch) return first === 0 ? APPEND : OUT_OF_ORDER;
  const newest = batches[batches.length - 1];
  const expected = newest === undefined ? 0 : addToSequence(newest.lastSequence, 1);
  return first === expected ? APPEND : OUT_OF_ORDER;
}

/** The transactional context of a batch. */
export interface TransactionView {
  readonly isTransactional: boolean;
  /** A transaction of this producer is open on the partition. */
  readonly isOpen: boolean;
  /** The coordinator has verified the transaction, or no verification is needed [TXN-50]. */
  readonly isVerified: boolean;
  /** The lowest sequence received during verification; infinite if there was none. */
  readonly lowestSequence: number;
  /** Transaction version 2: each transaction has its own epoch [TV2-23]. */
  readonly raisesEpoch: boolean;
}

/**
 * Like `checkSequence`, for a batch that is transactional or arrives during a transaction. Adds
 * steps 2, 4 and 7 of [PID-2].
 */
export function checkTransactional(
  state: ProducerView | undefined,
  epoch: number,
  first: number,
  last: number,
  transaction: TransactionView,
): SequenceDecision {
  const { isTransactional, isOpen, isVerified, lowestSequence, raisesEpoch } = transaction;
  const decision = checkSequence(state, epoch, first, last);
  if (decision.kind === "duplicate") return decision;
  if (isTransactional && !isOpen && !isVerified) return WRONG_STATE;
  if (decision === OLD_EPOCH) return decision;
  const isKnown = state !== undefined && state.batches.length > 0;
  if (raisesEpoch && !isKnown && first !== 0) return OUT_OF_ORDER;
  if (first > lowestSequence) return OUT_OF_ORDER;
  if (decision.kind === "reject") return decision;
  return isOpen && !isTransactional ? WRONG_STATE : decision;
}

/**
 * Coordinator writes are validated only by epoch [PID-6, TXN-24]. `coordinatorEpoch` is -1 unless
 * the batch is a marker.
 *
 * A marker can be delayed until its producer is in the next transaction:
 *
 * 1. Coordinator 1 sends the commit marker for offset 10, and the request is delayed.
 * 2. Coordinator 2 takes over, sends the marker again, and completes the transaction. That marker
 *    is at offset 11, and the partition remembers its coordinator epoch.
 * 3. The producer writes offset 12 in its next transaction, and the first marker arrives.
 *
 * The comparison of coordinator epochs prevents it from committing offset 12. That does not help if
 * one coordinator sent both markers, as it does after a timeout. With transaction version 2, each
 * marker bumps the producer epoch, so a marker for an open transaction must have a higher epoch
 * than that transaction's records. The late one has the same, and is rejected.
 */
export function checkCoordinator(
  state: ProducerView | undefined,
  epoch: number,
  coordinatorEpoch: number,
  marker: { readonly raisesEpoch: boolean; readonly isOpen: boolean },
): SequenceDecision {
  if (state === undefined) return APPEND;
  if (epoch < state.epoch) return OLD_EPOCH;
  // A marker with an equal epoch is a retry, unless a newer transaction is already open [TV2-24].
  const isRepeated = !marker.isOpen || epoch === LAST_EPOCH;
  if (marker.raisesEpoch && epoch === state.epoch && !isRepeated) return OLD_EPOCH;
  const outdated = coordinatorEpoch >= 0 && coordinatorEpoch < state.coordinatorEpoch;
  return outdated ? OLD_COORDINATOR : APPEND;
}
