/**
 * Transactions that a waived loss has torn [C-55].
 *
 * A lost record or marker affects its own transaction, and the producer's next one if the two merge. The
 * damage in that partition ends with the producer's next committed marker. A loss in the transaction log
 * affects every partition, until each of its transactional IDs has completed a new transaction.
 */
import { isDecided } from "../../invariants/controller/decisions.ts";
import type {
  Loss,
  Micros,
  ObservationOf,
  Occurrence,
  PartitionShadow,
  RecordBatch,
  Waiver,
  Watch,
} from "../cause.ts";
import {
  commits,
  defineCause,
  endOf,
  GONE,
  mapIn,
  nextMarker,
  ORDER,
  onTransactionChanged,
  openBatches,
  SKIPS,
  TRANSACTIONS,
  TRANSACTIONS_TOPIC,
  transactionOf,
} from "../cause.ts";
import { Losses } from "../shared/losses.ts";
import { Transactions } from "../shared/transactions.ts";

/** A record was acknowledged with the offset of another one. Only such a record is excused from these. */
const NOT_WRITTEN = ["NoAcknowledgedWriteLost", "OffsetImmutability"] as const;

export const TRANSACTIONS_TORN = defineCause({
  name: "transactions-torn",
  clause: "C-55",
  reason: "records that a transaction depends on were lost",
  fact: "records that a transaction read or wrote, or its coordinator's decision, were lost",
  reach:
    "that partition up to the next marker of each affected producer, and the rest of an aborted transaction that this marker commits; if the transaction log lost records, every partition until its transactional IDs have committed again, the markers of a decision that it lost, and the records that reuse the sequence numbers of an epoch that it lost",
  remedies: ["three-replicas", "two-in-sync", "clean-elections", "flush"],
  waives: [
    ...TRANSACTIONS,
    "G1a",
    "G1b",
    "inconsistent-offsets",
    ...ORDER,
    ...GONE,
    ...SKIPS,
    ...NOT_WRITTEN,
  ],
  // The new log may have a record where a consumer had skipped a marker.
  late: SKIPS,
  watch: (context) => void new TornTransactions(context),
});

/** Its findings have no offset, so its waiver ends in time instead. */
const DECISIONS = "DecisionsCarriedOut";

/** The offsets of one partition that a loss can affect. */
interface Tear {
  readonly partition: PartitionShadow;
  readonly damage: Damage;
  /** The producers whose next marker at or after `since` is not committed yet. */
  readonly producers: Set<number>;
  since: number;
  /** The first offset of the damage. */
  from: number;
  /** The first offset after the damage. It applies only once the tear is repaired. */
  end: number;
}

/** The highest epoch of each producer ID. Epochs of different producer IDs are not comparable. */
type Epochs = ReadonlyMap<number, number>;

/** Everything that one loss affects. */
interface Damage extends Occurrence {
  readonly decisions: Waiver;
  /** The values of the affected transactions. */
  readonly values: Set<string>;
  /** The transactional IDs that have yet to complete a new transaction, with the epochs that each had. */
  readonly ids: Map<string, Epochs>;
  /** Those of `ids` whose current transaction began after the loss. */
  readonly restarted: Set<string>;
  /** By input partition: how far a stream application had read at the repair. Null until then. */
  read: ReadonlyMap<PartitionShadow, number> | null;
}

class TornTransactions {
  readonly #context: Watch;
  readonly #transactions: Transactions;
  /** The topic that a stream application reads. */
  readonly #streamed: string | undefined;
  /** Partitions to which a transaction has written. */
  readonly #transactional = new Set<PartitionShadow>();
  /** By transactional ID: its latest change in its highest epoch. */
  readonly #latest = new Map<string, ObservationOf<"TransactionChanged">>();
  /** By transactional ID. */
  readonly #epochs = new Map<string, Map<number, number>>();
  /** The input of each result of a stream application, and the end of what it has read. */
  readonly #inputs = new Map<string, ObservationOf<"ResultMade">>();
  readonly #read = new Map<PartitionShadow, number>();
  /** What is not repaired yet. */
  readonly #damages = new Set<Damage>();
  readonly #tears = new Set<Tear>();
  /** By producer ID: its highest epoch when the transaction log last lost records, and that loss. */
  readonly #forgotten = new Map<number, { readonly epoch: number; readonly cause: Occurrence }>();

