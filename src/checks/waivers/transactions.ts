/**
 * Waivers for transactions. Before KIP-890 a producer keeps its epoch from one transaction to the
 * next, so a delayed request counts for the next one. A coordinator may also not know a partition.
 * Finally, consumers skip markers and aborted records in every log that has transactions.
 */
import type {
  ProducerIdAssigned,
  RecordAcknowledged,
  RecordFailed,
  RecordSent,
  TransactionCalled,
} from "../../model/clients/observations.ts";
import type {
  PartitionTakenForDeleted,
  TransactionChanged,
} from "../../model/kafka/coordinator/transaction/observations.ts";
import type { LogAppended, LogLoaded, LogTruncated } from "../../model/kafka/observations.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import { type Micros, type Observers, SECOND, formatTime as time } from "../../sim/index.ts";
import type { ClusterFacts } from "../invariants/facts.ts";
import { isIn, onTransactionChanged } from "../invariants/groups/coordinator-terms.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { PartitionShadow } from "../invariants/shadow/partition-shadow.ts";
import { endOf } from "../invariants/shadow/replica-log.ts";
import {
  commits,
  coordinatorEpochOf,
  transactionOf,
} from "../invariants/transactions/transactions.ts";
import { watchDroppedOffsets } from "./dropped-offsets.ts";
import { waiveHanging } from "./hanging.ts";
import { topicCreatedAt, type WaiverRegistry } from "./registry.ts";

/** The offsets of one partition that consumers skip. */
interface Hidden {
  readonly at: Micros;
  readonly offsets: Set<number>;
}

/** A transactional producer, across its restarts. */
interface Writer {
  producerEpoch: number;
  /** Its application's latest call. */
  call: TransactionCalled["call"];
  /** The values that it has sent in its current transaction. */
  values: Set<string>;
  /** Those that have no outcome yet. It sends no EndTxn until they do. */
  readonly unanswered: Set<string>;
  /** The values of its earlier transactions. */
  readonly former: Set<string>;
}

interface Parts {
  readonly shadow: KafkaShadow;
  readonly registry: WaiverRegistry;
}

export function watchTransactions(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
  { features, startDate = 0 }: Pick<ClusterFacts, "features" | "startDate">,
): void {
  const hidden = new HiddenOffsets(observers, { shadow, registry });
  watchDoubleBumps(observers, registry);
  const areVerified = features.transactionsVerified !== false;
  const writers = new Writers(observers);
  watchDroppedOffsets(observers, shadow, registry, (id) => writers.ofTransaction(id)?.values);
  const late = new DelayedRequests(observers, writers, {
    shadow,
    registry,
    areVerified,
    startDate,
  });
  observers.on<LogAppended>("LogAppended", (o, _node, at) => {
    const { batch, asLeader } = o;
    if (!asLeader || !batch.isTransactional) return;
    const partition = shadow.partition(o.topic, o.partition);
    if (!batch.isControl) late.lateRecord(partition, batch, at);
    else {
      late.lateMarker(partition, batch, at);
      hidden.marked(partition, o, at);
    }
  });
  // The coordinator writes no marker to a partition that is missing from its metadata [TXN-22].
  observers.on<PartitionTakenForDeleted>("PartitionTakenForDeleted", (o, _node, at) => {
    const partition = shadow.partition(o.topic, o.partition);
    if (partition.deleting || partition.assigned === null) return;
    const knew = o.isLeaderless === true ? "found no leader" : "had no metadata";
    const id = o.isLeaderless === true ? "skipped-marker" : "taken-for-deleted";
    const because =
      `broker ${o.broker}, the coordinator of ${o.transactionalId}, ${knew} for ${partition.name} at ` +
      `${time(at)} and wrote no marker to it`;
    waiveHanging(registry, id, { at, because, partition }, o.producerId);
  });
}

/** Kafka 4.0.0 bumps the epoch to fence a producer, and again for the abort of version 2 [TV2-13]. */
function watchDoubleBumps(observers: Observers, registry: WaiverRegistry): void {
  /** By broker and transactional ID. */
  const logged = new Map<string, Pick<TransactionChanged, "producerEpoch"> & { state: string }>();
  observers.on("TransactionsLoaded", ({ broker, transactions }) => {
    for (const one of transactions) logged.set(`${broker} ${one.transactionalId}`, one);
  });
  observers.on("TransactionChanged", (o, _node, at) => {
    const { broker, transactionalId, to: state, producerEpoch } = o;
    const before = logged.get(`${broker} ${transactionalId}`);
    logged.set(`${broker} ${transactionalId}`, { state, producerEpoch });
    if (before?.state !== "Ongoing" || state !== "PrepareAbort") return;
    if (producerEpoch !== before.producerEpoch + 2) return;
    const because =
      `broker ${broker} fenced ${transactionalId} and aborted its transaction at ${time(at)}, which moved ` +
      `its epoch from ${before.producerEpoch} to ${producerEpoch}`;
    registry.open("epoch-bumped-twice", { at, because, until: at });
  });
}

