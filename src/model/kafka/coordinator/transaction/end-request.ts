/** Pure validation of EndTxn, before anything is written [TXN-20, TV2-12]. */
import { ErrorCode } from "../../../../protocol/errors.ts";
import type { EndTxnRequest } from "../../../../protocol/messages/transactions.ts";
import { raisesEpochs } from "../../../../protocol/transaction-version.ts";
import { EXHAUSTED_EPOCH, type Transaction } from "./transaction-state.ts";

/**
 * `end` means end the transaction now. Otherwise an error code, or NONE if it already ended that
 * way.
 */
export type EndOutcome = "end" | number;

export function outcomeOfEnd(
  transaction: Transaction,
  request: EndTxnRequest,
  errorOfFencedEnd: number,
): EndOutcome {
  if (raisesEpochs(request.transactionVersion)) return outcomeByEpoch(transaction, request);
  const { producerId, producerEpoch, committed } = request;
  if (transaction.current.producerId !== producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  if (transaction.current.producerEpoch !== producerEpoch) return errorOfFencedEnd;
  if (transaction.pending !== null) return ErrorCode.CONCURRENT_TRANSACTIONS;
  return transaction.is("Ongoing") ? "end" : ofRepetition(transaction, committed);
}

/** Handles an EndTxn when no transaction is open. */
function ofRepetition(transaction: Transaction, committed: boolean): EndOutcome {
  if (transaction.is(committed ? "CompleteCommit" : "CompleteAbort")) return ErrorCode.NONE;
  if (transaction.is(committed ? "PrepareCommit" : "PrepareAbort")) {
    return ErrorCode.CONCURRENT_TRANSACTIONS;
  }
  return ErrorCode.INVALID_TXN_STATE;
}

/**
 * Transaction version 2, where every EndTxn bumps the epoch. A request with the previous epoch is a
 * retry, and one with the current epoch ends the next transaction. An abort is accepted even if no
 * transaction is open, because the producer may not know whether its first record started one.
 */
function outcomeByEpoch(
  { pending, current }: Transaction,
  { producerId, producerEpoch, committed }: EndTxnRequest,
): EndOutcome {
  // The producer may already have the pending producer id.
  if (pending !== null) return ErrorCode.CONCURRENT_TRANSACTIONS;
  const gotAnotherId =
    current.lastProducerId === producerId &&
    producerEpoch === EXHAUSTED_EPOCH &&
    current.producerEpoch === 0;
  if (current.producerId !== producerId && !gotAnotherId) {
    return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
  }
  const isRepeated = current.producerEpoch === producerEpoch + 1 || gotAnotherId;
  const isPresent = current.producerEpoch === producerEpoch && !gotAnotherId;
  switch (current.state) {
    case "PrepareCommit":
    case "PrepareAbort":
      if (!isRepeated) return ErrorCode.PRODUCER_FENCED;
      return committed === (current.state === "PrepareCommit")
        ? ErrorCode.CONCURRENT_TRANSACTIONS
        : ErrorCode.INVALID_TXN_STATE;
    case "CompleteCommit":
    case "CompleteAbort":
      if (isRepeated) {
        const isSame = committed === (current.state === "CompleteCommit");
        return isSame ? ErrorCode.NONE : ErrorCode.INVALID_TXN_STATE;
      }
      break;
    default:
  }
  if (!isPresent) return ErrorCode.PRODUCER_FENCED;
  return current.state === "Ongoing" || !committed ? "end" : ErrorCode.INVALID_TXN_STATE;
}
