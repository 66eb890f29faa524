/**
 * The consumer: assignment, positions and poll [CON-1 to CON-5].
 *
 * Like the classic consumer, it sends requests only inside `poll` and buffers responses that arrive
 * between polls. Group membership is in `group/`. Not modeled: pause and resume.
 */

import {
  Completion,
  type Flow,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type Timer,
} from "../../../sim/index.ts";
import { withReplaced } from "../../decisions.ts";
import {
  type ClusterAddresses,
  type Consumer,
  type ConsumerRecord,
  type Deserializer,
  type GroupMetadata,
  KafkaClientError,
  type OffsetAndMetadata,
  type RebalanceListener,
  type TopicPartition,
} from "../api.ts";
import { CONSUMER_DEFAULTS, type ConsumerConfig, withDefaults } from "../config.ts";
import { ClientErrorCode } from "../errors.ts";
import { MetadataUpdater } from "../network/metadata-updater.ts";
import { NetworkClient, type NetworkUser } from "../network/network-client.ts";
import { observe } from "../observe.ts";
import type { RewindRequested } from "../steps.ts";
import type { ReplacedInConsumer } from "./decisions.ts";
import { CONSUMER } from "./decisions.ts";
import { Fetcher } from "./fetcher.ts";
import { ConsumerGroupClient } from "./group/consumer-group-client.ts";
import { GroupClient } from "./group/group-client.ts";
import { NO_MEMBERSHIP } from "./group/member-state.ts";
import type { WantedTopics } from "./group/topics.ts";
import { PositionKeeper, type StartOffset } from "./position-keeper.ts";
import { type AssignedPartition, Phase, Subscription } from "./subscription.ts";

export interface ConsumerOptions<K, V> {
  /** The process that hosts the consumer. */
  readonly context: ProcessContext;
  readonly addresses: ClusterAddresses;
  readonly config?: Partial<ConsumerConfig>;
  readonly keyDeserializer: Deserializer<K>;
  readonly valueDeserializer: Deserializer<V>;
  readonly replaced?: ReplacedInConsumer;
  readonly clientId: string;
  readonly startOffset?: StartOffset | undefined;
}

export function createConsumer<K, V>(options: ConsumerOptions<K, V>): Consumer<K, V> {
  return new KafkaConsumer(options);
}

const MAX_IN_FLIGHT = 100;

class KafkaConsumer<K, V> implements Consumer<K, V>, NetworkUser {
  readonly #context: ProcessContext;
  readonly #keyDeserializer: Deserializer<K>;
  readonly #valueDeserializer: Deserializer<V>;
  readonly #maxPollRecords: number;
  readonly #identity: Pick<GroupMetadata, "groupId" | "groupInstanceId">;
  readonly #network: NetworkClient;
  readonly #updater: MetadataUpdater;
  readonly #subscription = new Subscription();
  readonly #positions: PositionKeeper;
  readonly #fetcher: Fetcher;
  /** null without `group.id`. */
  readonly #group: GroupClient | ConsumerGroupClient | null;
  /** Fires at the poll's timeout or at the end of a backoff. */
  readonly #timer: Timer;
  /** The blocked poll, or null between polls. */
  #waiting: Completion<void> | null = null;
  #deadline: Micros = 0;
  #closed = false;

