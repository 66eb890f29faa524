/** Aborts timed-out transactions and expires unused transactional ids [TXN-30, TXN-31]. */

import { ErrorCode } from "../../../../protocol/errors.ts";
import type { Micros, Timer } from "../../../../sim/index.ts";
import type { TransactionsScanned } from "../../duty-steps.ts";
import type { TransactionTimeoutChecked } from "../steps.ts";
import { assertIdsExpired, assertMayExpire } from "./assertions.ts";
import type { TransactionEnding } from "./transaction-ending.ts";
import type { TransactionLog } from "./transaction-log.ts";
import type { Transaction } from "./transaction-state.ts";
import type { OwnedPartition, TransactionParts, TransactionTable } from "./transaction-table.ts";

export class TransactionExpiry {
  readonly #parts: TransactionParts;
  readonly #table: TransactionTable;
  readonly #log: TransactionLog;
  readonly #ending: TransactionEnding;
  readonly #timeouts: Timer;
  readonly #expiry: Timer;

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
    this.#timeouts = parts.context.timer(() => this.#abortTimedOut());
    this.#expiry = parts.context.timer(() => this.#removeExpired());
  }

  /** Starts the timers when the broker first becomes a coordinator. */
  start(): void {
    if (this.#timeouts.armed) return;
    const { context } = this.#parts;
    this.#timeouts.set(context.firstDelay(this.#timeoutPeriod));
    this.#expiry.set(context.firstDelay(this.#expiryPeriod));
  }

  stop(): void {
    this.#timeouts.cancel();
    this.#expiry.cancel();
  }

  get #timeoutPeriod(): Micros {
    const key = "transaction.abort.timed.out.transaction.cleanup.interval.ms";
    return this.#parts.config[key] * 1000;
  }

  get #expiryPeriod(): Micros {
    const key = "transaction.remove.expired.transaction.cleanup.interval.ms";
    return this.#parts.config[key] * 1000;
  }

  /** Uses this broker's clock, although another coordinator may have set the start time. */
  #abortTimedOut(): void {
    const { context, decisions, brokerId } = this.#parts;
    const now = context.wallMillis();
    for (const { home, transaction } of this.#table.all) {
      // A transaction with a pending transition waits for the next check.
      if (!transaction.is("Ongoing") || transaction.pending !== null) continue;
      const { startTimestamp, timeoutMs } = transaction.current;
      const isAborted = startTimestamp + timeoutMs < now && decisions.abortsOverdue();
      context.observeStep<TransactionTimeoutChecked>({
        kind: "TransactionTimeoutChecked",
        broker: brokerId,
        transactionalId: transaction.id,
        ageMs: now - startTimestamp,
        timeoutMs,
        isAborted,
      });
      if (isAborted) this.#ending.fence(home, transaction, () => {});
    }
    context.observeStep<TransactionsScanned>({ kind: "TransactionsScanned" });
    if (decisions.checksTimeoutsAgain()) this.#timeouts.set(this.#timeoutPeriod);
  }

  #removeExpired(): void {
    const now = this.#parts.context.wallMillis();
    const expiration = this.#parts.config["transactional.id.expiration.ms"];
    const kept = new Set(this.#table.all.map(({ transaction }) => transaction));
    for (const { home, transaction } of this.#table.all) {
      if (!transaction.is("Empty", "CompleteCommit", "CompleteAbort")) continue;
      const { lastUpdateTimestamp } = transaction.current;
      if (transaction.pending !== null || lastUpdateTimestamp + expiration > now) continue;
      assertMayExpire(this.#parts.context, transaction, expiration);
      kept.delete(transaction);
      this.#remove(home, transaction);
    }
    assertIdsExpired(this.#parts.context, kept, expiration);
    this.#expiry.set(this.#expiryPeriod);
  }

  #remove(home: OwnedPartition, transaction: Transaction): void {
    transaction.prepare({ state: "Dead" });
    this.#log.remove(home, transaction.id, (errorCode) => {
      if (!this.#table.still(transaction, home.epoch)) return;
      if (errorCode === ErrorCode.NONE) home.transactions.delete(transaction.id);
      else transaction.pending = null;
    });
  }
}