/** Markers and aborted records, which consumers skip [TXN-42]. */
class HiddenOffsets {
  readonly #parts: Parts;
  readonly #hidden = new Map<PartitionShadow, Hidden>();

  constructor(observers: Observers, parts: Parts) {
    this.#parts = parts;
    observers.on<LogLoaded>("LogLoaded", (o, _node, at) => this.#reloaded(o, at));
    observers.on<LogTruncated>("LogTruncated", (o, _node, at) => this.#reloaded(o, at));
  }

  /** A leader has appended a marker. */
  marked(partition: PartitionShadow, { batch, broker }: LogAppended, at: Micros): void {
    const offsets = this.#in(partition, at);
    offsets.add(batch.baseOffset);
    if (commits(batch)) return;
    for (const aborted of transactionOf(partition.replica(broker).log, batch)) {
      for (let offset = aborted.baseOffset; offset < endOf(aborted); offset++) offsets.add(offset);
    }
  }

  #in(partition: PartitionShadow, at: Micros): Set<number> {
    const known = this.#hidden.get(partition);
    if (known !== undefined && known.at >= topicCreatedAt(partition, at)) return known.offsets;
    const offsets = new Set<number>();
    this.#hidden.set(partition, { at, offsets });
    const because = `consumers skip the transaction markers and aborted records in ${partition.name}`;
    this.#parts.registry.open("not-handed-out", { at, because, partition, offsets });
    return offsets;
  }

  /**
   * Producer snapshots record only open transactions, not those whose marker is still unreplicated
   * [PID-11].
   */
  #reloaded(o: LogLoaded | LogTruncated, at: Micros): void {
    const { shadow, registry } = this.#parts;
    const partition = shadow.partition(o.topic, o.partition);
    if (!this.#hidden.has(partition)) return;
    const { highWatermark } = o;
    const replica = partition.replica(o.broker);
    const { log } = replica;
    for (let i = log.indexOf(highWatermark); i < log.batches.length; i++) {
      const marker = log.batches[i] as RecordBatch;
      if (!marker.isControl) continue;
      const from = transactionOf(log, marker).at(-1)?.baseOffset;
      if (from === undefined) continue;
      const because =
        `broker ${o.broker} reloaded ${partition.name} at ${time(at)} and treated the transaction that starts ` +
        `at offset ${from} as complete, although its marker at ${marker.baseOffset} was above the high watermark`;
      const extent = { at, because, partition, from, to: marker.baseOffset };
      // A marker that an earlier leader has committed is final, so no consumer can get aborted records.
      const isFinal = marker.baseOffset < partition.committed.end;
      if (!isFinal)
        registry.open("end-forgotten", { ...extent, checks: ["AbortedNotRead", "G1a"] });
      const isReached = (): boolean =>
        log.has(marker) && replica.highWatermark <= marker.baseOffset;
      const exposed = {
        brokers: [o.broker],
        checks: ["OpenTransactionsHidden"] as const,
        isReached,
      };
      registry.open("end-forgotten", { ...extent, ...exposed });
    }
  }
}

/** Tracks the calls and records of transactional producers. */
class Writers {
  readonly #byClient = new Map<string, Writer>();
  readonly #byTransaction = new Map<string, Writer>();
  readonly #byProducerId = new Map<number, Writer>();

