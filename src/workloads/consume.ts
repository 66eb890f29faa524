/**
 * The consumer workload, which polls manually assigned partitions in a loop and records everything.
 *
 * With `reassignEvery`, it periodically switches to a random subset of the partitions and keeps its
 * position in those it retains, like Jepsen's assign. With `final`, it performs the final reads,
 * from the start of each log until nothing is missing.
 */

import type { ClusterAddresses, ConsumerRecord, TopicPartition } from "../model/clients/api.ts";
import { KafkaClientError } from "../model/clients/api.ts";
import type { ConsumerConfig } from "../model/clients/config.ts";
import { anyDeserializer } from "../model/clients/serializers.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import { type Flow, type ProcessContext, type ProcessFactory, SECOND } from "../sim/index.ts";
import { type ClientFactory, MODEL_CLIENTS, type WorkloadConsumer } from "./client-factory.ts";
import { type HistoryRecorder, partitionName } from "./history-recorder.ts";
import { PolledRecords } from "./polled-records.ts";
import { type ExistingReads, Positions } from "./positions.ts";
import type { ReaderProgress } from "./reader-progress.ts";

/**
 * Where a scenario's consumers differ from Java's defaults. They start together with the producers, so
 * with `latest` every trial would begin by skipping records.
 */
export const WORKLOAD_CONSUMER = { "auto.offset.reset": "earliest" } as const;

const RETRY_UNREADABLE_AFTER = 10 * SECOND;

export interface ConsumeOptions {
  readonly name: string;
  /** Logical process of the first incarnation; a restarted consumer is a new process. */
  readonly firstProcess: number;
  readonly partitions: readonly TopicPartition[];
  readonly pollTimeoutMs: number;
  /** Virtual milliseconds between assignment changes. 0 keeps all partitions assigned. */
  readonly reassignEveryMs: number;
  /** Reads every log from the start, and marks its ops as final. */
  readonly final: boolean;
  readonly config: Partial<ConsumerConfig>;
  /** Defaults to the model's clients. */
  readonly clients?: ClientFactory | undefined;
  readonly addresses: ClusterAddresses;
  readonly replaced: ReplacedByVariant;
  readonly recorder: HistoryRecorder;
  readonly control: { stopped: boolean };
  /** The assignment stops changing with the load. */
  readonly load: { readonly stopped: boolean };
  readonly readers: ReaderProgress;
  /** The next offset to read in each partition, by name. */
  readonly progress: Map<string, number>;
  /** Recorded in the history. Absent for read_committed, or if there are no transactions. */
  readonly isolation?: "read_uncommitted";
  /** If set, collects every polled record. */
  readonly keep?: ConsumerRecord<string | null, string | null>[];
  /** If true, progress also advances past markers and aborted records, which poll never returns. */
  readonly countsHidden?: boolean;
  readonly existing?: ExistingReads | undefined;
}

export function consumeWorkload(options: ConsumeOptions): ProcessFactory {
  return (context) => {
    const run = new ConsumeProcess(context, options);
    context.spawn(options.name, run.main());
    return {};
  };
}

class ConsumeProcess {
  readonly #context: ProcessContext;
  readonly #options: ConsumeOptions;
  readonly #process: number;
  #consumer: WorkloadConsumer;
  readonly #polled: PolledRecords;
  readonly #positions: Positions;
  #reassignAt = 0;
  /** The partitions that the final reader can still read. */
  #left: readonly TopicPartition[];
  /** When the final reader tries the other partitions again. */
  #retryAt = Number.POSITIVE_INFINITY;

