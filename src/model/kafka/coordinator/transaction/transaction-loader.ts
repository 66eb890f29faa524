/**
 * Loads and unloads partitions of `__transaction_state` [TXN-32]. Unloading is immediate. Loads run
 * in sequence on one thread.
 */
import type { TransactionsLoaded, TransactionsUnloaded } from "./observations.ts";
import type { TransactionEnding } from "./transaction-ending.ts";
import type { TransactionLog } from "./transaction-log.ts";
import { readTransactionKey, readTransactionValue } from "./transaction-records.ts";
import { Transaction } from "./transaction-state.ts";
import type { TransactionParts, TransactionTable } from "./transaction-table.ts";

/** A load's duration in microseconds: a fixed cost plus a cost per record. */
const COST = { least: 200, most: 5_000, perRecord: 5 };

interface Task {
  readonly partition: number;
  readonly leaderEpoch: number;
}

export class TransactionLoader {
  readonly #parts: TransactionParts;
  readonly #table: TransactionTable;
  readonly #log: TransactionLog;
  readonly #ending: TransactionEnding;
  #tasks: Task[] = [];
  /** The partitions that this incarnation has coordinated. */
  readonly #coordinated = new Set<number>();
  #running = false;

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

  load(partition: number, leaderEpoch: number): void {
    this.unload(partition, leaderEpoch);
    this.#table.loading.add(partition);
    const isKnown = this.#coordinated.has(partition);
    this.#coordinated.add(partition);
    if (isKnown && !this.#parts.decisions.loadsAgain()) return;
    this.#tasks.push({ partition, leaderEpoch });
    if (!this.#running) this.#next();
  }

  unload(partition: number, leaderEpoch: number): void {
    this.#table.loading.delete(partition);
    this.#tasks = this.#tasks.filter((task) => task.partition !== partition);
    if (!this.#table.owned.delete(partition)) return;
    const { context, brokerId: broker } = this.#parts;
    const kind = "TransactionsUnloaded";
    const fact: TransactionsUnloaded = { kind, broker, partition, leaderEpoch };
    context.observe(fact);
  }

  #next(): void {
    const task = this.#tasks[0];
    this.#running = task !== undefined;
    if (task === undefined) return;
    const { context } = this.#parts;
    let cost = context.random.between(COST.least, COST.most);
    for (const _ of this.#log.read(task.partition)) cost += COST.perRecord;
    context.after(cost, () => {
      // Discard the load if it was canceled or restarted in the meantime.
      if (this.#tasks[0] === task) {
        this.#tasks.shift();
        this.#load(task);
      }
      this.#next();
    });
  }

  #load({ partition, leaderEpoch }: Task): void {
    const { decisions } = this.#parts;
    const transactions = new Map<string, Transaction>();
    for (const { key, value } of this.#log.read(partition)) {
      const id = readTransactionKey(key ?? "");
      transactions.delete(id);
      if (value === null) continue;
      const record = decisions.takenOver(readTransactionValue(value));
      transactions.set(id, new Transaction(id, record));
    }
    const home = { partition, epoch: leaderEpoch, transactions };
    this.#table.owned.set(partition, home);
    this.#table.loading.delete(partition);
    const { context, brokerId: broker } = this.#parts;
    const loaded = [...transactions.values()];
    const fact: TransactionsLoaded = {
      kind: "TransactionsLoaded",
      broker,
      partition,
      leaderEpoch,
      transactions: loaded.map(({ id: transactionalId, current }) => {
        const { state, producerId, producerEpoch, topics } = current;
        return { transactionalId, state, producerId, producerEpoch, topics };
      }),
    };
    context.observe(fact);
    if (!decisions.resumesDecisions()) return;
    for (const transaction of loaded) {
      if (transaction.is("PrepareCommit", "PrepareAbort")) this.#ending.resume(home, transaction);
    }
  }
}
