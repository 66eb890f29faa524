/**
 * Ends transactions [TXN-20, TXN-21]: logs the outcome, responds, then sends the markers. Abandoned
 * transactions are fenced and aborted [TXN-12, TXN-30].
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type { EndTxnRequest, EndTxnResponse } from "../../../../protocol/messages/transactions.ts";
import { raisesEpochs } from "../../../../protocol/transaction-version.ts";
import { assertEndOutcome, assertMayFence } from "./assertions.ts";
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

export type Respond = (errorCode: number) => void;

interface Decision {
  readonly committed: boolean;
  /** The protocol version that ends the transaction. */
  readonly transactionVersion: number;
}

const NO_PRODUCER = { producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
/** Used only in markers. A producer gets a new id before reaching this epoch. */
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

  /** Handles EndTxn. */
  end(request: EndTxnRequest, respond: (response: EndTxnResponse) => void): void {
    const { transactionalId, committed, transactionVersion } = request;
    reportRequest(this.#parts, request, { step: "end requested", committed });
    const home = this.#table.home(transactionalId);
    const transaction =
      typeof home === "number" ? undefined : home.transactions.get(transactionalId);
    /** Returns the producer's next epoch. With version 0 the epoch does not change. */
    const reported = (errorCode: number, next?: TransactionRecord) => {
      const raised = errorCode === ErrorCode.NONE && raisesEpochs(transactionVersion);
      const { producerId, producerEpoch } = (raised ? next : undefined) ?? NO_PRODUCER;
      if (errorCode === ErrorCode.NONE)
        reportRequest(this.#parts, request, { step: "ended", committed });
      respond({ errorCode, producerId, producerEpoch });
    };
    if (transactionalId === "") reported(ErrorCode.INVALID_REQUEST);
    else if (typeof home === "number") reported(home);
    else if (transaction === undefined) reported(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    else {
      const fenced = this.#parts.decisions.errorOfFencedEnd();
      const outcome = outcomeOfEnd(transaction, request, fenced);
      assertEndOutcome(this.#parts.context, transaction, request, outcome);
      if (outcome !== "end") reported(outcome, transaction.current);
      else this.#decide(home, transaction, { committed, transactionVersion }, reported);
    }
  }

  /**
   * Bumps the epoch of an open transaction and aborts it. The producer is fenced even if the write
   * fails. `done` receives NONE once the abort is logged.
   *
   * The abort markers carry the bumped epoch, which is how the partitions learn of it:
   *
   * 1. Producer A has epoch 5, writes offset 10 in a transaction, and is paused.
   * 2. Producer B starts with the same transactional ID. The coordinator aborts with epoch 6, and
   *    the marker lands at offset 11. B retries InitProducerId and gets epoch 7.
   * 3. A resumes. The leader rejects its next batch, and the coordinator rejects its EndTxn,
   *    because both know a higher epoch than 5.
   *
   * Aborting under a new epoch prevents A from committing the rest of a transaction whose start was
   * aborted, and B from committing A's records as its own. See story `35-zombie-fenced` and the
   * variant `open-transaction-inherited`.
   */
  fence(home: OwnedPartition, transaction: Transaction, done: Respond): void {
    assertMayFence(this.#parts.context, transaction);
    const transactionVersion = this.#parts.config["transaction.version"];
    if (!this.#parts.decisions.bumpsBeforeAbort(raisesEpochs(transactionVersion))) {
      // The abort bumps the epoch, and only if it is written [TV2-13].
      this.#decide(home, transaction, { committed: false, transactionVersion }, done);
      return;
    }
    const { producerEpoch } = transaction.current;
    // An earlier fencing attempt whose write failed has already bumped the epoch.
    const epoch = transaction.fenceFailed ? producerEpoch : producerEpoch + 1;
    const lastProducerEpoch = NO_PRODUCER_EPOCH;
    transaction.current = { ...transaction.current, producerEpoch: epoch, lastProducerEpoch };
    const producer = { ...transaction.current, transactionalId: transaction.id };
    reportRequest(this.#parts, producer, { step: "fenced" });
    this.#decide(home, transaction, { committed: false, transactionVersion }, (errorCode) => {
      const here = this.#table.still(transaction, home.epoch);
      if (errorCode !== ErrorCode.NONE && here) transaction.fenceFailed = true;
      done(errorCode);
    });
  }

  /**
   * Logs the outcome. Once that record is replicated, responds and starts to write the markers
   * [TXN-21].
   *
   * Markers reach the partitions one by one, and the coordinator can fail between any two. Only its
   * log tells the successor how to finish. Suppose that the markers did not wait for it:
   *
   * 1. A transaction has written to `accounts` and `payments`. Coordinator 1 appends PrepareCommit,
   *    and sends the commit marker to `payments`.
   * 2. Coordinator 1 dies before any follower has copied its record.
   * 3. Coordinator 2 loads the transaction as Ongoing. It times out, and `accounts` gets an abort
   *    marker.
   *
   * Waiting for the append prevents a transaction from ending both ways. For the same reason the
   * producer need not wait for the markers: any successor will write them (`resume`). See stories
   * `51-late-markers` and `52-transaction-coordinator-dies`, and the variant
   * `decisions-answered-before-replication`.
   */
  #decide(
    home: OwnedPartition,
    transaction: Transaction,
    { committed, transactionVersion }: Decision,
    respond: (errorCode: number, next?: TransactionRecord) => void,
  ): void {
    const raised = raisesEpochs(transactionVersion) ? this.#raised(transaction) : {};
    if (raised === null) {
      respond(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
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
        respond(errorCode);
        return;
      }
      // The outcome is final, and the response is sent before any marker is written [TXN-21].
      const complete = prepareComplete(transaction, this.#parts.context.wallMillis());
      respond(ErrorCode.NONE, complete);
      this.#markers.begin(home, transaction, complete);
    });
  }

  /**
   * The epoch bump of transaction version 2. Returns null if a new producer id is needed but
   * unavailable.
   */
  #raised(transaction: Transaction): Partial<TransactionRecord> | null {
    const { producerEpoch, startTimestamp } = transaction.current;
    const exhausted = isExhausted(producerEpoch);
    const nextProducerId = exhausted ? this.#parts.nextProducerId() : NO_PRODUCER_ID;
    if (nextProducerId === null) return null;
    return {
      producerEpoch: Math.min(producerEpoch + 1, LAST_EPOCH),
      lastProducerEpoch: producerEpoch,
      nextProducerId,
      // An abort without an open transaction starts and ends at the same time.
      startTimestamp: transaction.is("Ongoing") ? startTimestamp : this.#parts.context.wallMillis(),
    };
  }

  /** Resends the markers of a prepared transaction after a coordinator change [TXN-32]. */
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
