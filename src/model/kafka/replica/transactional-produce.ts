/**
 * Verifies transactions before their batches are appended [TXN-50, TXN-51, PID-7]. A batch that
 * opens a transaction on a partition needs the coordinator's confirmation. With transaction version
 * 2 this also adds the partition to the transaction [TV2-20].
 */

import { ErrorCode } from "../../../protocol/errors.ts";
import type { ProduceRequest } from "../../../protocol/messages/data.ts";
import type { OfTransaction, TopicPartitions } from "../../../protocol/messages/transactions.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { raisesEpochs } from "../../../protocol/transaction-version.ts";
import { MILLISECOND, type Micros, type ProcessContext } from "../../../sim/index.ts";
import type { Appender } from "../log/appender.ts";
import type { VerificationGuard, VerifiedBatch } from "../log/verifications.ts";
import type { ReplicaManagerOptions } from "./environment.ts";
import type { PartitionTable } from "./partition-table.ts";
import type { ErrorOf, TransactionVerifier } from "./transaction-verifier.ts";

/** Returns a partition's appender, or the error that rejects its batch. */
export type Appenders = (topic: string, partition: number) => Appender | number;

/**
 * `add.partitions.to.txn.retry.backoff.ms` and its maximum, used while the previous transaction
 * completes.
 */
const JOIN_PAUSE = 20 * MILLISECOND;
const JOIN_PATIENCE = 100 * MILLISECOND;

type Identity = Pick<RecordBatch, "producerId" | "producerEpoch" | "baseSequence">;
type RequestedTransaction = OfTransaction & { readonly transactionVersion: number };

interface Unverified {
  readonly topic: string;
  readonly partition: number;
  readonly guard: VerificationGuard;
}

export class TransactionalProduce {
  readonly #context: ProcessContext;
  readonly #table: PartitionTable;
  readonly #verifier: TransactionVerifier;
  readonly #verifies: boolean;

  constructor(
    options: ReplicaManagerOptions,
    table: PartitionTable,
    verifier: TransactionVerifier,
  ) {
    this.#context = options.context;
    this.#table = table;
    this.#verifier = verifier;
    const configured = options.config["transaction.partition.verification.enable"];
    this.#verifies = options.decisions.verifiesTransactions(configured);
  }

  /** Calls `go` once, synchronously if no verification is needed. */
  admit(request: ProduceRequest, go: (appenders: Appenders) => void): void {
    this.#admit(request, this.#context.now(), go);
  }

  #admit(request: ProduceRequest, since: Micros, go: (appenders: Appenders) => void): void {
    const { transactionalId, transactionVersion, topicData } = request;
    let first: RecordBatch | null = null;
    const unverified: Unverified[] = [];
    const rejected: Rejected[] = [];
    for (const { name: topic, partitionData } of topicData) {
      for (const { index: partition, records } of partitionData) {
        if (!records.isTransactional) continue;
        first ??= records;
        const { producerId, producerEpoch } = first;
        if (records.producerId !== producerId || records.producerEpoch !== producerEpoch) {
          go(() => ErrorCode.INVALID_PRODUCER_ID_MAPPING);
          return;
        }
        const guard = this.#guard(topic, partition, { ...identityOf(records), transactionVersion });
        if (typeof guard === "number") rejected.push({ topic, partition, errorCode: guard });
        else if (guard !== null) unverified.push({ topic, partition, guard });
      }
    }
    if (first === null || unverified.length === 0) {
      go(except(rejected, () => (this.#verifies ? UNASKED : UNCHECKED)));
      return;
    }
    const { producerId, producerEpoch } = first;
    const of = { transactionalId: transactionalId ?? "", producerId, producerEpoch };
    const joins = raisesEpochs(transactionVersion);
    this.#request({ ...of, transactionVersion }, unverified, (errorOf, appenders) => {
      const isEarly = unverified.some(
        ({ topic, partition }) => errorOf(topic, partition) === ErrorCode.CONCURRENT_TRANSACTIONS,
      );
      // Retry here, because the producer would back off longer and resend the records [TV2-21].
      if (joins && isEarly && this.#context.now() - since < JOIN_PATIENCE) {
        this.#context.after(JOIN_PAUSE, () => this.#admit(request, since, go));
      } else go(except(rejected, appenders));
    });
  }

