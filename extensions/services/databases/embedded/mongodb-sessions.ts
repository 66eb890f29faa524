/**
 * MongoDB sessions: snapshot transactions and retryable writes. Of two transactions that write the same
 * document, the first to write wins.
 */
import { type Catalog, MongoError } from "./mongodb-collections.ts";
import type { Document } from "./mongodb-documents.ts";

import { Unsupported } from "./mongodb-gaps.ts";

/** MongoDB's transactionLifetimeLimitSeconds. */
const LIFETIME_MS = 60_000;
const TRANSIENT = { errorLabels: ["TransientTransactionError"] };
const conflict = () =>
  new MongoError(112, "Write conflict", { codeName: "WriteConflict", ...TRANSIENT });

class Transaction {
  readonly #live: Catalog;
  readonly #snapshot: Catalog;
  /** The snapshot plus the transaction's own writes. */
  readonly view: Catalog;

  readonly startedAt: number;

  constructor(live: Catalog, now: number) {
    this.startedAt = now;
    this.#live = live;
    this.#snapshot = live.copy();
    this.view = live.copy();
  }

  /** True if its writes can be applied on top of `base`. */
  fits(base: Catalog): boolean {
    try {
      this.merged(base);
      return true;
    } catch (error) {
      if (error instanceof MongoError) return false;
      throw error;
    }
  }

  /** Applies the transaction's writes to `base`, by default the committed state. Throws on a conflict. */
  merged(base: Catalog = this.#live): Catalog {
    const merged = base.copy();
    for (const [name, { documents }] of this.view.collections) {
      const before = this.#snapshot.collection(name).documents;
      if (!merged.collection(name).merge(before, documents)) throw conflict();
    }
    return merged;
  }
}

/** State of a session's latest `txnNumber`. */
interface Latest {
  readonly number: unknown;
  /** Null if the transaction has ended or this was a single write. */
  open: Transaction | null;
  /** The response to a retry, or null if nothing has taken effect. */
  reply: Document | null;
}

export class Sessions {
  readonly #live: Catalog;
  readonly #latest = new Map<string, Latest>();

  constructor(live: Catalog) {
    this.#live = live;
  }

  abortAll(): void {
    for (const latest of this.#latest.values()) latest.open = null;
  }

  /** Calls `work` with the data visible to the command's session. Throws MongoError or Unsupported. */
  run(
    command: Document,
    now: number,
    writes: boolean,
    work: (catalog: Catalog) => Document,
  ): Document {
    for (const latest of this.#latest.values()) {
      if (latest.open !== null && now - latest.open.startedAt > LIFETIME_MS) latest.open = null;
    }
    const reply = this.#run(command, now, work);
    if (writes && !this.#open().every((open) => open.fits(this.#live))) {
      throw new Unsupported("cannot make a write wait for an open transaction");
    }
    return reply;
  }

  #open(): Transaction[] {
    return [...this.#latest.values()].flatMap(({ open }) => open ?? []);
  }

  #run(command: Document, now: number, work: (catalog: Catalog) => Document): Document {
    const { lsid, txnNumber: number, startTransaction, autocommit } = command;
    if (number === undefined) return work(this.#live);
    const session = JSON.stringify(lsid);
    let latest = this.#latest.get(session);
    if (Number(number) < Number(latest?.number)) {
      throw new MongoError(225, `Transaction ${number} is too old`, {
        codeName: "TransactionTooOld",
      });
    }
    if (latest === undefined || latest.number !== number) {
      latest = {
        number,
        open: startTransaction ? new Transaction(this.#live, now) : null,
        reply: null,
      };
      this.#latest.set(session, latest);
    }
    if (autocommit !== false) latest.reply ??= work(this.#live);
    return latest.reply ?? this.#inTransaction(latest, command, work);
  }

  #inTransaction(
    latest: Latest,
    command: Document,
    work: (catalog: Catalog) => Document,
  ): Document {
    const { open, number } = latest;
    if (open === null) {
      throw new MongoError(251, `Transaction ${number} has been aborted`, {
        codeName: "NoSuchTransaction",
        ...TRANSIENT,
      });
    }
    // Any error aborts the transaction.
    latest.open = null;
    if ("abortTransaction" in command) return { ok: 1 };
    if ("commitTransaction" in command) {
      this.#live.collections = open.merged().collections;
      latest.reply = { ok: 1 };
      return latest.reply;
    }
    const reply = work(open.view);
    const merged = open.merged();
    if (!this.#open().every((other) => other.fits(merged))) throw conflict();
    if (!("writeErrors" in reply)) latest.open = open;
    return reply;
  }
}