  constructor(context: ProcessContext, options: ConsumeOptions) {
    this.#context = context;
    this.#options = options;
    this.#left = options.partitions;
    this.#process = options.firstProcess + context.incarnation - 1;
    this.#polled = new PolledRecords(options.recorder, this.#process, options.final);
    this.#positions = new Positions(options.recorder, this.#process, options.existing);
    this.#consumer = (options.clients ?? MODEL_CLIENTS).consumer({
      context,
      clientId: options.name,
      addresses: options.addresses,
      config: { ...WORKLOAD_CONSUMER, ...options.config },
      keyDeserializer: anyDeserializer,
      valueDeserializer: anyDeserializer,
      replaced: options.replaced,
      startOffset: options.existing?.startOffset,
    });
  }

  #assign(partitions: readonly TopicPartition[], seekToBeginning: boolean): void {
    const { recorder } = this.#options;
    const keys = partitions.map(({ topic, partition }) => partitionName(topic, partition));
    const { final, isolation } = this.#options;
    const plain = { keys, seekToBeginning, final };
    const details = isolation === undefined ? plain : { ...plain, isolation };
    const now = this.#context.kernel.now;
    recorder.record(this.#process, "invoke", "assign", now, [], details);
    this.#consumer.assign(partitions);
    this.#options.readers.assignments.set(this.#options.name, partitions);
    if (seekToBeginning) this.#consumer.seekToBeginning?.(partitions);
    recorder.record(this.#process, "ok", "assign", now, [], details);
    this.#reassignAt = this.#context.now() + this.#options.reassignEveryMs * 1000;
  }

  *main(): Flow<void> {
    const options = this.#options;
    const context = this.#context;
    this.#assign(options.partitions, options.final);
    while (!options.control.stopped) {
      if (
        options.reassignEveryMs > 0 &&
        !options.load.stopped &&
        context.now() >= this.#reassignAt
      ) {
        const count = context.random.between(1, options.partitions.length);
        this.#assign(context.random.sample(options.partitions, count), false);
      }
      if (context.now() >= this.#retryAt) this.#retryUnreadable();
      yield* this.#poll();
    }
  }

  /** An empty poll proves nothing and is not recorded. */
  *#poll(): Flow<void> {
    const { recorder, final, pollTimeoutMs, progress, readers, name: reader } = this.#options;
    const consumer = this.#consumer;
    const began = this.#context.kernel.now;
    if (!final && readers.consumers.get(reader)?.consumer !== consumer)
      readers.consumers.set(reader, { reader, consumer, isInGroup: false });
    try {
      const polled = yield* this.#consumer.poll(pollTimeoutMs);
      recorder.noteBrokers(this.#options.name, began, this.#consumer.knownBrokers);
      const { now } = this.#context.kernel;
      if (polled.length > 0) {
        this.#options.keep?.push(...polled);
        this.#polled.record(polled, began, now, (key, next) => {
          progress.set(key, next);
          this.#positions.reachedIn(key, next);
        });
      }
      const isSettling = readers.onRound !== null;
      if (!final && (polled.length === 0 || isSettling || this.#positions.isInExisting))
        this.#positions.record(consumer, now, isSettling);
      readers.onRound?.({ reader, consumer, records: polled.length, error: null });
      if (this.#options.countsHidden === true || (final && this.#options.existing))
        this.#notePositions();
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      this.#polled.failed(error.code, began, this.#context.kernel.now);
      readers.onRound?.({ reader, consumer, records: 0, error });
      if (final && error.partition !== null) this.#leaveOut(error.partition);
      yield* this.#context.sleep(100_000);
    }
  }

  #notePositions(): void {
    for (const at of this.#left) {
      const next = this.#consumer.position(at);
      const key = partitionName(at.topic, at.partition);
      if (next !== null) this.#options.progress.set(key, next);
    }
  }

  /** Drops an unreadable partition, so that it does not block the final reads of the others. */
  #leaveOut({ topic, partition }: TopicPartition): void {
    this.#retryAt = Math.min(this.#retryAt, this.#context.now() + RETRY_UNREADABLE_AFTER);
    const rest = this.#left.filter((at) => at.topic !== topic || at.partition !== partition);
    if (rest.length === 0 || rest.length === this.#left.length) return;
    this.#left = rest;
    this.#assign(rest, false);
  }

  /** A partition with a corrupt batch becomes readable if a healthy replica takes over. */
  #retryUnreadable(): void {
    const { partitions, progress } = this.#options;
    this.#retryAt = Number.POSITIVE_INFINITY;
    this.#left = partitions;
    this.#assign(partitions, false);
    for (const at of partitions) {
      const next = progress.get(partitionName(at.topic, at.partition));
      if (next === undefined) this.#consumer.seekToBeginning?.([at]);
      else this.#consumer.seek?.(at, next);
    }
  }
}
