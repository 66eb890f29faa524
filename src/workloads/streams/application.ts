/**
 * A stream application modeled on Kafka Streams. Group members read a topic, produce one result per
 * record, and commit periodically. With windows, the result is a count per key and window.
 *
 * Each partition is a separate task. Every change to its state store is written to a changelog
 * topic along with the result, so the store can move between members. After a fatal client error, a
 * member restarts with new clients from the committed offsets.
 *
 * Not modeled: standby replicas, on-disk stores, the record cache, and topologies with intermediate
 * topics.
 */

import { createAdmin } from "../../model/clients/admin/admin.ts";
import {
  type ClusterAddresses,
  type Consumer,
  KafkaClientError,
  type OffsetAndMetadata,
  type TopicPartition,
} from "../../model/clients/api.ts";
import type { ConsumerConfig, ProducerConfig } from "../../model/clients/config.ts";
import { createConsumer } from "../../model/clients/consumer/consumer.ts";
import type { StartOffset } from "../../model/clients/consumer/position-keeper.ts";
import { ClientErrorCode } from "../../model/clients/errors.ts";
import { observe } from "../../model/clients/observe.ts";
import { partitionForKey } from "../../model/clients/producer/partitioners.ts";
import { createProducer } from "../../model/clients/producer/producer.ts";
import {
  encodeUtf8,
  stringDeserializer,
  stringSerializer,
} from "../../model/clients/serializers.ts";
import type { ReplacedByVariant } from "../../model/variants/registry.ts";
import {
  type Flow,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type ProcessFactory,
} from "../../sim/index.ts";
import { type HistoryRecorder, partitionName } from "../history-recorder.ts";
import type { PolledConsumer, ReaderProgress } from "../reader-progress.ts";
import { AtLeastOnce, type ResultSends } from "./at-least-once.ts";
import type { Windows } from "./count-store.ts";
import type { Delivery } from "./delivery.ts";
import { InTransactions, type OpenRound } from "./in-transactions.ts";
import { type Input, type Task, Tasks } from "./tasks.ts";

export interface StreamOptions {
  /** Such as `s1`: client id, transactional id, and part of every result. */
  readonly name: string;
  readonly group: string;
  readonly from: string;
  readonly startOffset?: StartOffset | undefined;
  readonly to: { readonly name: string; readonly partitions: number };
  /** Null for a stateless application that maps each record to one result. */
  readonly count: (Windows & { readonly changelog: string }) | null;
  readonly exactlyOnce: boolean;
  readonly commitInterval: Micros;
  /**
   * The first logical process number for its incarnations. `firstSend` is the first for its
   * non-transactional sends.
   */
  readonly firstProcess: number;
  readonly firstSend: number;
  readonly consumer: Partial<ConsumerConfig>;
  readonly producer: Partial<ProducerConfig>;
  readonly addresses: ClusterAddresses;
  readonly replaced: ReplacedByVariant;
  readonly recorder: HistoryRecorder;
  readonly control: { readonly stopped: boolean };
  /** The next round number. It persists across restarts. */
  readonly counter: { next: number };
  readonly round: OpenRound;
  readonly sends: ResultSends;
  readonly busy: BusyMembers;
  readonly readers: ReaderProgress;
}

/** Members that still have work, each with the partition that it is blocked on, if any. */
export type BusyMembers = Map<string, TopicPartition | null>;

const PAUSE_AFTER_ERROR = 100_000;
const POLL_MS = 100;
/** The number of consecutive empty polls after which a member considers itself done. */
const QUIET_POLLS = 5;
const SENDS_PER_INCARNATION = 10_000;
const UNASSIGNED: PolledConsumer = { assignment: () => [], position: () => null };
const { REBALANCE_IN_PROGRESS } = ClientErrorCode;

export function streamWorkload(options: StreamOptions): ProcessFactory {
  return (context) => {
    const stop = { asked: false };
    const control = {
      get stopped() {
        return stop.asked || options.control.stopped;
      },
    };
    context.spawn(options.name, main(context, { ...options, control }, stop));
    return {
      // Commits the finished work but does not leave the group, because the member is expected to
      // return soon.
      shutdown: () => {
        stop.asked = true;
      },
    };
  };
}

function* main(
  context: ProcessContext,
  options: StreamOptions,
  stop: { readonly asked: boolean },
): Flow<void> {
  while (!options.control.stopped) {
    const member = new Member(context, options);
    let why = "stopped";
    try {
      yield* member.run();
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      why = error.code;
      options.readers.onRound?.({ reader: options.group, consumer: UNASSIGNED, records: 0, error });
    }
    yield* member.close(why, !stop.asked);
    if (why !== "stopped" && !stop.asked) yield* context.sleep(PAUSE_AFTER_ERROR);
  }
  if (stop.asked) context.exit();
}

/** An empty flow, for callbacks that take no time. */
function* atOnce(): Flow<void> {}