  constructor(observers: Observers) {
    observers.on<TransactionCalled>("TransactionCalled", (o) => this.#called(o));
    observers.on<RecordSent>("RecordSent", ({ producer, value, attempt, producerEpoch }) => {
      if (this.#byClient.size === 0 || value === null) return;
      const writer = this.#byClient.get(producer);
      if (writer === undefined) return;
      writer.producerEpoch = producerEpoch;
      if (attempt > 1) return;
      writer.values.add(value);
      writer.unanswered.add(value);
    });
    const settled = ({ producer, value }: RecordAcknowledged | RecordFailed) => {
      if (value !== null) this.#byClient.get(producer)?.unanswered.delete(value);
    };
    observers.on<RecordAcknowledged>("RecordAcknowledged", settled);
    observers.on<RecordFailed>("RecordFailed", settled);
    observers.on<ProducerIdAssigned>("ProducerIdAssigned", ({ producer, producerEpoch }) => {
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

  #called({ producer, call, transactionalId, producerId }: TransactionCalled): void {
    let writer = this.#byClient.get(producer);
    if (writer === undefined) {
      const of = { values: new Set<string>(), unanswered: new Set<string>() };
      writer = { producerEpoch: -1, call, ...of, former: new Set() };
      this.#byClient.set(producer, writer);
    }
    writer.call = call;
    this.#byTransaction.set(transactionalId, writer);
    this.#byProducerId.set(producerId, writer);
    if (call !== "begin") return;
    for (const value of writer.values) writer.former.add(value);
    writer.values = new Set();
    writer.unanswered.clear();
  }
}

/** Delayed requests that count for the next transaction [TXN-52]. */
class DelayedRequests {
  readonly #shadow: KafkaShadow;
  readonly #registry: WaiverRegistry;
  readonly #writers: Writers;
  /** Leaders ask the coordinator whether a record is in a transaction. */
  readonly #areVerified: boolean;
  readonly #startDate: number;
  /** By producer ID: the latest state change at its coordinator. */
  readonly #reported = new Map<number, TransactionChanged>();

  constructor(
    observers: Observers,
    writers: Writers,
    parts: Parts & { readonly areVerified: boolean; readonly startDate: number },
  ) {
    this.#startDate = parts.startDate;
    this.#shadow = parts.shadow;
    this.#registry = parts.registry;
    this.#areVerified = parts.areVerified;
    this.#writers = writers;
    onTransactionChanged(observers, (o, at) => {
      this.#reported.set(o.producerId, o);
      if (o.to === "Ongoing") this.#begun(o, at);
      else if (o.to === "PrepareCommit" || o.to === "PrepareAbort") this.#decided(o, at);
    });
  }

  /** The transaction times out by the clock of whichever broker is its coordinator by then [TXN-30]. */
  #begun(o: TransactionChanged, at: Micros): void {
    const { producerId, startTimestamp, topics } = o;
    const ahead = Math.floor((startTimestamp - this.#startDate) / 1000 - at / SECOND);
    if (ahead < 1) return;
    const because =
      `the clock of broker ${o.broker} was ${ahead} s ahead when the transaction of ${o.transactionalId} started, ` +
      "so it times out that much later";
    const isReached = () => this.#reported.get(producerId)?.startTimestamp === startTimestamp;
    for (const { name, partitions } of topics) {
      for (const index of partitions) {
        const partition = this.#shadow.partition(name, index);
        this.#registry.open("open-until-time-out", { at, because, partition, isReached });
      }
    }
  }

  /**
   * The coordinator has made a decision that the producer did not ask for in this transaction
   * (KAFKA-17754).
   */
  #decided(o: TransactionChanged, at: Micros): void {
    const writer = this.#writers.ofTransaction(o.transactionalId);
    // Fencing bumps the epoch, and is not a delayed request.
    if (writer === undefined || o.producerEpoch !== writer.producerEpoch) return;
    const wanted = o.to === "PrepareCommit" ? "commit" : "abort";
    if (writer.call === wanted && writer.unanswered.size === 0) return;
    const because =
      `the transaction of ${o.transactionalId} was ended at ${time(at)} by a delayed request to ${wanted} ` +
      "an earlier one";
    this.#registry.open("late-end-of-transaction", { at, because, records: writer.values });
  }

  /** A marker can arrive after its sender has timed out and retried. */
  lateMarker(partition: PartitionShadow, batch: RecordBatch, at: Micros): void {
    const { to: state, coordinatorEpoch = -1 } = this.#reported.get(batch.producerId) ?? {};
    // A marker from a newer coordinator is not delayed.
    if (coordinatorEpochOf(batch) > coordinatorEpoch) return;
    const itsOwn = commits(batch) ? "PrepareCommit" : "PrepareAbort";
    const isOpen = state === "Ongoing" || state === "PrepareCommit" || state === "PrepareAbort";
    const writer = this.#writers.ofProducerId(batch.producerId);
    if (!isOpen || state === itsOwn || writer === undefined) return;
    const { baseOffset: from } = batch;
    const because =
      `a delayed marker for an earlier transaction of producer ${batch.producerId} reached ${partition.name} at ` +
      `${time(at)} and ended the current transaction there`;
    this.#registry.open("late-end-of-transaction", { at, because, partition, from, to: from + 1 });
    this.#registry.open("late-end-of-transaction", { at, because, records: writer.values });
  }

  /** A delayed record opens a transaction that never ends, or joins the next one (KIP-890). */
  lateRecord(partition: PartitionShadow, batch: RecordBatch, at: Micros): void {
    const hangs = !isIn(this.#reported.get(batch.producerId), partition);
    // A leader that verifies transactions rejects records that belong to none.
    if (hangs && this.#areVerified) return;
    const value = batch.records[0]?.value ?? null;
    const writer = this.#writers.ofProducerId(batch.producerId);
    const isFormer = value !== null && writer?.former.has(value) === true;
    const when = `"${value}" was delayed and reached ${partition.name} at ${time(at)}, when its`;
    const id = hangs ? "hanging-transaction" : "late-record-of-transaction";
    const because = hangs
      ? `${when} transaction had ended, and opened another that no coordinator knows of`
      : `${when} producer was in the next transaction under the same epoch`;
    const extent = { at, because, partition, from: batch.baseOffset };
    if (hangs) waiveHanging(this.#registry, id, extent, batch.producerId);
    if (writer === undefined || !isFormer) return;
    const records = writer.values;
    for (const record of batch.records) if (record.value !== null) records.add(record.value);
    this.#registry.open(id, { at, because, records });
  }
}
