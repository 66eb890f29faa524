/**
 * Tracks the transactions that the leader is verifying with their coordinator (KIP-890, part 1)
 * [TXN-50]. A batch may open a transaction only with the guard that was issued for that
 * verification.
 */

import type { RecordBatch } from "../../../protocol/records.ts";

export type VerifiedBatch = Pick<RecordBatch, "producerId" | "producerEpoch" | "baseSequence"> & {
  readonly transactionVersion: number;
};

/** Compared by identity. */
export interface VerificationGuard {
  readonly producerId: number;
}

interface Verification {
  readonly guard: VerificationGuard;
  readonly raisesEpochs: boolean;
  epoch: number;
  lowestSequence: number;
  /** Milliseconds of the broker's wall clock. */
  readonly since: number;
}

export class Verifications {
  readonly #byProducer = new Map<number, Verification>();

  /**
   * Creates a guard or returns that of an earlier attempt. A newer epoch resets the lowest
   * sequence.
   */
  begin(
    producerId: number,
    epoch: number,
    sequence: number,
    nowMillis: number,
    raisesEpochs = false,
  ): VerificationGuard {
    let known = this.#byProducer.get(producerId);
    if (known === undefined) {
      known = {
        guard: { producerId },
        epoch,
        lowestSequence: sequence,
        since: nowMillis,
        raisesEpochs,
      };
      this.#byProducer.set(producerId, known);
    } else if (epoch > known.epoch) {
      known.epoch = epoch;
      known.lowestSequence = sequence;
    } else if (epoch === known.epoch && sequence < known.lowestSequence) {
      known.lowestSequence = sequence;
    }
    return known.guard;
  }

  /**
   * True if `guard` belongs to the producer's current verification.
   *
   * Verification keeps a late batch from opening a transaction that its coordinator has already
   * ended. The coordinator's response takes time, though, and can be stale when it arrives:
   *
   * 1. A batch reaches the leader, which creates a guard and asks the coordinator. The transaction
   *    is still open, so the coordinator confirms it.
   * 2. The producer aborts. The marker overtakes the confirmation and is appended at offset 10,
   *    which removes the guard (`passed`).
   * 3. The confirmation arrives, and the batch would be appended at offset 11.
   *
   * No marker would follow it, and the last stable offset would stay at 11. Checking the guard at
   * the append prevents that hanging transaction. Story `49-hanging-transaction` and the variant
   * `partitions-not-verified` show one without any verification. Story `50-late-record` shows what
   * verification misses.
   */
  isValid(producerId: number, guard: VerificationGuard | null): boolean {
    return guard !== null && this.#byProducer.get(producerId)?.guard === guard;
  }

  /** The lowest sequence received; infinite without a verification. */
  lowestSequence(producerId: number): number {
    if (this.#byProducer.size === 0) return Number.POSITIVE_INFINITY;
    return this.#byProducer.get(producerId)?.lowestSequence ?? Number.POSITIVE_INFINITY;
  }

  /** Ends the verification when a transactional batch or marker of the producer is appended. */
  passed({ producerId, producerEpoch, isControl }: RecordBatch): void {
    const known = this.#byProducer.get(producerId);
    // A marker that bumps the epoch to the one being verified belongs to the previous transaction.
    if (isControl && known?.raisesEpochs && known.epoch === producerEpoch) return;
    this.#byProducer.delete(producerId);
  }

  expire(nowMillis: number, expirationMs: number): void {
    for (const [producerId, { since }] of this.#byProducer) {
      if (nowMillis - since >= expirationMs) this.#byProducer.delete(producerId);
    }
  }
}