  constructor(options: ConsumerOptions<K, V>) {
    const { context, addresses, clientId } = options;
    const decisions = withReplaced(CONSUMER, options.replaced?.consumer);
    const config = withDefaults(CONSUMER_DEFAULTS as ConsumerConfig, options.config ?? {});
    context.machine.buffers.opened.receive = config["receive.buffer.bytes"];
    this.#context = context;
    this.#keyDeserializer = options.keyDeserializer;
    this.#valueDeserializer = options.valueDeserializer;
    this.#maxPollRecords = config["max.poll.records"];
    const instance = config["group.instance.id"];
    this.#identity = {
      groupId: config["group.id"],
      groupInstanceId: instance === "" ? null : instance,
    };
    this.#network = new NetworkClient(context, addresses, config, clientId, MAX_IN_FLIGHT, this);
    const autoCreate = config["allow.auto.create.topics"];
    const updated = (changed: boolean) => {
      if (changed) this.#subscription.attendAll();
      this.#group?.metadataUpdated();
    };
    this.#updater = new MetadataUpdater(this.#network, config, autoCreate, updated, decisions);
    this.#positions = new PositionKeeper(this.#network, this.#updater, config, decisions);
    this.#positions.startOffset = options.startOffset;
    this.#fetcher = new Fetcher(
      this.#network,
      this.#updater,
      this.#positions,
      this.#subscription,
      config,
      decisions,
    );
    this.#timer = context.timer(() => this.#proceed());
    const Client = config["group.protocol"] === "consumer" ? ConsumerGroupClient : GroupClient;
    this.#group =
      config["group.id"] === ""
        ? null
        : new Client({
            network: this.#network,
            updater: this.#updater,
            config,
            subscription: this.#subscription,
            positions: this.#positions,
            clientId,
            decisions,
            wake: () => this.#proceed(),
          });
  }

  assign(partitions: readonly TopicPartition[]): void {
    this.#group?.assignedByHand();
    for (const assigned of this.#subscription.assign(partitions)) {
      // In a group, the committed offset takes precedence.
      const policy = this.#group === null ? this.#positions.policy : null;
      if (policy !== null) assigned.reset(policy);
      this.#updater.addTopic(assigned.topic);
    }
  }

  subscribe(topics: WantedTopics, listener: RebalanceListener = {}): void {
    this.#member.subscribe(topics, listener);
  }

  assignment(): readonly TopicPartition[] {
    return this.#subscription.partitions.map(({ topic, partition }) => ({ topic, partition }));
  }

  get #member(): GroupClient | ConsumerGroupClient {
    if (this.#group !== null) return this.#group;
    const message = "group.id is not set: there is no group to join or to commit for";
    throw new KafkaClientError(ClientErrorCode.INVALID_CONFIG, message, true);
  }

  get generation(): number {
    return this.#group?.generation ?? -1;
  }

  get hasFailed(): boolean {
    return this.#group instanceof ConsumerGroupClient && this.#group.hasFailed;
  }

  get groupMetadata(): GroupMetadata {
    const { id: generation, memberId } = this.#group?.joined ?? NO_MEMBERSHIP;
    return { ...this.#identity, generation, memberId };
  }

  *commitSync(offsets?: readonly OffsetAndMetadata[]): Flow<void> {
    const { committer } = this.#member;
    yield* committer.commitSync(offsets ?? committer.positions());
  }

  commitAsync(
    offsets?: readonly OffsetAndMetadata[],
    done: (error: KafkaClientError | null) => void = () => {},
  ): void {
    const { committer } = this.#member;
    committer.commitAsync(offsets ?? committer.positions(), done);
  }

  *committed(partitions: readonly TopicPartition[]): Flow<readonly (OffsetAndMetadata | null)[]> {
    return yield* this.#member.committer.committed(partitions);
  }

  seek(partition: TopicPartition, offset: number): void {
    if (!(offset >= 0)) throw new RangeError(`seek to ${offset}`);
    this.#subscription.get(partition).seek(offset);
    observe(this.#context, {
      kind: "ConsumerSought",
      consumer: this.#network.clientId,
      topic: partition.topic,
      partition: partition.partition,
      to: offset,
    });
  }

  seekToBeginning(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      this.#subscription.get({ topic, partition }).reset("earliest");
      const step = { consumer: this.#network.clientId, topic, partition };
      this.#context.observeStep<RewindRequested>({ kind: "RewindRequested", ...step });
    }
  }

  seekToEnd(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.#subscription.get(partition).reset("latest");
  }

  position(partition: TopicPartition): number | null {
    return this.#subscription.get(partition).knownPosition;
  }

  *poll(timeoutMs: number): Flow<readonly ConsumerRecord<K, V>[]> {
    if (this.#waiting !== null) throw new Error("poll during a poll");
    this.#deadline = this.#context.now() + timeoutMs * MILLISECOND;
    for (;;) {
      if (this.#closed) {
        throw new KafkaClientError(ClientErrorCode.CLOSED, "the consumer is closed", true);
      }
      let groupWake = Number.POSITIVE_INFINITY;
      if (this.#group === null) this.#requirePositions();
      else groupWake = yield* this.#group.poll();
      const isBlocked = this.#group?.blocksPoll === true;
      if (this.#positions.isSuspended && !isBlocked) this.#subscription.attendAll();
      this.#positions.isSuspended = isBlocked;
      if (isBlocked && this.#context.now() < this.#deadline) {
        yield* this.#block(groupWake).wait();
        this.#timer.cancel();
        continue;
      }
      // A blocked poll fetches only once, so it must first make room for the next records.
      const wake = isBlocked ? groupWake : Math.min(this.#fetcher.maintain(), groupWake);
      const error = this.#positions.errors.shift();
      if (error !== undefined) throw error;
      const records = this.#fetcher.collect(
        this.#group?.withholds === true ? 0 : this.#maxPollRecords,
        this.#keyDeserializer,
        this.#valueDeserializer,
      );
      if (records.length > 0 || this.#fetcher.passedOver || isBlocked) {
        // Prefetch while the application processes these records.
        this.#fetcher.maintain();
        return records;
      }
      if (this.#context.now() >= this.#deadline) return records;
      yield* this.#block(wake).wait();
      this.#timer.cancel();
    }
  }

  /** Blocks the poll until `wake`, its timeout or a network event. */
  #block(wake: Micros): Completion<void> {
    this.#timer.set(Math.min(this.#deadline, wake) - this.#context.now());
    this.#waiting = new Completion<void>();
    return this.#waiting;
  }

  /** With `auto.offset.reset=none`, new partitions have no position until the application seeks. */
  #requirePositions(): void {
    if (this.#positions.policy !== null) return;
    for (const assigned of this.#subscription.partitions) {
      if (assigned.phase === Phase.Unset) throw noPosition(assigned);
    }
  }

  networkChanged(): void {
    this.#updater.maintain();
    this.#group?.networkChanged();
    if (this.#waiting !== null) this.#proceed();
  }

  disconnected(): void {
    this.#updater.requestUpdate();
  }

  /** Makes progress inside a blocked poll, and wakes it only if there is something to return. */
  #proceed(): void {
    const waiting = this.#waiting;
    if (waiting === null) return;
    const now = this.#context.now();
    const idle = !this.#fetcher.hasRecords && this.#positions.errors.length === 0;
    if (this.#group === null && now < this.#deadline && idle) {
      const wake = this.#fetcher.maintain();
      // Rearm the timer if it has fired or a backoff ends before the deadline.
      if (wake < this.#deadline || !this.#timer.armed) {
        this.#timer.set(Math.min(this.#deadline, wake) - now);
      }
      return;
    }
    this.#waiting = null;
    waiting.resolve();
  }

  *leave(): Flow<void> {
    if (!this.#closed && this.#group !== null) yield* this.#group.leave();
    this.close();
  }

  get knownBrokers(): readonly number[] {
    return this.#updater.metadata.brokers;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#group?.close();
    this.#timer.cancel();
    this.#updater.close();
    this.#network.close();
    const waiting = this.#waiting;
    this.#waiting = null;
    waiting?.resolve();
  }
}

function noPosition(of: AssignedPartition): KafkaClientError {
  const message = `${of.topic}-${of.partition} has no position and auto.offset.reset is none`;
  return new KafkaClientError(ClientErrorCode.NO_OFFSET_FOR_PARTITION, message, true, of);
}
