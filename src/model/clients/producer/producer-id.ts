/**
 * The idempotent producer's id, epoch and sequence rules [PRD-10 to PRD-13].
 *
 * It decides which failed batches are retried, when a partition's sequences are unresolved, and
 * when the epoch is bumped. `TransactionalIdentity` adapts these rules for transactions.
 */

import { ErrorCode, isRetriable } from "../../../protocol/errors.ts";
import type { ProcessContext } from "../../../sim/index.ts";
import { observe } from "../observe.ts";
import { assertSequenced } from "./assertions.ts";
import { PRODUCER, type ProducerDecisions } from "./decisions.ts";
import type { PartitionQueue, ProducerBatch } from "./partition-queue.ts";

/** Epochs are 16-bit; beyond the largest one a new producer id is needed [PRD-13]. */
export const MAX_PRODUCER_EPOCH = 32_767;

export class ProducerIdentity {
  readonly #context: ProcessContext;
  readonly #clientId: string;
  /** -1 until InitProducerId succeeds [PRD-11]. */
  producerId = -1;
  producerEpoch = -1;
  /** The partitions that requested an epoch bump. */
  readonly #toRestart: PartitionQueue[] = [];
  readonly #unresolved: PartitionQueue[] = [];
  /** An epoch bump is needed, but no partition has to be renumbered immediately. */
  #bumpRequested = false;

  readonly #decisions: Pick<ProducerDecisions, "restartsIdle">;

  constructor(
    context: ProcessContext,
    clientId: string,
    decisions: Pick<ProducerDecisions, "restartsIdle"> = PRODUCER,
  ) {
    this.#context = context;
    this.#decisions = decisions;
    this.#clientId = clientId;
  }

  get assigned(): boolean {
    return this.producerId >= 0;
  }