  constructor(context: Watch) {
    const { observers, facts, shadow, use } = context;
    this.#context = context;
    this.#transactions = use(Transactions);
    this.#streamed = facts.streams?.from;
    use(Losses).waived.listen(({ partition, loss, effect }) => this.#lost(partition, loss, effect));
    observers.on("LogAppended", ({ asLeader, batch, topic, partition }) => {
      if (asLeader && batch.isTransactional)
        this.#written(shadow.partition(topic, partition), batch);
    });
    observers.on("HighWatermarkMoved", (o, _node, at) => {
      if (o.isLeader && this.#damages.size > 0) this.#closeRepaired(at);
    });
    observers.on("ResultMade", (o) => {
      const input = shadow.partition(o.topic, o.partition);
      this.#inputs.set(o.value, o);
      this.#read.set(input, Math.max(o.offset + 1, this.#read.get(input) ?? 0));
    });
    onTransactionChanged(observers, (o) => this.#changed(o));
    observers.on("RecordSent", (o) => {
      if (this.#forgotten.size > 0) this.#sent(o);
    });
  }

  /** Notes a loss that has a waiver. */
  #lost(partition: PartitionShadow, loss: Loss, cause: Occurrence): void {
    const batches = loss.batches.filter(({ isTransactional }) => isTransactional);
    if (partition.topic === TRANSACTIONS_TOPIC) this.#stateLost(partition, loss, cause);
    else if (batches.length > 0) {
      const damage = this.#damage(cause, { partition });
      const producers = new Set(batches.map(({ producerId }) => producerId));
      for (const batch of batches) addValues(damage, batch);
      this.#tear(damage, partition, producers, loss);
      for (const id of producers) {
        const marker = batches.find(({ isControl, producerId }) => isControl && producerId === id);
        if (marker !== undefined && !commits(marker)) this.#abortLost(partition, id, loss, cause);
      }
    }
    // A stream application has already processed the records that were at these offsets.
    if (partition.topic === this.#streamed) {
      this.#waiveInputs(cause, (input, offset) => input === partition && offset < loss.to);
    }
  }

  /**
   * The producer's next marker can commit the records that precede a lost abort marker. If the producer never
   * learned the outcome, the checkers conclude that the transaction committed, and miss its other records.
   */
  #abortLost(partition: PartitionShadow, producerId: number, loss: Loss, cause: Occurrence): void {
    const has = (value: string): boolean => {
      const { log } = partition.committed;
      const marker = nextMarker(log, producerId, loss.from);
      if (marker === null || !commits(marker)) return false;
      const revived = transactionOf(log, marker)
        .filter(({ baseOffset }) => baseOffset < loss.from)
        .flatMap(({ records }) => records.flatMap((record) => record.value ?? []));
      return (
        !revived.includes(value) &&
        revived.some((one) => this.#transactions.uncommittedWith(producerId, one).includes(value))
      );
    };
    this.#context.waive({ ...cause, records: { has }, checks: GONE });
  }

  #stateLost({ partition: home }: PartitionShadow, { deposed }: Loss, cause: Occurrence): void {
    const damage = this.#damage(cause, {});
    for (const [id, latest] of this.#latest) {
      if (latest.home !== home) continue;
      const epochs = new Map(this.#epochs.get(id));
      damage.ids.set(id, epochs);
      for (const [producerId, epoch] of epochs) this.#forgotten.set(producerId, { epoch, cause });
    }
    for (const partition of this.#transactional) {
      const { end } = partition.committed;
      // The successor of a deposed coordinator may have acted long before the loss became known.
      this.#tear(damage, partition, openProducers(partition), {
        from: deposed === null ? end : 0,
        to: end,
      });
    }
  }

  /**
   * A coordinator that has lost an epoch hands it out again, and the producer starts at sequence number 0. A
   * leader that has the earlier batches of that epoch acknowledges the new ones as their duplicates.
   */
  #sent(sent: ObservationOf<"RecordSent">): void {
    const { producerId, producerEpoch, sequence, value } = sent;
    const { epoch = -1, cause } = this.#forgotten.get(producerId) ?? {};
    if (cause === undefined || value === null || producerEpoch > epoch) return;
    const { shadow, waive } = this.#context;
    const partition = shadow.partition(sent.topic, sent.partition);
    const isTaken = partition.newestLeader?.log.batches.some((batch) => {
      const isOfEpoch = batch.producerId === producerId && batch.producerEpoch === producerEpoch;
      const record = isOfEpoch && !batch.isControl && batch.records[sequence - batch.baseSequence];
      return record && record.value !== value;
    });
    if (!isTaken) return;
    const because = `${cause.because}; ${sent.producer} then got the epoch ${producerEpoch} again, and reused its sequence numbers`;
    const checks = [...NOT_WRITTEN, ...GONE, ...ORDER, "inconsistent-offsets", "G1b"] as const;
    waive({ at: cause.at, because, partition, records: new Set([value]), checks });
    // The other side of a transfer takes effect alone.
    const records = this.#transactions.ofProducerId(producerId)?.values;
    if (records !== undefined) waive({ at: cause.at, because, records, checks: ["SumKept"] });
  }

