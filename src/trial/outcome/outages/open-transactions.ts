/**
 * Records when partitions had open transactions, according to their leaders' logs. A read_committed
 * consumer cannot read past the first record of an open transaction [TXN-40]. A hanging transaction
 * stays open although its coordinator does not know about it.
 */
import { type Micros, type ObservationOf, type Observers, SECOND } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import { partitionOfKey } from "../records/topic-incarnations.ts";

export interface OpenTransaction {
  readonly transactionalId: string;
  readonly producerId: number;
  /** Where its first record in this partition is. */
  readonly place: { readonly topic: string; readonly partition: number; readonly offset: number };
  /** The node of its producer, if that is one of the model's clients. */
  readonly owner: string | undefined;
  readonly from: Micros;
  /** Infinity if the transaction never ended. */
  to: Micros;
}

/** Where a transaction began or ended in a partition. */
interface Boundary {
  readonly transaction: OpenTransaction;
  readonly isMarker: boolean;
  readonly offset: number;
  readonly leaderEpoch: number;
}

/** A transaction whose outcome is decided, and whose markers are not all written. */
interface Completion {
  readonly decision: ObservationOf<"TransactionChanged">;
  readonly from: Micros;
  to: Micros;
}

/** A transaction, or its completion, is forgotten if it took less than this. */
const KEPT_FROM: Micros = SECOND / 4;

export class OpenTransactions {
  /** By partition, then by producer id. */
  readonly #open = new Map<string, Map<number, OpenTransaction>>();
  readonly #ended = new Map<string, OpenTransaction[]>();
  /** By partition, oldest first. */
  readonly #boundaries = new Map<string, Boundary[]>();
  /** By partition: the epoch of the broker that last became its leader. */
  readonly #leaderEpochs = new Map<string, number>();
  readonly #names = new Map<number, string>();
  /** By transactional ID. */
  readonly #owners = new Map<string, string>();
  readonly #completing = new Map<string, Completion>();
  /** When the transactions of each producer ID began and ended, according to its coordinator. */
  readonly #activity = new Map<number, { readonly at: Micros; readonly isActive: boolean }[]>();
  readonly #completed: Completion[] = [];

  constructor(observers: Observers) {
    observers.on("TransactionCalled", ({ transactionalId, producer }) => {
      this.#owners.set(transactionalId, producer);
    });
    observers.on("TransactionChanged", (changed, _node, at) => {
      this.#changed(changed, at);
      this.#names.set(changed.producerId, changed.transactionalId);
    });
    observers.on("LogAppended", (appended, _node, at) => {
      if (appended.asLeader && appended.batch.isTransactional) this.#appended(appended, at);
    });
    observers.on("BecameLeader", (leader, _node, at) => this.#undoLost(leader, at));
  }

  #changed(change: ObservationOf<"TransactionChanged">, at: Micros): void {
    const { transactionalId, to } = change;
    const activity = listOf(this.#activity, change.producerId);
    const isActive = to === "Ongoing" || to.startsWith("Prepare");
    if (activity.at(-1)?.isActive !== isActive) activity.push({ at, isActive });
    const known = this.#completing.get(transactionalId);
    if (known !== undefined && at - known.from >= KEPT_FROM)
      this.#completed.push({ ...known, to: at });
    if (to === "PrepareCommit" || to === "PrepareAbort")
      this.#completing.set(transactionalId, { decision: change, from: at, to: Infinity });
    else this.#completing.delete(transactionalId);
  }

  /** Returns the partitions of the transactions that a partition of the transaction log was completing. */
  awaitingMarkers(home: string, at: Micros): { partition: string; from: Micros }[] {
    return [...this.#completed, ...this.#completing.values()]
      .filter(
        ({ decision, from, to }) => from <= at && at < to && decision.home === partitionOfKey(home),
      )
      .flatMap(({ decision, from }) =>
        decision.topics.flatMap(({ name, partitions }) =>
          partitions.map((index) => ({ partition: `${name}-${index}`, from })),
        ),
      );
  }

  /** True if the transaction is open in its partition, although its coordinator has reported its end. */
  isHanging({ producerId, from }: OpenTransaction, at: Micros): boolean {
    const changes = (this.#activity.get(producerId) ?? []).filter((change) => change.at <= at);
    // A real coordinator's change is observed a little late.
    const start = from + KEPT_FROM;
    return (
      at > start &&
      changes.some(({ isActive }, i) => !isActive && (changes[i + 1]?.at ?? Infinity) > start)
    );
  }

  #appended({ topic, partition, batch }: ObservationOf<"LogAppended">, at: Micros): void {
    const { producerId, isControl, baseOffset: offset, partitionLeaderEpoch: leaderEpoch } = batch;
    const name = `${topic}-${partition}`;
    const known = this.#open.get(name)?.get(producerId);
    const boundaries = listOf(this.#boundaries, name);
    if (isControl && known !== undefined) {
      this.#close(name, producerId, at);
      boundaries.push({ transaction: known, isMarker: true, offset, leaderEpoch });
    } else if (!isControl && known === undefined) {
      const transactionalId = this.nameOf(producerId);
      const owner = this.#owners.get(transactionalId);
      const place = { topic, partition, offset };
      const transaction = { transactionalId, producerId, place, owner, from: at, to: Infinity };
      getOrCreate(this.#open, name, () => new Map()).set(producerId, transaction);
      boundaries.push({ transaction, isMarker: false, offset, leaderEpoch });
    }
  }

  #close(partition: string, producerId: number, at: Micros): void {
    const known = this.#open.get(partition)?.get(producerId);
    this.#open.get(partition)?.delete(producerId);
    if (known === undefined || at - known.from < KEPT_FROM) return;
    known.to = at;
    listOf(this.#ended, partition).push(known);
  }

  /** A new leader may lack a transaction's marker, which opens it again, or even its first record. */
  #undoLost(leader: ObservationOf<"BecameLeader">, at: Micros): void {
    const name = `${leader.topic}-${leader.partition}`;
    const boundaries = this.#boundaries.get(name) ?? [];
    // A broker that restarts unnoticed leads again in the same epoch, and may have lost its own records.
    const isAgain = this.#leaderEpochs.get(name) === leader.leaderEpoch;
    this.#leaderEpochs.set(name, leader.leaderEpoch);
    const latest = isAgain ? leader.leaderEpoch : leader.leaderEpoch - 1;
    const isLost = ({ offset, leaderEpoch }: Boundary): boolean =>
      offset >= leader.logEndOffset && leaderEpoch <= latest;
    const lost = boundaries.splice(boundaries.findLastIndex((one) => !isLost(one)) + 1);
    for (const { transaction, isMarker } of lost.reverse()) {
      const { producerId } = transaction;
      if (isMarker)
        this.#open.get(name)?.set(producerId, { ...transaction, from: at, to: Infinity });
      else this.#close(name, producerId, at);
    }
  }

  /** Returns the producer's transactional id, if its coordinator has reported one. */
  nameOf(producerId: number): string {
    return this.#names.get(producerId) ?? `producer ${producerId}`;
  }

  /** Returns the transactional ID that a built-in client uses, if it has one. */
  idOf(client: string): string | undefined {
    return [...this.#owners].find(([, owner]) => owner === client)?.[0];
  }

  /** Returns the transactions that were open for long or are still open. */
  of(partition: string): readonly OpenTransaction[] {
    return [...(this.#ended.get(partition) ?? []), ...(this.#open.get(partition)?.values() ?? [])];
  }
}
