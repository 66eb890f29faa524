/**
 * The producer [PRD-1]: serialization, partitioning, and sends that wait for metadata or memory.
 *
 * Java's `send` blocks its caller for up to `max.block.ms`. Here the record and all later ones are
 * queued instead, which matches a single calling thread. Not modeled: interceptors and compression.
 */

import { type Record, recordSize } from "../../../protocol/records.ts";
import {
  Completion,
  type Flow,
  MILLISECOND,
  type ProcessContext,
  type Timer,
} from "../../../sim/index.ts";
import { Fifo } from "../../../util/fifo.ts";
import {
  type ClusterAddresses,
  type GroupMetadata,
  KafkaClientError,
  type OffsetAndMetadata,
  type Producer,
  type ProducerRecord,
  type RecordMetadata,
  type Serializer,
} from "../api.ts";
import type { ProducerConfig } from "../config.ts";
import { ClientErrorCode } from "../errors.ts";
import type { TopicMetadata } from "../network/metadata.ts";
import { assertClosed, assertFlushed } from "./assertions.ts";
import type { ReplacedInProducer } from "./decisions.ts";
import { DefaultPartitioner, type Partitioner, partitionForKey } from "./partitioners.ts";
import { acksOf, resolveProducerConfig } from "./producer-config.ts";
import { RecordAccumulator } from "./record-accumulator.ts";
import { producerDecisions } from "./releases.ts";
import { Sender } from "./sender.ts";
import type { TransactionManager } from "./transaction/transaction-manager.ts";

export interface ProducerOptions<K, V> {
  /** The process that hosts the producer. */
  readonly context: ProcessContext;
  readonly addresses: ClusterAddresses;
  /** Explicit settings. Conflicts with defaults are resolved as in Kafka [PRD-10]. */
  readonly config?: Partial<ProducerConfig>;
  readonly keySerializer: Serializer<K>;
  readonly valueSerializer: Serializer<V>;
  readonly partitioner?: Partitioner;
  readonly replaced?: ReplacedInProducer;
  readonly clientId: string;
}

/** Throws KafkaClientError `INVALID_CONFIG`. */
export function createProducer<K, V>(options: ProducerOptions<K, V>): Producer<K, V> {
  return new KafkaProducer(options);
}

const NO_HEADERS: Record["headers"] = Object.freeze([]);

type OnBuffered = (partition: number) => void;

interface BlockedSend {
  readonly topic: string;
  /** -1 while the partition is not chosen. */
  partition: number;
  readonly record: Record;
  readonly completion: Completion<RecordMetadata>;
  readonly onBuffered: OnBuffered | undefined;
}

export class KafkaProducer<K, V> implements Producer<K, V> {
  readonly #context: ProcessContext;
  readonly #keySerializer: Serializer<K>;
  readonly #valueSerializer: Serializer<V>;
  readonly #partitioner: Partitioner | null;
  /** True if the partitioner chooses again for a record that would start a batch [PRD-23]. */
  readonly #partitionsTwice: boolean;
  readonly #ignoreKeys: boolean;
  readonly #maxRecordSize: number;
  readonly #batchFitsBuffer: boolean;
  readonly #maxBlockMs: number;
  readonly #accumulator: RecordAccumulator;
  readonly #sender: Sender;
  readonly #transactions: TransactionManager | null;
  /** Blocked sends in call order. `max.block.ms` runs for the first one. */
  readonly #blocked = new Fifo<BlockedSend>();
  readonly #blockTimer: Timer;
  /** Resolved when no send is blocked. Null if nothing is waiting for that. */
  #unblocked: Completion<void> | null = null;
  #closed = false;