  #damage(cause: Occurrence, scope: { readonly partition?: PartitionShadow }): Damage {
    const damage: Damage = {
      ...cause,
      decisions: this.#context.waive({ ...cause, ...scope, checks: [DECISIONS] }),
      values: new Set(),
      ids: new Map(),
      restarted: new Set(),
      read: null,
    };
    this.#damages.add(damage);
    // The two sides of a transfer are in different partitions.
    this.#context.waive({ ...cause, records: damage.values, checks: ["SumKept"] });
    this.#waiveInputs(
      cause,
      (input, offset) => damage.read === null || offset < (damage.read.get(input) ?? 0),
    );
    return damage;
  }

  #waiveInputs(
    cause: Occurrence,
    isAffected: (input: PartitionShadow, offset: number) => boolean,
  ): void {
    const { shadow, waive } = this.#context;
    if (this.#streamed === undefined) return;
    const extent = { ...cause, checks: ["StreamedOnce"] as const };
    const isAffectedResult = (value: string): boolean => {
      const input = this.#inputs.get(value);
      return (
        input !== undefined &&
        isAffected(shadow.partition(input.topic, input.partition), input.offset)
      );
    };
    waive({ ...extent, records: { has: isAffectedResult } });
    // An input without a result is reported at its own offset.
    for (const partition of shadow.partitionsOf(this.#streamed)) {
      if (partition === undefined) continue;
      waive({ ...extent, partition, offsets: { has: (offset) => isAffected(partition, offset) } });
    }
  }

  /** Covers the lost offsets, and the transactions of `producers` that reach into them or follow them. */
  #tear(
    damage: Damage,
    partition: PartitionShadow,
    producers: Set<number>,
    lost: Pick<Loss, "from" | "to">,
  ): void {
    const { waive, waives } = this.#context;
    const { batches } = partition.committed.log;
    let { from } = lost;
    for (const id of producers) {
      const previous = batches.findLast(
        ({ isControl, producerId, baseOffset }) =>
          isControl && producerId === id && baseOffset < lost.from,
      );
      from = Math.min(from, previous === undefined ? 0 : endOf(previous));
    }
    for (const batch of partition.newestLeader?.log.batches ?? batches) {
      if (batch.baseOffset >= from) addValues(damage, batch);
    }
    const extent = { at: damage.at, because: damage.because, partition };
    const tear = {
      partition,
      damage,
      producers,
      since: partition.committed.end,
      from,
      end: lost.to,
    };
    this.#tears.add(tear);
    const has = (offset: number): boolean =>
      offset >= tear.from && (offset < tear.end || this.#tears.has(tear));
    const checks = waives.filter((check) => ![DECISIONS, ...NOT_WRITTEN].includes(check));
    waive({ ...extent, checks, offsets: { has } });
  }

  #written(partition: PartitionShadow, batch: RecordBatch): void {
    if (!this.#transactional.has(partition)) {
      this.#transactional.add(partition);
      for (const damage of this.#damages) {
        if (damage.ids.size > 0) this.#tear(damage, partition, new Set(), { from: 0, to: 0 });
      }
    }
    for (const tear of this.#tears) {
      if (tear.partition !== partition) continue;
      addValues(tear.damage, batch);
      // The partition may have lost records of its own since, and now reuses their offsets.
      tear.from = Math.min(tear.from, batch.baseOffset);
    }
  }

  /** An epoch that went back must catch up first, because partitions reject older ones [TXN-24]. */
  #changed(o: ObservationOf<"TransactionChanged">): void {
    const { transactionalId: id, producerId, producerEpoch, from, to } = o;
    const known = this.#latest.get(id);
    if (known !== undefined && known.producerId !== producerId && isDecided(known.to))
      this.#decisionLost(known);
    if (known?.producerId !== producerId || producerEpoch >= known.producerEpoch)
      this.#latest.set(id, o);
    const highest = mapIn(this.#epochs, id);
    highest.set(producerId, Math.max(producerEpoch, highest.get(producerId) ?? -1));
    for (const damage of this.#damages) {
      const epochs = damage.ids.get(id);
      if (epochs === undefined || producerEpoch < (epochs.get(producerId) ?? -1)) continue;
      if (to === "Ongoing" && from !== "Ongoing") damage.restarted.add(id);
      if (to !== "CompleteCommit" || !damage.restarted.has(id)) continue;
      damage.ids.delete(id);
      if (damage.ids.size === 0) this.#awaitOpenTransactions(damage);
    }
  }

  /** The transactional ID has started over with a new producer ID, so no repair brings the old one's markers. */
  #decisionLost({ transactionalId, topics }: ObservationOf<"TransactionChanged">): void {
    const damage = [...this.#damages].find(({ ids }) => ids.has(transactionalId));
    if (damage === undefined) return;
    const { shadow, waive } = this.#context;
    for (const { name, partitions } of topics) {
      for (const index of partitions) {
        const partition = shadow.partition(name, index);
        waive({
          at: damage.at,
          because: damage.because,
          partition,
          checks: [DECISIONS],
          // A finding does not say which decision lacks its marker.
          isReached: (_, finding) =>
            finding?.detail === "no-marker" && !this.#awaitsMarker(partition),
        });
      }
    }
  }

  /** True if a coordinator has a decision for the partition that it has not completed. */
  #awaitsMarker({ topic, partition }: PartitionShadow): boolean {
    return [...this.#latest.values()].some(
      ({ to, topics }) =>
        isDecided(to) &&
        topics.some(({ name, partitions }) => name === topic && partitions.includes(partition)),
    );
  }

  /** The coordinator is repaired, but partitions may have open transactions that it has forgotten. */
  #awaitOpenTransactions(damage: Damage): void {
    for (const tear of this.#tears) {
      if (tear.damage !== damage) continue;
      tear.since = tear.partition.committed.end;
      tear.end = Math.max(tear.end, tear.since);
      tear.producers.clear();
      for (const id of openProducers(tear.partition)) tear.producers.add(id);
    }
  }

  #closeRepaired(at: Micros): void {
    for (const tear of this.#tears) {
      if (tear.damage.ids.size > 0) continue;
      for (const id of tear.producers) {
        const marker = nextMarker(tear.partition.committed.log, id, tear.since);
        if (marker === null) continue;
        tear.producers.delete(id);
        tear.end = Math.max(tear.end, endOf(marker));
      }
      if (tear.producers.size > 0) continue;
      this.#tears.delete(tear);
    }
    for (const damage of this.#damages) {
      if (damage.ids.size > 0 || [...this.#tears].some((tear) => tear.damage === damage)) continue;
      damage.decisions.close(at);
      damage.read = new Map(this.#read);
      this.#damages.delete(damage);
    }
  }
}

function openProducers(partition: PartitionShadow): Set<number> {
  return new Set([...openBatches(partition)].map(({ producerId }) => producerId));
}

function addValues({ values }: Damage, { isTransactional, isControl, records }: RecordBatch): void {
  if (!isTransactional || isControl) return;
  for (const { value } of records) if (value !== null) values.add(value);
}
