/**
 * Tracks transactional producers and their coordinators. Before KIP-890 a producer keeps its epoch from
 * one transaction to the next, so a delayed request counts for the next one [TXN-52].
 */
import { isDecided } from "../../invariants/controller/decisions.ts";
import { OFFSETS_TOPIC } from "../../invariants/internal-topics.ts";
import type { Context, Micros, ObservationOf, PartitionShadow, RecordBatch } from "../cause.ts";
import {
  isIn,
  onTransactionChanged,
  onTransactionsLoaded,
  quoted,
  Signal,
  time,
} from "../cause.ts";

/** A transactional producer, across its restarts. */
interface Writer {
  producerEpoch: number;
  /** Its application's latest call. */
  call: ObservationOf<"TransactionCalled">["call"];
  /** The values of its current transaction. A stream application's may still be in the producer's buffer. */
  values: Set<string>;
  /** The values of its last decided transaction. It can begin the next one before the markers are written. */
  decided?: ReadonlySet<string>;
  /** Its current values that have no outcome yet. It sends no EndTxn until they do. */
  readonly unanswered: Set<string>;
  /** The values of its earlier transactions, each with all values of its transaction. */
  readonly former: Map<string, ReadonlySet<string>>;
  /** The calls that it made before the latest one. */
  readonly earlierCalls: Set<Writer["call"]>;
}

type Known = Pick<ObservationOf<"TransactionChanged">, "producerEpoch" | "topics">;
type Append = [PartitionShadow, ObservationOf<"LogAppended">, at: Micros];

export class Transactions {
  /** A leader has appended a marker, or the records of a transaction. */
  readonly marked = new Signal<Append>();
  readonly written = new Signal<Append>();
  /** A record of a decided transaction has only now been sent, or has failed. It has that transaction's values. */
  readonly continued = new Signal<[ReadonlySet<string>]>();
  /** By producer ID: the latest state change at its coordinator. */
  readonly reported = new Map<number, ObservationOf<"TransactionChanged">>();
  /** By producer ID: that change, or what a new coordinator has loaded since. */
  readonly #known = new Map<number, Known>();
  /** By producer ID: the partitions that already have the marker of its decided transaction. */
  readonly #marked = new Map<number, Set<PartitionShadow>>();
  /** The values of each transaction that a coordinator has decided to commit. */
  readonly #committed = new Set<ReadonlySet<string>>();
  readonly #byClient = new Map<string, Writer>();
  readonly #byTransaction = new Map<string, Writer>();
  readonly #byProducerId = new Map<number, Writer>();

