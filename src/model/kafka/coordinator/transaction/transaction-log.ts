/**
 * The coordinator's access to `__transaction_state`: two-phase state transitions [TXN-4] and
 * reading whole partitions.
 */

import { ErrorCode } from "../../../../protocol/errors.ts";
import { type Bytes, newBatch, type Record, recordAt } from "../../../../protocol/records.ts";
import { TRANSACTIONS_TOPIC } from "../../../protocol/internal-topics.ts";
import { reportStep } from "../../replica/replica-steps.ts";
import { assertMayWrite } from "./assertions.ts";
import type { TransactionChanged } from "./observations.ts";
import { transactionKey, transactionValue } from "./transaction-records.ts";
import type { Transaction, TransactionRecord } from "./transaction-state.ts";
import type { OwnedPartition, TransactionParts, TransactionTable } from "./transaction-table.ts";

const ALL = -1;

const READ_BYTES = 5_242_880;

export class TransactionLog {
  readonly #parts: TransactionParts;
  readonly #table: TransactionTable;
  readonly #format: number;

  constructor(parts: TransactionParts, table: TransactionTable) {
    this.#parts = parts;
    this.#table = table;
    this.#format = parts.config["transaction.version"] === 0 ? 0 : 1;
  }

  /**
   * Writes a prepared transition and completes it once replicated. A failure clears the pending
   * state unless the caller retries (`repeats`). The record may still be committed, and the next
   * coordinator then sees it (known weakness).
   */
  append(
    home: OwnedPartition,
    transaction: Transaction,
    next: TransactionRecord,
    done: (errorCode: number) => void,
    repeats: (errorCode: number) => boolean = () => false,
  ): void {
    if (!this.#table.still(transaction, home.epoch)) {
      done(ErrorCode.NOT_COORDINATOR);
      return;
    }
    assertMayWrite(this.#parts.context, transaction, next);
    const entry = {
      key: transactionKey(transaction.id),
      value: transactionValue(next, this.#format),
    };
    const acks = this.#parts.decisions.acksOfDecision();
    // The append timeout is the transaction timeout [TXN-1].
    this.#write(home.partition, entry, acks, next.timeoutMs, (appended) => {
      const errorCode = coordinatorError(appended);
      if (!this.#table.still(transaction, home.epoch)) {
        done(errorCode === ErrorCode.NONE ? ErrorCode.NOT_COORDINATOR : errorCode);
        return;
      }
      if (errorCode === ErrorCode.NONE) this.#complete(home, transaction, next);
      else if (!repeats(errorCode) && this.#parts.decisions.freesAfterFailure()) {
        transaction.pending = null;
      }
      done(errorCode);
    });
  }

  #complete(home: OwnedPartition, transaction: Transaction, next: TransactionRecord): void {
    const from = transaction.current.state;
    transaction.complete(next);
    const fact: TransactionChanged = {
      kind: "TransactionChanged",
      broker: this.#parts.brokerId,
      home: home.partition,
      coordinatorEpoch: home.epoch,
      transactionalId: transaction.id,
      from,
      to: next.state,
      producerId: next.producerId,
      producerEpoch: next.producerEpoch,
      topics: next.topics,
      startTimestamp: next.startTimestamp,
    };
    this.#parts.context.observe(fact);
  }

  /** Writes the tombstone of an expired transactional id [TXN-31]. */
  remove(home: OwnedPartition, transactionalId: string, done: (errorCode: number) => void): void {
    const entry = { key: transactionKey(transactionalId), value: null };
    const timeoutMs = this.#parts.config["request.timeout.ms"];
    this.#write(home.partition, entry, ALL, timeoutMs, (code) => done(coordinatorError(code)));
  }

  #write(
    partition: number,
    entry: { readonly key: Bytes; readonly value: Bytes | null },
    acks: number,
    timeoutMs: number,
    appended: (errorCode: number) => void,
  ): void {
    const { context, replicas } = this.#parts;
    const timestamp = context.wallMillis();
    const records = newBatch({ records: [{ timestamp, ...entry, headers: [] }] });
    const partitionData = [{ index: partition, records }];
    const topicData = [{ name: TRANSACTIONS_TOPIC, partitionData }];
    replicas.produce(
      { transactionalId: null, acks, timeoutMs, transactionVersion: 0, topicData },
      (response) => {
        const result = response?.responses[0]?.partitionResponses[0];
        const log = replicas.partition(TRANSACTIONS_TOPIC, partition)?.log;
        if (result?.errorCode === ErrorCode.NONE && log !== undefined)
          reportStep(log, { kind: "CoordinatorWriteCompleted", offset: result.baseOffset });
        appended(result?.errorCode ?? ErrorCode.NONE);
      },
      () => appended(ErrorCode.UNKNOWN_SERVER_ERROR),
    );
  }

  /** Reads the whole log, including unreplicated records [TXN-32]. */
  *read(partition: number): Generator<Record> {
    const log = this.#parts.replicas.partition(TRANSACTIONS_TOPIC, partition)?.log;
    if (log === undefined) return;
    const end = log.logEndOffset;
    for (let at = log.logStartOffset; at < end; ) {
      const batches = log.read(at, end, READ_BYTES, true);
      if (batches === null || batches.length === 0) return;
      for (const batch of batches) {
        at = batch.baseOffset + batch.lastOffsetDelta + 1;
        for (let i = 0; i < batch.records.length; i++) {
          const record = recordAt(batch, i);
          if (record !== null) yield record;
        }
      }
    }
    reportStep(log, { kind: "CoordinatorLogRead", endOffset: end });
  }
}

/** Maps a log append error to the error that the coordinator returns [TXN-4]. */
function coordinatorError(errorCode: number): number {
  switch (errorCode) {
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.NOT_ENOUGH_REPLICAS:
    case ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case ErrorCode.REQUEST_TIMED_OUT:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    case ErrorCode.NOT_LEADER_OR_FOLLOWER:
    case ErrorCode.KAFKA_STORAGE_ERROR:
      return ErrorCode.NOT_COORDINATOR;
    case ErrorCode.MESSAGE_TOO_LARGE:
    case ErrorCode.RECORD_LIST_TOO_LARGE:
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    default:
      return errorCode;
  }
}
