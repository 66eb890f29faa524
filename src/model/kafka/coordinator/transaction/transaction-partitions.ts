/** Which partitions belong to a transaction: AddPartitionsToTxn and AddOffsetsToTxn [TXN-15, TXN-16]. */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type {
  AddedPartitions,
  AddedResults,
  AddOffsetsToTxnRequest,
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
  OfTransaction,
  TopicPartitions,
} from "../../../../protocol/messages/transactions.ts";
import { raisesEpochs } from "../../../../protocol/transaction-version.ts";
import { javaHash, OFFSETS_TOPIC } from "../../../protocol/internal-topics.ts";
import type { TransactionLog } from "./transaction-log.ts";
import { type Transaction, union } from "./transaction-state.ts";
import { reportRequest } from "./transaction-steps.ts";
import type { OwnedPartition, TransactionParts, TransactionTable } from "./transaction-table.ts";

type ErrorOf = (topic: string, partition: number) => number;

export class TransactionPartitions {
  readonly #parts: TransactionParts;
  readonly #table: TransactionTable;
  readonly #log: TransactionLog;

  constructor(parts: TransactionParts, table: TransactionTable, log: TransactionLog) {
    this.#parts = parts;
    this.#table = table;
    this.#log = log;
  }

  /** Responds once every transaction in the request has a result. */
  add(
    { transactions }: AddPartitionsToTxnRequest,
    respond: (response: AddPartitionsToTxnResponse) => void,
  ): void {
    const resultsByTransaction: AddedResults[] = [];
    let waiting = transactions.length;
    const settle = (place: number, results: AddedResults) => {
      resultsByTransaction[place] = results;
      waiting--;
      if (waiting === 0) respond({ resultsByTransaction });
    };
    for (const [place, requested] of transactions.entries()) {
      const settled = (errorOf: ErrorOf) => {
        this.#reportAdded(requested, errorOf);
        settle(place, resultsOf(requested, errorOf));
      };
      if (requested.verifyOnly) settled(this.#verify(requested));
      else this.#addChecked(requested, settled);
    }
    if (transactions.length === 0) respond({ resultsByTransaction });
  }

  /** Adds the group's partition of `__consumer_offsets` to the transaction. */
  addOffsets(request: AddOffsetsToTxnRequest, respond: (errorCode: number) => void): void {
    const { groupId } = request;
    if (groupId === "") {
      respond(ErrorCode.INVALID_GROUP_ID);
      return;
    }
    const count = this.#parts.config["offsets.topic.num.partitions"];
    const partitions = [javaHash(groupId) % count];
    const producer = { ...request, transactionVersion: 0 };
    const topics = [{ name: OFFSETS_TOPIC, partitions }];
    this.#add(producer, topics, (errorCode) => {
      this.#reportAdded({ ...request, topics }, () => errorCode);
      respond(errorCode);
    });
  }

  #reportAdded(request: OfTransaction & Pick<AddedPartitions, "topics">, errorOf: ErrorOf): void {
    const topics = request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.filter((partition) => errorOf(name, partition) === ErrorCode.NONE),
    }));
    if (topics.some(({ partitions }) => partitions.length > 0))
      reportRequest(this.#parts, request, { step: "added", topics });
  }

  /** If any partition is missing from the metadata, none is added. */
  #addChecked(requested: AddedPartitions, settled: (errorOf: ErrorOf) => void): void {
    const { metadata } = this.#parts;
    const isKnown = (topic: string, partition: number) => metadata.contains(topic, partition);
    const allKnown = requested.topics.every(({ name, partitions }) =>
      partitions.every((partition) => isKnown(name, partition)),
    );
    if (allKnown) this.#add(requested, requested.topics, (errorCode) => settled(() => errorCode));
    else {
      const { OPERATION_NOT_ATTEMPTED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
      settled((topic, partition) =>
        isKnown(topic, partition) ? OPERATION_NOT_ATTEMPTED : UNKNOWN_TOPIC_OR_PARTITION,
      );
    }
  }

  #add(
    producer: OfTransaction & { readonly transactionVersion: number },
    topics: readonly TopicPartitions[],
    respond: (errorCode: number) => void,
  ): void {
    const { transactionVersion } = producer;
    // Checked first, because the producer may already have the pending producer id [TV2-14].
    if (raisesEpochs(transactionVersion) && this.#isPending(producer.transactionalId)) {
      respond(ErrorCode.CONCURRENT_TRANSACTIONS);
      return;
    }
    const found = this.#admit(producer);
    if (typeof found === "number") {
      respond(found);
      return;
    }
    const [home, transaction] = found;
    if (transaction.pending !== null || transaction.is("PrepareCommit", "PrepareAbort")) {
      respond(ErrorCode.CONCURRENT_TRANSACTIONS);
      return;
    }
    const isOpen = transaction.is("Ongoing");
    const all = topics.every(({ name, partitions }) =>
      partitions.every((partition) => transaction.contains(name, partition)),
    );
    if (isOpen && all) {
      respond(ErrorCode.NONE);
      return;
    }
    const now = this.#parts.context.wallMillis();
    const next = transaction.prepare({
      state: "Ongoing",
      topics: union(transaction.current.topics, topics),
      transactionVersion,
      startTimestamp: isOpen ? transaction.current.startTimestamp : now,
      lastUpdateTimestamp: now,
    });
    this.#log.append(home, transaction, next, respond);
  }

  #isPending(transactionalId: string): boolean {
    const home = this.#table.home(transactionalId);
    if (typeof home === "number") return false;
    return (home.transactions.get(transactionalId)?.pending ?? null) !== null;
  }

  /** Verification: a partition leader asks before it accepts a transaction's first record. */
  #verify(requested: AddedPartitions): ErrorOf {
    const found = this.#admit(requested);
    if (typeof found === "number") return () => found;
    const [, transaction] = found;
    if (transaction.is("PrepareCommit", "PrepareAbort")) {
      return () => ErrorCode.CONCURRENT_TRANSACTIONS;
    }
    return (topic, partition) =>
      transaction.contains(topic, partition) ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE;
  }

  #admit(producer: OfTransaction): readonly [OwnedPartition, Transaction] | number {
    const { transactionalId, producerId, producerEpoch } = producer;
    if (transactionalId === "") return ErrorCode.INVALID_REQUEST;
    const home = this.#table.home(transactionalId);
    if (typeof home === "number") return home;
    const transaction = home.transactions.get(transactionalId);
    if (transaction === undefined || transaction.current.producerId !== producerId) {
      return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    }
    const fenced = transaction.current.producerEpoch !== producerEpoch;
    return fenced ? ErrorCode.PRODUCER_FENCED : [home, transaction];
  }
}

function resultsOf({ transactionalId, topics }: AddedPartitions, errorOf: ErrorOf): AddedResults {
  return {
    transactionalId,
    topicResults: topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({
        partitionIndex,
        partitionErrorCode: errorOf(name, partitionIndex),
      })),
    })),
  };
}
