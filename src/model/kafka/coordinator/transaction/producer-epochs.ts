/**
 * InitProducerId with a transactional id: assigns the producer id and epoch and fences the previous
 * producer [TXN-10..12].
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../../protocol/messages/transactions.ts";
import { assertInitialized } from "./assertions.ts";
import type { TransactionEnding } from "./transaction-ending.ts";
import type { TransactionLog } from "./transaction-log.ts";
import {
  isExhausted,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  Transaction,
  type TransactionRecord,
} from "./transaction-state.ts";
import { reportRequest } from "./transaction-steps.ts";
import type { OwnedPartition, TransactionParts, TransactionTable } from "./transaction-table.ts";

type Respond = (response: InitProducerIdResponse) => void;
/** The current and previous producer id and epoch. */
type Identity = Pick<
  TransactionRecord,
  "producerId" | "producerEpoch" | "lastProducerId" | "lastProducerEpoch"
>;

export class ProducerEpochs {
  readonly #parts: TransactionParts;
  readonly #table: TransactionTable;
  readonly #log: TransactionLog;
  readonly #ending: TransactionEnding;

  constructor(
    parts: TransactionParts,
    table: TransactionTable,
    log: TransactionLog,
    ending: TransactionEnding,
  ) {
    this.#parts = parts;
    this.#table = table;
    this.#log = log;
    this.#ending = ending;
  }

  init(request: InitProducerIdRequest, respond: Respond): void {
    const { producerId, producerEpoch, transactionTimeoutMs } = request;
    const transactionalId = request.transactionalId ?? "";
    const half = (producerId === NO_PRODUCER_ID) !== (producerEpoch === NO_PRODUCER_EPOCH);
    if (transactionalId === "" || half) {
      respond(rejection(ErrorCode.INVALID_REQUEST));
      return;
    }
    const most = this.#parts.config["transaction.max.timeout.ms"];
    if (transactionTimeoutMs > most || transactionTimeoutMs <= 0) {
      respond(rejection(ErrorCode.INVALID_TRANSACTION_TIMEOUT));
      return;
    }
    const home = this.#table.home(transactionalId);
    const transaction =
      typeof home === "number" ? home : this.#find(home, transactionalId, transactionTimeoutMs);
    if (typeof home === "number" || typeof transaction === "number") {
      respond(rejection(transaction as number));
      return;
    }
    const expected = producerId === NO_PRODUCER_ID ? null : { producerId, producerEpoch };
    const rejected = admission(transaction, expected);
    if (rejected !== ErrorCode.NONE) respond(rejection(rejected));
    else if (transaction.is("Ongoing") && this.#parts.decisions.abortsOnInit()) {
      // The client retries and then gets an epoch above the fencing epoch.
      this.#ending.fence(home, transaction, (errorCode) => {
        const none = errorCode === ErrorCode.NONE;
        respond(rejection(none ? ErrorCode.CONCURRENT_TRANSACTIONS : errorCode));
      });
    } else this.#raise(home, transaction, expected, transactionTimeoutMs, respond);
  }

  /** An unknown id is added to the cache before anything is logged. */
  #find(home: OwnedPartition, id: string, timeoutMs: number): Transaction | number {
    const known = home.transactions.get(id);
    if (known !== undefined) return known;
    const producerId = this.#parts.nextProducerId();
    if (producerId === null) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    const transaction = new Transaction(id, {
      state: "Empty",
      producerId,
      producerEpoch: NO_PRODUCER_EPOCH,
      lastProducerId: NO_PRODUCER_ID,
      lastProducerEpoch: NO_PRODUCER_EPOCH,
      nextProducerId: NO_PRODUCER_ID,
      transactionVersion: 0,
      timeoutMs,
      topics: [],
      startTimestamp: -1,
      lastUpdateTimestamp: this.#parts.context.wallMillis(),
    });
    home.transactions.set(id, transaction);
    return transaction;
  }

  #raise(
    home: OwnedPartition,
    transaction: Transaction,
    expected: Expected | null,
    timeoutMs: number,
    respond: Respond,
  ): void {
    const identity = this.#next(transaction.current, expected);
    assertInitialized(this.#parts.context, transaction.current, expected?.producerEpoch, identity);
    if (typeof identity === "number") {
      respond(rejection(identity));
      return;
    }
    const empty = { state: "Empty", topics: [], startTimestamp: -1 } as const;
    const next = transaction.prepare({
      ...identity,
      // A transaction that was not aborted stays open.
      ...(transaction.is("Ongoing") ? { state: "Ongoing" } : empty),
      timeoutMs,
      lastUpdateTimestamp: this.#parts.context.wallMillis(),
    });
    const transactionVersion = this.#parts.config["transaction.version"];
    this.#log.append(home, transaction, next, (errorCode) => {
      const { producerId, producerEpoch } = next;
      if (errorCode === ErrorCode.NONE) {
        const producer = { transactionalId: transaction.id, producerId, producerEpoch };
        reportRequest(this.#parts, producer, {
          step: "initialized",
          isNewProducer: expected === null,
        });
      }
      respond(
        errorCode === ErrorCode.NONE
          ? { errorCode, producerId, producerEpoch, transactionVersion }
          : rejection(errorCode),
      );
    });
  }

  #next(current: TransactionRecord, expected: Expected | null): Identity | number {
    const { producerId, producerEpoch, lastProducerId, lastProducerEpoch } = current;
    const isCurrent = expected === null || expected.producerEpoch === producerEpoch;
    if (isExhausted(producerEpoch) && isCurrent) {
      const fresh = this.#parts.nextProducerId();
      if (fresh === null) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      return {
        producerId: fresh,
        producerEpoch: 0,
        lastProducerId: producerId,
        lastProducerEpoch: expected === null ? NO_PRODUCER_EPOCH : producerEpoch,
      };
    }
    if (isCurrent || producerEpoch === NO_PRODUCER_EPOCH) {
      return {
        producerId,
        producerEpoch: producerEpoch + 1,
        lastProducerId,
        lastProducerEpoch: expected === null ? NO_PRODUCER_EPOCH : producerEpoch,
      };
    }
    // This is a retry after a lost response, so return the same result.
    if (expected.producerEpoch === lastProducerEpoch) {
      return { producerId, producerEpoch, lastProducerId, lastProducerEpoch };
    }
    return ErrorCode.PRODUCER_FENCED;
  }
}

interface Expected {
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Returns NONE or the error that rejects InitProducerId [TXN-11]. */
function admission(transaction: Transaction, expected: Expected | null): number {
  if (transaction.pending !== null) return ErrorCode.CONCURRENT_TRANSACTIONS;
  const { producerId, producerEpoch, lastProducerId } = transaction.current;
  if (expected !== null && producerEpoch !== NO_PRODUCER_EPOCH) {
    const former = expected.producerId === lastProducerId && isExhausted(expected.producerEpoch);
    if (expected.producerId !== producerId && !former) return ErrorCode.PRODUCER_FENCED;
  }
  const decided = transaction.is("PrepareCommit", "PrepareAbort");
  return decided ? ErrorCode.CONCURRENT_TRANSACTIONS : ErrorCode.NONE;
}

function rejection(errorCode: number): InitProducerIdResponse {
  const nobody = { producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
  return { errorCode, ...nobody, transactionVersion: 0 };
}
