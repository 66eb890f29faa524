/**
 * Tracks each transfer between accounts: its client's outcome, the coordinator's decision, and what
 * the final reader finds.
 */

import type { RecordsPolled } from "../../../model/clients/observations.ts";
import type { TransactionChanged } from "../../../model/kafka/coordinator/transaction/observations.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { onTransactionsLoaded } from "../groups/coordinator-terms.ts";
import type { PlacedRecord } from "../logs/deleted-records.ts";
import { ENDS, READER } from "./stream-tracker.ts";

/** One record of a transfer, as the final reader found it. */
export interface Side {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly value: string;
  readonly amount: number;
}

export interface Decision {
  readonly committed: boolean;
  readonly at: Micros;
  /** The coordinator bumped the epoch and fenced the producer [TXN-12, TXN-30]. */
  readonly fenced: boolean;
  /** True if its client had started over by then, and the coordinator was not seen to time it out. */
  readonly isAfterRestart: boolean;
}

export interface Transfer {
  /** `t1.17`. */
  readonly name: string;
  readonly client: string;
  readonly node: number;
  readonly began: Micros;
  ended: { readonly at: Micros; readonly how: string; readonly code: string | null } | null;
  /** The coordinator has added a partition to the transaction. */
  isOpen: boolean;
  decision: Decision | null;
  readonly found: Side[];
}

/** `t1.17/a3-50`: transfer, account, change. */
export const SIDE = /^(.+)\/(.+?)([+-]\d+)$/;

export class TransferTracker {
  /** The topic of the accounts; empty if there are no transfers. */
  topic = "";
  /** By name, in the order in which they started. */
  readonly transfers = new Map<string, Transfer>();
  /** The final reader's position, by partition name. */
  readonly reached = new Map<string, number>();
  /** The latest transfer by transactional id, which is the client's name. */
  readonly #latest = new Map<string, Transfer>();
  /** The producer epoch by transactional id. */
  readonly #epochs = new Map<string, number>();
  /** Transactional ids whose decision is not complete yet. Their next transaction must wait. */
  readonly #deciding = new Set<string>();
  /** Transfers with one side in a deleted topic and possibly the other in its successor. */
  readonly #torn = new Set<string>();
  /** When each node last started. */
  readonly #starts = new Map<number, Micros>();
  /** Only the model's coordinators report this. */
  readonly #timedOut = new Set<Transfer>();

  constructor(observers: Observers) {
    observers.on("TransferBegan", ({ client, topic, transfer }, node, began) => {
      this.topic = topic;
      this.#begin({ name: transfer, client, node, began });
    });
    observers.on("TransferEnded", ({ transfer, how, code }, _node, at) => {
      const known = this.transfers.get(transfer);
      if (known !== undefined) known.ended = { at, how, code };
    });
    for (const [kind, how] of ENDS) {
      observers.on(kind, (_, node, at) => {
        for (const one of this.#latest.values()) {
          if (one.node === node) one.ended ??= { at, how, code: null };
        }
      });
    }
    observers.on("NodeStarted", (_, node, at) => void this.#starts.set(node, at));
    observers.onStep("TransactionTimeoutChecked", ({ transactionalId, isAborted }) => {
      const transfer = this.#latest.get(transactionalId);
      if (isAborted && transfer !== undefined) this.#timedOut.add(transfer);
    });
    observers.on("TransactionChanged", (fact, _node, at) => {
      const { transactionalId: id, to, producerEpoch } = fact;
      if (to === "Ongoing") this.#opened(id, producerEpoch);
      if (to === "CompleteCommit" || to === "CompleteAbort") this.#deciding.delete(id);
      this.#decide(id, to, producerEpoch, at);
    });
    // The next coordinator may act on a decision that its predecessor never saw replicated
    // [TXN-32].
    onTransactionsLoaded(observers, ({ transactions }, at) => {
      for (const { transactionalId: id, state, producerEpoch } of transactions) {
        if (!this.#deciding.has(id)) this.#decide(id, state, producerEpoch, at);
      }
    });
    observers.on("RecordsPolled", (fact) => {
      if (fact.consumer === READER && fact.readCommitted === true) this.#read(fact);
    });
  }

  #begin(begun: Pick<Transfer, "name" | "client" | "node" | "began">): Transfer {
    const transfer: Transfer = { ...begun, ended: null, isOpen: false, decision: null, found: [] };
    this.transfers.set(begun.name, transfer);
    this.#latest.set(begun.client, transfer);
    return transfer;
  }

  #opened(id: string, epoch: number): void {
    this.#epochs.set(id, epoch);
    const transfer = this.#latest.get(id);
    if (transfer !== undefined) transfer.isOpen = true;
  }

  #decide(id: string, state: TransactionChanged["to"], epoch: number, at: Micros): void {
    if (state !== "PrepareCommit" && state !== "PrepareAbort") return;
    this.#deciding.add(id);
    const transfer = this.#latest.get(id);
    const fenced = epoch > (this.#epochs.get(id) ?? epoch);
    const committed = state === "PrepareCommit";
    if (transfer === undefined) return;
    const { ended, node } = transfer;
    const isAfterRestart =
      ended !== null &&
      (ended.code !== null || (this.#starts.get(node) ?? -1) > ended.at) &&
      !this.#timedOut.has(transfer);
    transfer.decision ??= { committed, at, fenced, isAfterRestart };
  }

  #read({ topic, partition, offsets, records, lastOffset }: RecordsPolled): void {
    this.reached.set(`${topic}-${partition}`, lastOffset + 1);
    for (const [i, { value }] of records.entries()) {
      const [, name, , change] = SIDE.exec(value ?? "") ?? [];
      if (name === undefined || value === null || this.#torn.has(name)) continue;
      const client = name.replace(/\.\d+$/, "");
      const transfer =
        this.transfers.get(name) ?? this.#begin({ name, client, node: -1, began: 0 });
      const offset = offsets[i] as number;
      transfer.found.push({ topic, partition, offset, value, amount: Number(change) });
    }
  }

  /** Adds a side that was deleted on purpose, unless the final reader had read it. */
  addDeleted({ partition, offset, value }: PlacedRecord): void {
    const [, name = "", , change] = SIDE.exec(value ?? "") ?? [];
    const found = this.transfers.get(name)?.found;
    if (found === undefined || value === null) return;
    if (found.some((side) => side.partition === partition && side.offset === offset)) return;
    found.push({ topic: this.topic, partition, offset, value, amount: Number(change) });
  }

  /** The topic was re-created, so transfers that ended or started in the old one cannot be checked. */
  forget(isBegun: (transfer: string) => boolean): void {
    for (const [name, { ended }] of this.transfers) {
      if (ended === null && !isBegun(name)) continue;
      if (ended === null) this.#torn.add(name);
      this.transfers.delete(name);
    }
  }
}