/** One set of clients and its uncommitted work. */
class Member {
  readonly #context: ProcessContext;
  readonly #options: StreamOptions;
  readonly #consumer: Consumer<string | null, string | null>;
  readonly #delivery: Delivery;
  readonly #tasks: Tasks;
  /** Identifies the work since the last commit. It is part of every result. */
  #round: string;
  #commitAt: Micros;
  #quiet = 0;
  #lost: KafkaClientError | null = null;
  #closing = false;

  constructor(context: ProcessContext, options: StreamOptions) {
    const { name, group, count, exactlyOnce, addresses } = options;
    this.#context = context;
    this.#options = options;
    const isolation = { "isolation.level": exactlyOnce ? "read_committed" : "read_uncommitted" };
    this.#consumer = this.#reader(name, {
      ...isolation,
      "auto.offset.reset": "earliest",
      "group.id": group,
      "enable.auto.commit": false,
      "partition.assignment.strategy": "cooperative-sticky",
    });
    this.#delivery = this.#deliver();
    const changelog =
      count === null
        ? null
        : {
            topic: count.changelog,
            consumer: this.#reader(`${name}-restore-consumer`, isolation),
            admin: createAdmin({ context, clientId: `${name}-admin`, addresses }),
          };
    this.#tasks = new Tasks({
      ...{ context, member: name, topic: options.from, windows: count, changelog },
    });
    this.#round = `${name}.${options.counter.next++}`;
    this.#commitAt = context.now() + options.commitInterval;
  }

  #reader(
    clientId: string,
    config: Partial<ConsumerConfig>,
  ): Consumer<string | null, string | null> {
    const { addresses, replaced, consumer } = this.#options;
    return createConsumer<string | null, string | null>({
      context: this.#context,
      clientId,
      addresses,
      config: { ...consumer, ...config },
      keyDeserializer: stringDeserializer,
      valueDeserializer: stringDeserializer,
      replaced,
      startOffset: this.#options.startOffset,
    });
  }

  #deliver(): Delivery {
    const options = this.#options;
    const { name, exactlyOnce, addresses, replaced, recorder, firstSend } = options;
    const context = this.#context;
    const incarnation = context.incarnation - 1;
    const producer = createProducer<string, string>({
      context,
      clientId: name,
      addresses,
      config: { ...options.producer, ...(exactlyOnce ? { "transactional.id": name } : {}) },
      keySerializer: stringSerializer,
      valueSerializer: stringSerializer,
      replaced,
    });
    const parts = { context, producer, recorder, process: options.firstProcess + incarnation };
    if (exactlyOnce) return new InTransactions(parts, options.round);
    const first = firstSend + incarnation * SENDS_PER_INCARNATION;
    return new AtLeastOnce(parts, { open: options.sends, first });
  }

  // --- the loop -----------------------------------------------------------------------------------

  /** Runs until asked to stop. Throws on a fatal client error. */
  *run(): Flow<void> {
    const { control, from, readers, group: reader } = this.#options;
    yield* this.#delivery.begin();
    this.#consumer.subscribe([from], {
      onPartitionsAssigned: (partitions) => this.#assigned(partitions),
      onPartitionsRevoked: (partitions) => this.#revoked(partitions),
      onPartitionsLost: (partitions) => this.#lostTo(partitions),
    });
    while (!control.stopped) {
      const polled = yield* this.#consumer.poll(this.#tasks.restoring ? 0 : POLL_MS);
      if (this.#lost !== null) throw this.#lost;
      this.#tasks.take(polled);
      if (this.#tasks.restoring) yield* this.#tasks.restore();
      this.#work();
      // At the end of the trial, only committed work counts as progress.
      const isDue =
        this.#context.now() >= this.#commitAt || (readers.onRound !== null && polled.length === 0);
      if (isDue) yield* this.#commit();
      this.#noteQuiet(polled.length === 0);
      if (isDue && !this.#tasks.restoring)
        readers.onRound?.({
          reader,
          consumer: this.#consumer,
          records: polled.length,
          error: null,
        });
    }
    yield* this.#commit();
  }

  /** Processes the buffered records of every task whose store has been restored. */
  #work(): void {
    for (const task of this.#tasks.all) {
      if (!task.ready || task.waiting.length === 0) continue;
      const records = task.waiting;
      task.waiting = [];
      this.#delivery.read(records, this.#consumer.generation);
      for (const record of records) {
        if (task.store === null) this.#transform(record);
        else this.#count(record, task);
        task.reached = record;
      }
    }
  }

  /** Sends a stateless result for one record. */
  #transform(record: Input): void {
    const { to } = this.#options;
    const { topic, partition, offset, timestamp } = record;
    const value = `${this.#round}/${partitionName(topic, partition)}@${offset}`;
    const place = { topic: to.name, partition: partition % to.partitions };
    this.#delivery.send({ ...place, key: "k", value, timestamp });
    const member = this.#options.name;
    observe(this.#context, {
      ...{ kind: "ResultMade", member, topic, partition, offset },
      ...{ value: encodeUtf8(value), count: null },
    });
  }

  /** Writes the new count to the changelog and the output topic. Records without a key are skipped. */
  #count(record: Input, { store }: Task): void {
    const { to, count, name: member } = this.#options;
    const { topic, partition, offset, timestamp, key } = record;
    if (key === null || store === null || count === null) return;
    const origin = `${this.#round}, ${partitionName(topic, partition)}@${offset}`;
    const counted = store.count(key, timestamp, origin);
    const where = { member, topic, partition, offset };
    if (counted === null) {
      const window = store.windowOf(timestamp);
      const { streamTime } = store;
      const late = { key: encodeUtf8(key), window, streamTime };
      observe(this.#context, { kind: "RecordTooLate", ...where, ...late });
      return;
    }
    const { name, value, window, number, before } = counted;
    this.#delivery.send({ topic: count.changelog, partition, key: name, value, timestamp });
    const home = partitionForKey(encodeUtf8(name), to.partitions);
    this.#delivery.send({ topic: to.name, partition: home, key: name, value, timestamp });
    observe(this.#context, {
      ...{ kind: "ResultMade", ...where, value: encodeUtf8(value) },
      count: {
        ...{ key: encodeUtf8(key), window, number },
        before: before === null ? null : encodeUtf8(before),
      },
    });
  }

  /** Updates `busy`, so that the trial can end once every member has been idle for a while. */
  #noteQuiet(nothing: boolean): void {
    const { busy, name } = this.#options;
    const still = nothing && !this.#tasks.restoring && this.#consumer.generation >= 0;
    this.#quiet = still ? this.#quiet + 1 : 0;
    if (this.#quiet < QUIET_POLLS) {
      busy.set(name, null);
      return;
    }
    // Empty polls do not mean idle if the member is still waiting for a committed offset.
    const waiting = this.#consumer.assignment().find((at) => this.#consumer.position(at) === null);
    if (waiting === undefined) busy.delete(name);
    else busy.set(name, waiting);
  }

  // --- commits and partitions ---------------------------------------------------------------------

  *#commit(): Flow<void> {
    this.#commitAt = this.#context.now() + this.#options.commitInterval;
    const offsets: OffsetAndMetadata[] = [];
    for (const { reached } of this.#tasks.all) {
      if (reached === null) continue;
      const { topic, partition, offset, leaderEpoch } = reached;
      offsets.push({ topic, partition, offset: offset + 1, leaderEpoch, metadata: "" });
    }
    if (offsets.length === 0) {
      this.#options.readers.droppedOut(this.#options.group, this.#options.name);
      return;
    }
    try {
      yield* this.#delivery.commit(offsets, this.#consumer);
    } catch (error) {
      // The next poll completes the rebalance and commits before any partition is revoked.
      const later = error instanceof KafkaClientError && error.code === REBALANCE_IN_PROGRESS;
      if (later && !this.#options.exactlyOnce) return;
      throw error;
    }
    for (const task of this.#tasks.all) task.reached = null;
    const { name, counter } = this.#options;
    this.#round = `${name}.${counter.next++}`;
  }

  #assigned(partitions: readonly TopicPartition[]): Flow<void> {
    this.#delivery.assigned(this.#consumer.assignment());
    this.#tasks.add(partitions);
    return atOnce();
  }

  /** Commits all finished work first, so that the next owner resumes after it. */
  *#revoked(partitions: readonly TopicPartition[]): Flow<void> {
    if (!this.#closing) yield* this.#commit();
    this.#tasks.drop(partitions, "gave it up");
  }

  /** Another member may already own these partitions, so the uncommitted work must be discarded. */
  #lostTo(partitions: readonly TopicPartition[]): Flow<void> {
    const message = "this member was removed from the group";
    this.#lost = new KafkaClientError("TASK_MIGRATED", message, true);
    this.#tasks.drop(partitions, "was removed from the group");
    return atOnce();
  }

  *close(why: string, leaves: boolean): Flow<void> {
    this.#closing = true;
    const own = this.#tasks.all.map(({ partition }) => ({ topic: this.#options.from, partition }));
    this.#tasks.drop(own, why === "stopped" ? why : `restarted after ${why}`);
    this.#delivery.close();
    this.#tasks.close();
    if (leaves) yield* this.#consumer.leave();
    else this.#consumer.close();
  }
}

/** The producer settings that Kafka Streams overrides. */
export const STREAMS_PRODUCER = { "linger.ms": 100 } as const;
export const COMMIT_INTERVAL: { readonly [guarantee: string]: Micros } = {
  exactly_once_v2: 100 * MILLISECOND,
  at_least_once: 30_000 * MILLISECOND,
};