  constructor({ observers, shadow }: Context) {
    onTransactionChanged(observers, (o) => {
      this.reported.set(o.producerId, o);
      this.#known.set(o.producerId, o);
      this.#expectMarkers(o.producerId, o.to);
      const writer = this.ofTransaction(o.transactionalId);
      if (writer === undefined || o.from !== "Ongoing" || !isDecided(o.to)) return;
      writer.decided = writer.values;
      if (o.to === "PrepareCommit") this.#committed.add(writer.values);
    });
    onTransactionsLoaded(observers, ({ transactions }) => {
      for (const loaded of transactions) {
        this.#known.set(loaded.producerId, loaded);
        this.#expectMarkers(loaded.producerId, loaded.state);
      }
    });
    observers.on("LogAppended", (o, _node, at) => {
      if (!o.asLeader || !o.batch.isTransactional) return;
      const partition = shadow.partition(o.topic, o.partition);
      if (o.batch.isControl) this.#marked.get(o.batch.producerId)?.add(partition);
      (o.batch.isControl ? this.marked : this.written).emit(partition, o, at);
    });
    observers.on("TransactionCalled", (o) => this.#called(o));
    // A result belongs to the transaction even if its member is killed before sending it.
    observers.on("ResultMade", (o) => void this.#byClient.get(o.member)?.values.add(o.value));
    observers.on("RecordSent", ({ producer, value, attempt, producerEpoch }) => {
      if (this.#byClient.size === 0 || value === null) return;
      const writer = this.#byClient.get(producer);
      if (writer === undefined) return;
      writer.producerEpoch = producerEpoch;
      if (attempt > 1) return;
      writer.values.add(value);
      writer.unanswered.add(value);
      this.#noteLateRecord(writer);
    });
    const settled = ({
      producer,
      value,
    }: ObservationOf<"RecordAcknowledged"> | ObservationOf<"RecordFailed">) => {
      if (value !== null) this.#byClient.get(producer)?.unanswered.delete(value);
    };
    observers.on("RecordAcknowledged", settled);
    observers.on("RecordFailed", (o) => {
      settled(o);
      this.#noteLateRecord(this.#byClient.get(o.producer));
    });
    observers.on("ProducerIdAssigned", ({ producer, producerEpoch }) => {
      const writer = this.#byClient.get(producer);
      if (writer !== undefined) writer.producerEpoch = producerEpoch;
    });
  }

  ofTransaction(transactionalId: string): Writer | undefined {
    return this.#byTransaction.get(transactionalId);
  }

  ofProducerId(producerId: number): Writer | undefined {
    return this.#byProducerId.get(producerId);
  }

  /** The values of the transaction that sent `value`, or none if that transaction was committed. */
  uncommittedWith(producerId: number, value: string): readonly string[] {
    const writer = this.ofProducerId(producerId);
    const values = writer?.values.has(value) ? writer.values : writer?.former.get(value);
    return values === undefined || this.#committed.has(values) ? [] : [...values];
  }

  /** True if the coordinator has a transaction whose marker will follow this append. */
  awaitsMarker(
    partition: PartitionShadow,
    { broker, batch }: ObservationOf<"LogAppended">,
  ): boolean {
    const known = this.#known.get(batch.producerId);
    if (known === undefined || !isIn(known, partition)) return false;
    if (this.#marked.get(batch.producerId)?.has(partition)) return false;
    if (batch.producerEpoch >= known.producerEpoch) return true;
    // A leader accepts a record after the marker that fenced it if the producer's state has expired.
    const { batches } = partition.replica(broker).log;
    const last = batches.findLast((one) => one.producerId === batch.producerId && one.isControl);
    return last?.producerEpoch !== known.producerEpoch;
  }

  /** If a batch is from an earlier transaction, adds it to the current one and returns that one's values. */
  adopt({ producerId, records }: RecordBatch): ReadonlySet<string> | null {
    const writer = this.ofProducerId(producerId);
    const first = records[0]?.value ?? null;
    if (first === null || !writer?.former.has(first)) return null;
    for (const { value } of records) if (value !== null) writer.values.add(value);
    return writer.values;
  }

  /** A coordinator writes markers when it decides a transaction, and again when it loads a decided one. */
  #expectMarkers(producerId: number, state: ObservationOf<"TransactionChanged">["to"]): void {
    if (isDecided(state)) this.#marked.set(producerId, new Set());
    else this.#marked.delete(producerId);
  }

  #noteLateRecord(writer: Writer | undefined): void {
    if (writer !== undefined && writer.decided === writer.values)
      this.continued.emit(writer.values);
  }

  #called({
    producer,
    call,
    transactionalId,
    producerId,
  }: ObservationOf<"TransactionCalled">): void {
    let writer = this.#byClient.get(producer);
    if (writer === undefined) {
      const of = { values: new Set<string>(), unanswered: new Set<string>() };
      writer = { producerEpoch: -1, call, ...of, former: new Map(), earlierCalls: new Set() };
      this.#byClient.set(producer, writer);
    }
    if (call !== writer.call) writer.earlierCalls.add(writer.call);
    writer.call = call;
    this.#byTransaction.set(transactionalId, writer);
    this.#byProducerId.set(producerId, writer);
    if (call !== "begin") return;
    for (const value of writer.values) writer.former.set(value, writer.values);
    writer.values = new Set();
    writer.unanswered.clear();
  }
}

export function describeDelay({ records }: RecordBatch, to: PartitionShadow, at: Micros): string {
  const what = to.topic === OFFSETS_TOPIC ? "an offset commit" : quoted(records[0]?.value ?? null);
  return `${what} was delayed and reached ${to.name} at ${time(at)}`;
}