  constructor(options: ProducerOptions<K, V>) {
    const { context, clientId } = options;
    const config = resolveProducerConfig(options.config ?? {});
    context.machine.buffers.opened.send = config["send.buffer.bytes"];
    const decisions = producerDecisions(config, options.replaced?.producer);
    this.#context = context;
    this.#keySerializer = options.keySerializer;
    this.#valueSerializer = options.valueSerializer;
    this.#partitioner =
      options.partitioner ??
      (decisions.sticksByBytes() ? null : new DefaultPartitioner(context.random));
    this.#partitionsTwice =
      this.#partitioner?.onNewBatch !== undefined || decisions.skipsWithNewBatch();
    this.#ignoreKeys = config["partitioner.ignore.keys"];
    this.#maxRecordSize = Math.min(config["max.request.size"], config["buffer.memory"]);
    this.#batchFitsBuffer = config["batch.size"] <= config["buffer.memory"];
    this.#maxBlockMs = config["max.block.ms"];
    this.#accumulator = new RecordAccumulator(context, {
      clientId,
      acks: acksOf(config.acks),
      batchSize: config["batch.size"],
      bufferMemory: config["buffer.memory"],
    });
    this.#sender = new Sender({
      context,
      addresses: options.addresses,
      config,
      decisions,
      clientId,
      accumulator: this.#accumulator,
      progressed: () => {
        if (this.#blocked.length > 0) this.#unblock();
      },
    });
    this.#blockTimer = context.timer(() => this.#blockedTooLong());
    this.#transactions = this.#sender.transactions;
  }

  send(
    record: ProducerRecord<K, V> & Pick<Record, "alias">,
    onBuffered?: OnBuffered,
  ): Completion<RecordMetadata> {
    const { topic } = record;
    const completion = new Completion<RecordMetadata>();
    const { key, value } = record;
    const wire: Record = {
      timestamp: record.timestamp ?? this.#context.wallMillis(),
      key: key === null ? null : this.#keySerializer(key, topic),
      value: value === null ? null : this.#valueSerializer(value, topic),
      headers: record.headers ?? NO_HEADERS,
    };
    if (record.alias !== undefined) wire.alias = record.alias;
    const partition = record.partition ?? -1;
    if (partition < -1) throw new RangeError(`partition ${partition}`);
    if (!this.#closed) this.#transactions?.checkSend();
    if (this.#closed) {
      const message = "the producer is closed";
      this.#accumulator.reject(topic, partition, wire, completion, ClientErrorCode.CLOSED, message);
    } else if (recordSize(wire) + BATCH_BYTES > this.#maxRecordSize) {
      const code = ClientErrorCode.RECORD_TOO_LARGE;
      this.#accumulator.reject(topic, partition, wire, completion, code, "the record is too large");
      this.#transactions?.batchFailed(code);
    } else if (!this.#batchFitsBuffer) {
      const code = ClientErrorCode.BUFFER_TOO_SMALL;
      const message = "batch.size exceeds buffer.memory";
      this.#accumulator.reject(topic, partition, wire, completion, code, message);
      this.#transactions?.batchFailed(code);
    } else {
      if (this.#blocked.length === 0) {
        const metadata = this.#metadata(topic, partition);
        if (metadata !== null) {
          const chosen = partition >= 0 ? partition : this.#choose(metadata, wire);
          if (this.#append(metadata, chosen, wire, completion, onBuffered)) return completion;
          this.#block({ topic, partition: chosen, record: wire, completion, onBuffered });
          return completion;
        }
      }
      this.#block({ topic, partition, record: wire, completion, onBuffered });
    }
    return completion;
  }

  *flush(): Flow<void> {
    this.#sender.beginFlush();
    const waits: Completion<unknown>[] = this.#blocked
      .toArray()
      .map((blocked) => blocked.completion);
    const batches = this.#accumulator.incomplete.toArray();
    for (const batch of batches) {
      for (const completion of batch.completions) waits.push(completion);
    }
    for (const completion of waits) {
      if (completion.settled) continue;
      const settled = new Completion<void>();
      completion.onSettled(() => settled.resolve());
      yield* settled.wait();
    }
    assertFlushed(this.#context, batches);
    this.#sender.endFlush();
  }

  // --- transactions -------------------------------------------------------------------------------

  #transactional(): TransactionManager {
    if (this.#transactions !== null) return this.#transactions;
    const { INVALID_STATE } = ClientErrorCode;
    throw new KafkaClientError(INVALID_STATE, "the producer has no transactional.id", true);
  }

  initTransactions(): Flow<void> {
    return this.#await(this.#transactional(), (transactions) => transactions.init());
  }

  beginTransaction(): void {
    this.#transactional().begin();
  }

  sendOffsetsToTransaction(
    offsets: readonly OffsetAndMetadata[],
    group: GroupMetadata,
  ): Flow<void> {
    return this.#await(this.#transactional(), (transactions) =>
      transactions.sendOffsets(offsets, group),
    );
  }

  commitTransaction(): Flow<void> {
    return this.#await(this.#transactional(), (transactions) => transactions.end(true));
  }

  abortTransaction(): Flow<void> {
    return this.#await(this.#transactional(), (transactions) => transactions.end(false));
  }

  /** Waits for blocked sends, since Java's `send` would block the caller before the next call. */
  *#sent(): Flow<void> {
    while (this.#blocked.length > 0) {
      this.#unblocked ??= new Completion();
      yield* this.#unblocked.wait();
    }
  }

  #noteUnblocked(): void {
    if (this.#blocked.length > 0 || this.#unblocked === null) return;
    this.#unblocked.resolve();
    this.#unblocked = null;
  }

  /**
   * The operation continues after a timeout, and repeating the call resumes waiting for it
   * [TXN-65].
   */
  *#await(
    transactions: TransactionManager,
    begin: (transactions: TransactionManager) => Completion<void>,
  ): Flow<void> {
    yield* this.#sent();
    const completion = begin(transactions);
    this.#sender.beginFlush();
    this.#sender.wake();
    const over = new Completion<void>();
    const timer = this.#context.after(this.#maxBlockMs * MILLISECOND, () => over.resolve());
    completion.onSettled(() => {
      if (!over.settled) over.resolve();
    });
    yield* over.wait();
    timer.cancel();
    this.#sender.endFlush();
    if (!completion.settled) {
      const message = "the coordinator did not respond within max.block.ms";
      throw new KafkaClientError(ClientErrorCode.TIMEOUT, message, false);
    }
    transactions.reported();
    yield* completion.wait();
  }

  get knownBrokers(): readonly number[] {
    return this.#sender.updater.metadata.brokers;
  }

  partitionsKnown(topic: string): number | undefined {
    return this.#sender.updater.metadata.topic(topic)?.partitions.length || undefined;
  }

  *leave(): Flow<void> {
    if (this.#closed) return;
    yield* this.flush();
    const state = this.#transactions?.state;
    try {
      if (state === "InTransaction" || state === "AbortableError") yield* this.abortTransaction();
    } catch (error) {
      // The coordinator aborts the transaction when it times out.
      if (!(error instanceof KafkaClientError)) throw error;
    }
    this.close();
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#blockTimer.cancel();
    for (const { topic, partition, record, completion } of this.#blocked.drain()) {
      const message = "the producer was closed";
      this.#accumulator.reject(
        topic,
        partition,
        record,
        completion,
        ClientErrorCode.CLOSED,
        message,
      );
    }
    this.#noteUnblocked();
    this.#sender.close();
    assertClosed(this.#context, this.#accumulator.incomplete.toArray());
  }

  /**
   * Returns the topic's metadata if it includes the partition. Otherwise requests it and returns
   * null.
   */
  #metadata(topic: string, partition: number): TopicMetadata | null {
    const { updater } = this.#sender;
    const metadata = updater.metadata.topic(topic);
    if (metadata !== null && partition < metadata.partitions.length) return metadata;
    updater.addTopic(topic);
    updater.requestUpdate();
    return null;
  }

  /** Chooses by partitioner or key [PRD-20]. Returns -1 to use the sticky partition. */
  #choose(topic: TopicMetadata, record: Record): number {
    if (this.#partitioner !== null) {
      const { queues } = this.#accumulator.topic(topic.name);
      const chosen = this.#request(this.#partitioner, topic, record);
      if (!this.#partitionsTwice || queues[chosen]?.waiting.at(-1)?.hasRoom(record)) return chosen;
      this.#partitioner.onNewBatch?.(topic.name, topic.partitions, chosen);
      return this.#request(this.#partitioner, topic, record);
    }
    if (record.key === null || this.#ignoreKeys) return -1;
    return partitionForKey(record.key, topic.partitions.length);
  }

  #request(partitioner: Partitioner, { name, partitions }: TopicMetadata, record: Record): number {
    const chosen = partitioner.partition(name, record.key, record.value, partitions);
    if (chosen >= 0 && chosen < partitions.length) return chosen;
    throw new RangeError(`the partitioner chose ${chosen} of ${partitions.length} partitions`);
  }

  /** False when there is no memory. */
  #append(
    { name, partitions }: TopicMetadata,
    wanted: number,
    record: Record,
    completion: Completion<RecordMetadata>,
    onBuffered: OnBuffered | undefined,
  ): boolean {
    const topic = this.#accumulator.topic(name);
    const { sticky, queues } = topic;
    const partition = wanted >= 0 ? wanted : sticky.choose(partitions, queues, record);
    const metadata = partitions[partition];
    if (metadata === undefined) throw new Error(`no partition ${name}-${partition}`);
    const result = this.#accumulator.append(topic, metadata, record, completion);
    if (result === "full") {
      this.#sender.wake();
      return false;
    }
    // A program that passes `send` to `map` supplies an index here.
    if (typeof onBuffered === "function") onBuffered(partition);
    if (wanted < 0) {
      const size = recordSize(record);
      sticky.appended(partitions, queues, result === "newBatch" ? size + BATCH_BYTES : size);
    }
    if (this.#transactions !== null) this.#transactions.wrote(name, partition);
    if (result !== "appended") this.#sender.wake();
    return true;
  }

  // --- blocked sends -----------------------------------------------------------------------------

  #block(send: BlockedSend): void {
    this.#blocked.push(send);
    if (this.#blocked.length === 1) this.#blockTimer.set(this.#maxBlockMs * MILLISECOND);
    this.#context.assert(this.#blockTimer.armed, "max.block.ms limits a blocked send");
  }

  #unblock(): void {
    let head = this.#blocked.first;
    let moved = false;
    while (head !== undefined) {
      const metadata = this.#metadata(head.topic, head.partition);
      if (metadata === null) break;
      if (head.partition < 0) head.partition = this.#choose(metadata, head.record);
      const { partition, record, completion, onBuffered } = head;
      if (!this.#append(metadata, partition, record, completion, onBuffered)) break;
      this.#blocked.shift();
      moved = true;
      head = this.#blocked.first;
    }
    if (!moved) return;
    this.#noteUnblocked();
    if (head === undefined) this.#blockTimer.cancel();
    else this.#blockTimer.set(this.#maxBlockMs * MILLISECOND);
  }

  /** The application gives up the send that blocks it, and those that it has yet to make. */
  failBlocked(): void {
    while (this.#blocked.length > 0) this.#failFirstBlocked();
    this.#blockTimer.cancel();
  }

  #blockedTooLong(): void {
    this.#failFirstBlocked();
    if (this.#blocked.length === 0) return;
    this.#blockTimer.set(this.#maxBlockMs * MILLISECOND);
    this.#unblock();
  }

  #failFirstBlocked(): void {
    const head = this.#blocked.shift() as BlockedSend;
    const { topic, partition, record, completion } = head;
    const message = "no metadata or no memory within max.block.ms";
    this.#accumulator.reject(
      topic,
      partition,
      record,
      completion,
      ClientErrorCode.TIMEOUT,
      message,
    );
    this.#transactions?.batchFailed(ClientErrorCode.TIMEOUT);
    this.#noteUnblocked();
  }
}

/** The batch overhead in bytes. */
const BATCH_BYTES = 61;