  /** Like `admit`, for a coordinator's write to one partition [TXN-67]. */
  admitOne(
    { transactionalId, producerId, producerEpoch, transactionVersion }: RequestedTransaction,
    topic: string,
    partition: number,
    go: (appender: Appender | number) => void,
  ): void {
    const transaction = { transactionalId, producerId, producerEpoch, transactionVersion };
    const guard = this.#guard(topic, partition, { ...transaction, baseSequence: 0 });
    if (guard === null) go(this.#verifies ? COORDINATOR : { ...COORDINATOR, needsGuard: false });
    else if (typeof guard === "number") go(guard);
    else {
      this.#request(transaction, [{ topic, partition, guard }], (_, appenders) => {
        const appender = appenders(topic, partition);
        go(typeof appender === "number" ? appender : { ...appender, isCoordinator: true });
      });
    }
  }

  /**
   * Returns a guard or an error code; null if the transaction is already open or this broker is not
   * the leader.
   */
  #guard(topic: string, index: number, batch: VerifiedBatch): VerificationGuard | number | null {
    const partition = this.#table.get(topic, index);
    const needsCoordinator = this.#verifies || raisesEpochs(batch.transactionVersion);
    if (!needsCoordinator || partition === undefined || !partition.isLeader) return null;
    const { producers, identity } = partition.log;
    return producers.beginVerification(batch, this.#context.wallMillis(), identity.decisions);
  }

  #request(
    transaction: RequestedTransaction,
    unverified: readonly Unverified[],
    go: (errorOf: ErrorOf, appenders: Appenders) => void,
  ): void {
    const { transactionVersion } = transaction;
    const topics = new Map<string, number[]>();
    for (const { topic, partition } of unverified) {
      const partitions = topics.get(topic);
      if (partitions === undefined) topics.set(topic, [partition]);
      else partitions.push(partition);
    }
    const requested: TopicPartitions[] = [];
    for (const [name, partitions] of topics) requested.push({ name, partitions });
    const verifyOnly = !raisesEpochs(transactionVersion);
    this.#verifier.ask({ ...transaction, verifyOnly, topics: requested }, (errorOf) => {
      go(errorOf, (topic, partition) => {
        const one = unverified.find(
          (other) => other.topic === topic && other.partition === partition,
        );
        if (one === undefined) return UNASKED;
        const errorCode = errorOf(topic, partition);
        if (errorCode !== ErrorCode.NONE) return errorCode;
        const needsGuard = this.#verifies;
        return { isCoordinator: false, needsGuard, guard: one.guard, transactionVersion };
      });
    });
  }
}

const UNASKED: Appender = Object.freeze({
  isCoordinator: false,
  needsGuard: true,
  guard: null,
  transactionVersion: 0,
});
/** Before 3.6 any batch could open a transaction. */
const UNCHECKED: Appender = Object.freeze({ ...UNASKED, needsGuard: false });
/** Markers, and offsets of a transaction that is open on their partition. */
export const COORDINATOR: Appender = Object.freeze({ ...UNASKED, isCoordinator: true });

interface Rejected {
  readonly topic: string;
  readonly partition: number;
  readonly errorCode: number;
}

function except(rejected: readonly Rejected[], appenders: Appenders): Appenders {
  return (topic, partition) =>
    rejected.find((one) => one.topic === topic && one.partition === partition)?.errorCode ??
    appenders(topic, partition);
}

function identityOf({ producerId, producerEpoch, baseSequence }: RecordBatch): Identity {
  return { producerId, producerEpoch, baseSequence };
}

/**
 * Maps a verification error to what the producer sees. Transient errors become ones that old
 * producers also retry [TXN-51]. Producers with transaction version 2 understand
 * CONCURRENT_TRANSACTIONS.
 */
export function producerError(errorCode: number, transactionVersion: number): number {
  switch (errorCode) {
    case ErrorCode.PRODUCER_FENCED:
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      return raisesEpochs(transactionVersion) ? errorCode : ErrorCode.NOT_ENOUGH_REPLICAS;
    case ErrorCode.NETWORK_EXCEPTION:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.NOT_COORDINATOR:
      return ErrorCode.NOT_ENOUGH_REPLICAS;
    default:
      return errorCode;
  }
}
