/** Emits the model's observations for a real transaction coordinator, from what the probe reports of its memory. */
import type { TransactionObservation } from "../../../src/model/kafka/coordinator/transaction/observations.ts";
import type { CoordinatorState, Transaction } from "../decode/probe-reports.ts";

/**
 * With fewer in-sync replicas, a write needs no round trip, so several transitions can fall in one
 * turn and the probe misses some.
 */
export const OBSERVABLE_MIN_ISR = 2;

export class TransactionWatcher {
  readonly #broker: number;
  readonly #observe: (observation: TransactionObservation) => void;
  /** The last state of each transactional id that the coordinator has loaded or written. */
  readonly #logged = new Map<string, Transaction>();
  readonly #current = new Set<string>();
  readonly #terms = new Set<string>();
  /** A new process loads the partitions of its previous incarnation, which it may never get to serve. */
  readonly #early: CoordinatorState[] = [];

  constructor(broker: number, observe: (observation: TransactionObservation) => void) {
    this.#broker = broker;
    this.#observe = observe;
  }

  /** Called when the broker starts to lead a partition of `__transaction_state` as a registered broker. */
  leads(home: number, leaderEpoch: number): void {
    this.#terms.add(`${home}/${leaderEpoch}`);
    // The reports of earlier terms are obsolete.
    const early = this.#early
      .splice(0)
      .filter((one) => one.home !== home || one.coordinatorEpoch >= leaderEpoch);
    for (const state of early) this.reported(state);
  }

  /** True if the last state of this id has been emitted. */
  isCurrent(transactionalId: string): boolean {
    return this.#current.has(transactionalId);
  }

  reported(state: CoordinatorState): void {
    const isLeader = this.#terms.has(`${state.home}/${state.coordinatorEpoch}`);
    for (const { transactionalId } of state.transactions) {
      if (isLeader) this.#current.add(transactionalId);
      else this.#current.delete(transactionalId);
    }
    if (isLeader) this.#report(state);
    else this.#early.push(state);
  }

  #report({ home, coordinatorEpoch, isLoaded, transactions: all }: CoordinatorState): void {
    const broker = this.#broker;
    // A new id has no epoch until its first record is replicated.
    const transactions = all.filter(({ producerEpoch }) => producerEpoch >= 0);
    if (isLoaded) {
      const load = { broker, partition: home, leaderEpoch: coordinatorEpoch, transactions };
      this.#observe({ kind: "TransactionsLoaded", ...load });
    }
    for (const transaction of transactions) {
      const { state: to, updateTimestamp: _, timeoutMs: __, ...rest } = transaction;
      const before = this.#logged.get(rest.transactionalId);
      if (!isLoaded && before !== undefined && !isWritten(before, transaction)) continue;
      this.#logged.set(rest.transactionalId, transaction);
      if (isLoaded) continue;
      const change = { broker, home, coordinatorEpoch, from: before?.state ?? "Empty", to };
      this.#observe({ kind: "TransactionChanged", ...change, ...rest, mayLackPartitions: true });
    }
  }
}

/**
 * Two changes are made only in memory: a partition is removed once it has its marker, and the epoch of an
 * open transaction is bumped before its abort is written.
 */
function isWritten(before: Transaction, now: Transaction): boolean {
  if (now.state !== before.state || now.updateTimestamp !== before.updateTimestamp) return true;
  if (now.producerId !== before.producerId || now.producerEpoch < before.producerEpoch) return true;
  if (now.state === "Empty") return now.producerEpoch !== before.producerEpoch;
  const count = ({ topics }: Transaction) => topics.flatMap(({ partitions }) => partitions).length;
  return count(now) > count(before);
}
