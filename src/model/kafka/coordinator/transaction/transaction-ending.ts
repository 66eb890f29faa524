/**
 * How transactions end [TXN-20, TXN-21]: the decision is written and answered, then the markers go
 * out. Those that nobody ends are fenced off and aborted [TXN-12, TXN-30].
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type { EndTxnRequest, EndTxnResponse } from "../../../../protocol/messages/transactions.ts";
import { raisesEpochs } from "../../../../protocol/transaction-version.ts";
import { outcomeOfEnd } from "./end-request.ts";
import type { MarkerSender } from "./marker-sender.ts";
import type { TransactionLog } from "./transaction-log.ts";
import {
  isExhausted,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  type Transaction,
  type TransactionRecord,
} from "./transaction-state.ts";
import { reportRequest } from "./transaction-steps.ts";
import type { OwnedPartition, TransactionParts, TransactionTable } from "./transaction-table.ts";

export type Answered = (errorCode: number) => void;

interface Decision {
  readonly committed: boolean;
  /** By which rules it ends. */
  readonly transactionVersion: number;
}

const NOBODY = { producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
/** For markers alone: a producer gets another id before it. */
const LAST_EPOCH = 32_767;

export class TransactionEnding {
  readonly #parts: TransactionParts;
  readonly #table: TransactionTable;
  readonly #log: TransactionLog;
  readonly #markers: MarkerSender;

  constructor(
    parts: TransactionParts,
    table: TransactionTable,
    log: TransactionLog,
    markers: MarkerSender,
  ) {
    this.#parts = parts;
    this.#table = table;
    this.#log = log;
    this.#markers = markers;
  }

  /** A client's EndTxn. */
  end(request: EndTxnRequest, answer: (response: EndTxnResponse) => void): void {
    const { transactionalId, committed, transactionVersion } = request;
    reportRequest(this.#parts, request, { step: "end requested", committed });
    const home = this.#table.home(transactionalId);
    const transaction =
      typeof home === "number" ? undefined : home.transactions.get(transactionalId);
    /** The producer's epoch for what follows; by the rules of version 0 it stays. */
    const reported = (errorCode: number, next?: TransactionRecord) => {
      const raised = errorCode === ErrorCode.NONE && raisesEpochs(transactionVersion);
      const { producerId, producerEpoch } = (raised ? next : undefined) ?? NOBODY;
      if (errorCode === ErrorCode.NONE)
        reportRequest(this.#parts, request, { step: "ended", committed });
      answer({ errorCode, producerId, producerEpoch });
    };
    if (transactionalId === "") reported(ErrorCode.INVALID_REQUEST);
    else if (typeof home === "number") reported(home);
    else if (transaction === undefined) reported(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    else {
      const fenced = this.#parts.decisions.errorOfFencedEnd();
      const outcome = outcomeOfEnd(transaction, request, fenced);
      if (outcome !== "end") reported(outcome, transaction.current);
      else this.#decide(home, transaction, { committed, transactionVersion }, reported);
    }
  }

  /**
   * Raises the epoch of an open transaction and aborts it: its producer is refused from now on, whatever
   * becomes of the write. `done` gets NONE when the abort is decided.
   */
  fence(home: OwnedPartition, transaction: Transaction, done: Answered): void {
    const transactionVersion = this.#parts.config["transaction.version"];
    if (raisesEpochs(transactionVersion)) {
      // The end raises it, and only if it is written [TV2-13].
      this.#decide(home, transaction, { committed: false, transactionVersion }, done);
      return;
    }
    const { producerEpoch } = transaction.current;
    // A former fence whose abort was not written has raised it already.
    const epoch = transaction.fenceFailed ? producerEpoch : producerEpoch + 1;
    const lastProducerEpoch = NO_PRODUCER_EPOCH;
    transaction.current = { ...transaction.current, producerEpoch: epoch, lastProducerEpoch };
    this.#decide(home, transaction, { committed: false, transactionVersion }, (errorCode) => {
      const here = this.#table.still(transaction, home.epoch);
      if (errorCode !== ErrorCode.NONE && here) transaction.fenceFailed = true;
      done(errorCode);
    });
  }

  #decide(
    home: OwnedPartition,
    transaction: Transaction,
    { committed, transactionVersion }: Decision,
    answer: (errorCode: number, next?: TransactionRecord) => void,
  ): void {
    const raised = raisesEpochs(transactionVersion) ? this.#raised(transaction) : {};
    if (raised === null) {
      answer(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      return;
    }
    const next = transaction.prepare({
      ...raised,
      state: committed ? "PrepareCommit" : "PrepareAbort",
      transactionVersion,
      lastUpdateTimestamp: this.#parts.context.wallMillis(),
    });
    this.#log.append(home, transaction, next, (errorCode) => {
      if (errorCode !== ErrorCode.NONE) {
        answer(errorCode);
        return;
      }
      // The decision is final, and answered before a single marker is written [TXN-21].
      const complete = prepareComplete(transaction, this.#parts.context.wallMillis());
      answer(ErrorCode.NONE, complete);
      this.#markers.begin(home, transaction, complete);
    });
  }

  /** What an end by the rules of version 2 makes of the epoch; null: no producer id is to be had. */
  #raised(transaction: Transaction): Partial<TransactionRecord> | null {
    const { producerEpoch, startTimestamp } = transaction.current;
    const exhausted = isExhausted(producerEpoch);
    const nextProducerId = exhausted ? this.#parts.nextProducerId() : NO_PRODUCER_ID;
    if (nextProducerId === null) return null;
    return {
      producerEpoch: Math.min(producerEpoch + 1, LAST_EPOCH),
      lastProducerEpoch: producerEpoch,
      nextProducerId,
      // One that aborts nothing begins and ends at once.
      startTimestamp: transaction.is("Ongoing") ? startTimestamp : this.#parts.context.wallMillis(),
    };
  }

  /** After a change of coordinator: the decision stands in the log, its markers may not [TXN-32]. */
  resume(home: OwnedPartition, transaction: Transaction): void {
    const complete = prepareComplete(transaction, this.#parts.context.wallMillis());
    this.#markers.begin(home, transaction, complete);
  }
}

function prepareComplete(transaction: Transaction, now: number): TransactionRecord {
  const state = transaction.is("PrepareCommit") ? "CompleteCommit" : "CompleteAbort";
  const { producerId, nextProducerId } = transaction.current;
  const another =
    nextProducerId === NO_PRODUCER_ID
      ? {}
      : {
          producerId: nextProducerId,
          producerEpoch: 0,
          lastProducerId: producerId,
          nextProducerId: NO_PRODUCER_ID,
        };
  return transaction.prepare({ ...another, state, topics: [], lastUpdateTimestamp: now });
}
