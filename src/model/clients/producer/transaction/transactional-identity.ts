/**
 * A transactional producer's sequence rules [TXN-66]. They match the idempotent producer's, except
 * that only the coordinator bumps the epoch, after an abort.
 */

import { ErrorCode, errorName, isRetriable } from "../../../../protocol/errors.ts";
import type { ProcessContext } from "../../../../sim/index.ts";
import { ClientErrorCode } from "../../errors.ts";
import type { PartitionQueue, ProducerBatch } from "../partition-queue.ts";
import { ProducerIdentity } from "../producer-id.ts";

/** The part of the transaction manager that the sequence rules need. */
export interface SequencedTransaction {
  /** True if the partition has been added to the transaction. */
  mayDrain(topic: string, partition: number): boolean;
  /** A batch failed or its sequence is unresolved. */
  batchFailed(code: string): void;
}

export class TransactionalIdentity extends ProducerIdentity {
  readonly #transactions: SequencedTransaction;

  constructor(context: ProcessContext, clientId: string, transactions: SequencedTransaction) {
    super(context, clientId);
    this.#transactions = transactions;
  }

  /** The partition's sequences cannot be resolved, so the transaction must abort. */
  override requestEpochBump(_partition: PartitionQueue): void {
    this.#transactions.batchFailed(errorName(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER));
  }

  override mayDrain(partition: PartitionQueue, head: ProducerBatch): boolean {
    const { topic, partition: index } = partition;
    return this.#transactions.mayDrain(topic, index) && super.mayDrain(partition, head);
  }

  override sequence(batch: ProducerBatch): void {
    batch.isTransactional = true;
    super.sequence(batch);
  }

  /** Later batches move down to close the sequence gap. */
  override rejected(batch: ProducerBatch, errorCode: number, retriesLeft: boolean): void {
    batch.partition.removeSequenced(batch);
    if (retriesLeft && batch.producerEpoch === batch.partition.producerEpoch) {
      batch.partition.closeGap(batch);
    }
    this.#transactions.batchFailed(errorName(errorCode));
  }

  override expired(batch: ProducerBatch): void {
    super.expired(batch);
    this.#transactions.batchFailed(ClientErrorCode.TIMEOUT);
  }

  override mayRetry(batch: ProducerBatch, errorCode: number, logStartOffset: number): boolean {
    const { partition } = batch;
    if (errorCode === ErrorCode.UNKNOWN_PRODUCER_ID) {
      if (logStartOffset === -1 || batch.sequenceReset) return true;
      // The producer's state was deleted with the head of the log, so restart the sequences in the
      // same transaction.
      if (partition.lastAckedOffset >= logStartOffset) return false;
      partition.restartSequences(this.producerId, this.producerEpoch);
      return true;
    }
    if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
      const early = batch.sequenceReset || !partition.isNextSequence(batch.baseSequence);
      return partition.unresolvedBefore === -1 && early;
    }
    return isRetriable(errorCode);
  }
}