  /** Applies an InitProducerId response. Partitions switch at their next drain. */
  assign(producerId: number, producerEpoch: number): void {
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    observe(this.#context, {
      kind: "ProducerIdAssigned",
      producer: this.#clientId,
      producerId,
      producerEpoch,
    });
    this.#restart();
  }

  /** Adopts a new epoch from the coordinator. All sequences restart at 0 and are resolved. */
  renew(producerId: number, producerEpoch: number): void {
    for (const partition of this.#unresolved.slice()) this.#markResolved(partition);
    this.assign(producerId, producerEpoch);
  }

  /** Called before each drain. Resolves sequences where possible, then bumps the epoch if requested. */
  maintain(): void {
    if (this.#unresolved.length > 0) this.#resolve();
    if ((this.#toRestart.length === 0 && !this.#bumpRequested) || !this.assigned) return;
    this.#bumpRequested = false;
    if (this.producerEpoch >= MAX_PRODUCER_EPOCH) {
      this.producerId = -1;
      this.producerEpoch = -1;
    } else this.assign(this.producerId, this.producerEpoch + 1);
  }

  #restart(): void {
    for (const partition of this.#toRestart) {
      partition.restartSequences(this.producerId, this.producerEpoch);
      if (partition.unresolvedBefore !== -1) this.#markResolved(partition);
    }
    this.#toRestart.length = 0;
  }

  /** Requests an epoch bump, after which the partition's sequences restart at 0. */
  requestEpochBump(partition: PartitionQueue): void {
    if (!this.#toRestart.includes(partition)) this.#toRestart.push(partition);
  }

  #resolve(): void {
    for (const partition of this.#unresolved.slice()) {
      if (partition.sequenced.length > 0) continue;
      // If a later batch succeeded, the unresolved one must have been written, so no bump is
      // needed.
      if (!partition.isNextSequence(partition.nextSequence)) this.requestEpochBump(partition);
      this.#markResolved(partition);
    }
  }

  #markResolved(partition: PartitionQueue): void {
    const place = this.#unresolved.indexOf(partition);
    this.#context.assert(place >= 0, "only unresolved sequences are resolved");
    partition.unresolvedBefore = -1;
    this.#unresolved.splice(place, 1);
  }

  #markUnresolved(batch: ProducerBatch): void {
    const { partition } = batch;
    const next = (batch.lastSequence + 1) & 0x7fffffff;
    const known = partition.unresolvedBefore;
    if (known === -1) this.#unresolved.push(partition);
    if (known === -1 || ((next - known) & 0x7fffffff) < 0x40000000) {
      partition.unresolvedBefore = next;
    }
  }

  /** May the first waiting batch of the partition be sent now [PRD-11]? */
  mayDrain(partition: PartitionQueue, head: ProducerBatch): boolean {
    const { sequenced } = partition;
    if (head.baseSequence < 0) {
      if (partition.unresolvedBefore !== -1) return false;
      return sequenced.length === 0 || !this.#stale(partition);
    }
    // Retries go one at a time, the smallest sequence first.
    return sequenced.length === 0 || sequenced[0] === head;
  }

  #stale(partition: PartitionQueue): boolean {
    return (
      partition.producerEpoch !== this.producerEpoch || partition.producerId !== this.producerId
    );
  }

  /** Assigns the next sequences to a batch that is drained for the first time. */
  sequence(batch: ProducerBatch): void {
    const { partition } = batch;
    if (this.#stale(partition)) {
      const { nextSequence } = partition;
      partition.restartSequences(this.producerId, this.producerEpoch);
      if (!this.#decisions.restartsIdle()) partition.nextSequence = nextSequence;
    }
    batch.setSequence(this.producerId, this.producerEpoch, partition.nextSequence);
    partition.nextSequence = (partition.nextSequence + batch.records.length) & 0x7fffffff;
    partition.addSequenced(batch);
    assertSequenced(this.#context, batch);
  }

  /** The broker has appended the batch, even if it was already reported as failed. */
  completed(batch: ProducerBatch, offset: number): void {
    const { partition } = batch;
    partition.removeSequenced(batch);
    // The batch failed earlier and the partition has moved to a new epoch.
    if (batch.producerEpoch !== partition.producerEpoch) return;
    const last = batch.lastSequence;
    if (((last - partition.lastAckedSequence) & 0x7fffffff) < 0x40000000) {
      partition.lastAckedSequence = last;
    }
    const lastOffset = offset + batch.records.length - 1;
    if (offset >= 0 && lastOffset > partition.lastAckedOffset) {
      partition.lastAckedOffset = lastOffset;
    }
  }

  /** A retry loses its sequence, and gets the next one of a new epoch. */
  forgetSequence(batch: ProducerBatch): void {
    batch.partition.removeSequenced(batch);
    batch.setSequence(-1, -1, -1);
    this.#bumpRequested = true;
  }

  /**
   * The batch failed with an error or a lost response. If its retries are exhausted, its sequences
   * are never resolved and the next batch hits the gap (known weakness) [PRD-12].
   */
  rejected(batch: ProducerBatch, errorCode: number, retriesLeft: boolean): void {
    const { partition } = batch;
    partition.removeSequenced(batch);
    if (retriesLeft || errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
      this.requestEpochBump(partition);
    }
  }

  /**
   * The batch expired. Its sequences are marked unresolved only if it had been retried (known
   * weakness) [PRD-12].
   */
  expired(batch: ProducerBatch): void {
    batch.partition.removeSequenced(batch);
    if (batch.attempts > 0 && batch.baseSequence >= 0) this.#markUnresolved(batch);
  }

  /** The retry rules of [PRD-12]; may ask for an epoch bump. */
  mayRetry(batch: ProducerBatch, errorCode: number, logStartOffset: number): boolean {
    const { partition } = batch;
    if (errorCode === ErrorCode.UNKNOWN_PRODUCER_ID) {
      if (logStartOffset !== -1 && !batch.sequenceReset) this.requestEpochBump(partition);
      return true;
    }
    if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
      const unresolved = partition.unresolvedBefore !== -1;
      // An earlier batch is being retried, so this one can follow it.
      const early = batch.sequenceReset || !partition.isNextSequence(batch.baseSequence);
      if (!unresolved && early) return true;
      // A real gap: the preceding batch is not in the log.
      if (!unresolved || batch.baseSequence === partition.unresolvedBefore) {
        this.requestEpochBump(partition);
      }
      return true;
    }
    return isRetriable(errorCode);
  }
}
