/**
 * A typical consumer group member, which polls, processes and commits in a loop [CON-8].
 *
 * The commit policy determines the effect of a failure. With `after`, no record is skipped but some
 * are processed twice. With `before`, none is processed twice but some are skipped. `auto` is
 * Kafka's default, in which a poll commits the records returned by earlier polls. `async` is like
 * `after`, but does not wait for the response.
 */
import type {
  ClusterAddresses,
  Consumer,
  ConsumerRecord,
  TopicPartition,
} from "../model/clients/api.ts";
import { KafkaClientError } from "../model/clients/api.ts";
import type { ConsumerConfig } from "../model/clients/config.ts";
import type { WantedTopics } from "../model/clients/consumer/group/topics.ts";
import type { RecordsProcessed } from "../model/clients/observations.ts";
import { anyDeserializer } from "../model/clients/serializers.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import {
  type Flow,
  type Micros,
  type ProcessContext,
  type ProcessFactory,
  parseDuration,
} from "../sim/index.ts";
import { type ClientFactory, MODEL_CLIENTS, type WorkloadConsumer } from "./client-factory.ts";
import { WORKLOAD_CONSUMER } from "./consume.ts";
import { type HistoryRecorder, type MemberWait, partitionName } from "./history-recorder.ts";
import { PolledRecords } from "./polled-records.ts";
import { type ExistingReads, Positions } from "./positions.ts";
import type { Processing } from "./processing.ts";
import type { ReaderProgress } from "./reader-progress.ts";

/** The values of a consumer's `commit` field. */
export const COMMIT_POLICIES = ["auto", "after", "before", "never", "async"] as const;
export type CommitPolicy = (typeof COMMIT_POLICIES)[number];

/** The values of a consumer's `subscribe` field. */
export const SUBSCRIPTIONS = ["names", "pattern", "regex"] as const;

/** The scenario schema describes these fields. */
export interface MemberBehavior {
  readonly subscribe?: (typeof SUBSCRIPTIONS)[number] | undefined;
  readonly resubscribeEvery?: string | undefined;
  readonly migrates?: boolean | undefined;
  readonly seeks?: boolean | undefined;
}

export interface GroupConsumeOptions {
  readonly name: string;
  /** Logical process of the first incarnation; a restarted member is a new process. */
  readonly firstProcess: number;
  readonly group: string;
  readonly topics: readonly string[];
  /** Empty for a real client library, whose driver supports none of this. */
  readonly behavior: MemberBehavior;
  readonly commit: CommitPolicy;
  /** Processing time per record. */
  readonly processing: Micros;
  readonly pollTimeoutMs: number;
  readonly config: Partial<ConsumerConfig>;
  /** Recorded in the history. Absent for read_committed, or if there are no transactions. */
  readonly isolation?: "read_uncommitted";
  /** Defaults to the model's clients. */
  readonly clients?: ClientFactory | undefined;
  readonly addresses: ClusterAddresses;
  readonly replaced: ReplacedByVariant;
  readonly recorder: HistoryRecorder;
  readonly work: Processing;
  readonly readers: ReaderProgress;
  readonly control: { stopped: boolean };
  /** The load stops before the members do. */
  readonly load: { readonly stopped: boolean };
  readonly existing?: ExistingReads | undefined;
}

type Polled = ConsumerRecord<string | null, string | null>;

/** The backoff after poll or commit throws. */
const PAUSE_AFTER_ERROR: Micros = 100_000;
const PAUSE_AFTER_FAILURE: Micros = 1_000_000;

export function consumeInGroup(options: GroupConsumeOptions): ProcessFactory {
  return (context) => {
    const run = new MemberProcess(context, options);
    context.spawn(options.name, run.main());
    return {
      // A graceful shutdown leaves the group, so the other members need not wait for a session
      // timeout.
      shutdown: () => run.stop(),
    };
  };
}

class MemberProcess {
  readonly #context: ProcessContext;
  readonly #options: GroupConsumeOptions;
  readonly #process: number;
  #consumer: WorkloadConsumer;
  readonly #polled: PolledRecords;
  readonly #positions: Positions;
  /** The start time recorded for the current poll. It is never before the last assignment change. */
  #began: Micros = 0;
  #stopping = false;
  /** Set while it is not a member of its group. */
  #joining: MemberWait | null = null;
  #resubscribeAt: Micros = Number.POSITIVE_INFINITY;

  constructor(context: ProcessContext, options: GroupConsumeOptions) {
    this.#context = context;
    this.#options = options;
    this.#process = options.firstProcess + context.incarnation - 1;
    this.#polled = new PolledRecords(options.recorder, this.#process, false);
    this.#positions = new Positions(options.recorder, this.#process, options.existing);
    this.#consumer = this.#create();
    options.readers.working.delete(options.name);
  }

  get #protocol(): string {
    const { config, behavior } = this.#options;
    const isRolledBack = behavior.migrates === true && this.#context.incarnation % 2 === 0;
    return isRolledBack ? "classic" : (config["group.protocol"] ?? "classic");
  }

  #create(): WorkloadConsumer {
    const options = this.#options;
    return (options.clients ?? MODEL_CLIENTS).consumer({
      context: this.#context,
      clientId: options.name,
      addresses: options.addresses,
      config: {
        ...WORKLOAD_CONSUMER,
        ...options.config,
        ...(options.behavior.migrates && { "group.protocol": this.#protocol }),
        "group.id": options.group,
        "enable.auto.commit": options.commit === "auto",
      },
      keyDeserializer: anyDeserializer,
      valueDeserializer: anyDeserializer,
      replaced: options.replaced,
      startOffset: options.existing?.startOffset,
    });
  }

  stop(): void {
    this.#stopping = true;
  }

  *main(): Flow<void> {
    const { control } = this.#options;
    this.#awaitJoin();
    this.#subscribe();
    while (!control.stopped && !this.#stopping) {
      yield* this.#round();
      if (this.#consumer.hasFailed) yield* this.#startOver();
      else this.#resubscribeIfDue();
    }
    yield* this.#consumer.leave();
    if (this.#stopping) this.#context.exit();
  }

  /** Replaces a consumer that got a fatal error, as a supervisor would restart the application. */
  *#startOver(): Flow<void> {
    yield* this.#consumer.leave();
    yield* this.#context.sleep(PAUSE_AFTER_FAILURE);
    this.#consumer = this.#create();
    this.#awaitJoin();
    this.#subscribe();
  }

  /** A real library may not report an empty assignment, so its joins are taken from the wire. */
  #awaitJoin(): void {
    const { clients, name: client, recorder } = this.#options;
    if (clients !== undefined || this.#joining !== null) return;
    const from = this.#context.kernel.now;
    this.#joining = { of: "joins", client, from, to: Infinity, isResolved: false };
    recorder.memberWaits.push(this.#joining);
  }

  /** Returns to all topics when the load has stopped, so that the group must read everything. */
  #resubscribeIfDue(): void {
    if (this.#resubscribeAt === Number.POSITIVE_INFINITY) return;
    const { topics, load } = this.#options;
    const { random, kernel } = this.#context;
    if (load.stopped) this.#subscribe();
    else if (kernel.now >= this.#resubscribeAt) {
      this.#subscribe(random.sample(topics, random.between(1, topics.length)));
    }
  }

  #wanted(topics: readonly string[]): WantedTopics {
    const { subscribe = "names" } = this.#options.behavior;
    if (subscribe === "names") return topics;
    const regex = `^(${topics.join("|").replaceAll(".", "\\.")})$`;
    return subscribe === "regex" && this.#protocol === "consumer" ? { regex } : new RegExp(regex);
  }

  #subscribe(topics: readonly string[] = this.#options.topics): void {
    const without = (gone: readonly TopicPartition[]) => this.#assigned(gone);
    const { behavior, load } = this.#options;
    const interval = load.stopped ? null : parseDuration(behavior.resubscribeEvery ?? "");
    this.#resubscribeAt = this.#context.kernel.now + (interval ?? Number.POSITIVE_INFINITY);
    this.#consumer.subscribe(this.#wanted(topics), {
      onPartitionsAssigned: (added) => this.#takeOver(added),
      onPartitionsRevoked: without,
      onPartitionsLost: (gone) => {
        this.#awaitJoin();
        return without(gone);
      },
    });
  }

  *#takeOver(added: readonly TopicPartition[]): Flow<void> {
    if (this.#joining !== null)
      Object.assign(this.#joining, { to: this.#context.kernel.now, isResolved: true });
    this.#joining = null;
    yield* this.#assigned([]);
    if (!this.#options.behavior.seeks || added.length === 0) return;
    // Only the model's consumer has a `behavior`.
    const consumer = this.#consumer as Consumer<string | null, string | null>;
    try {
      for (const found of yield* consumer.committed(added)) {
        if (found !== null) consumer.seek(found, found.offset);
      }
    } catch (error) {
      // The client then looks the offsets up itself.
      if (!(error instanceof KafkaClientError)) throw error;
    }
  }

  /** Handles the error of a partition without a valid position, unless it has been revoked since. */
  *#rewind({ topic, partition }: TopicPartition): Flow<void> {
    const all = this.#consumer.assignment();
    const own = all.filter((one) => one.topic === topic && one.partition === partition);
    yield* this.#assigned(own);
    this.#consumer.seekToBeginning?.(own);
    yield* this.#assigned([]);
  }

  /** Records an assignment change, so that the checkers know that positions may jump from here on. */
  *#assigned(gone: readonly TopicPartition[]): Flow<void> {
    const keys = this.#consumer
      .assignment()
      .filter((own) => !gone.some((of) => of.topic === own.topic && of.partition === own.partition))
      .map(({ topic, partition }) => partitionName(topic, partition));
    const now = this.#context.kernel.now;
    this.#began = now;
    const { recorder, isolation, group } = this.#options;
    const details = isolation === undefined ? { keys, group } : { keys, group, isolation };
    recorder.instant(this.#process, "ok", "subscribe", now, details);
  }

  *#round(): Flow<void> {
    const { commit, pollTimeoutMs, behavior, readers, name, group: reader } = this.#options;
    const consumer = this.#consumer;
    this.#began = this.#context.kernel.now;
    if (readers.consumers.get(name)?.consumer !== consumer)
      readers.consumers.set(name, { reader, consumer, isInGroup: true });
    let isPolling = true;
    let records = 0;
    let failure: KafkaClientError | null = null;
    try {
      const polled = yield* this.#consumer.poll(pollTimeoutMs);
      isPolling = false;
      records = polled.length;
      if (records === 0) {
        const { now } = this.#context.kernel;
        const hasPassed = this.#positions.record(consumer, now, readers.onRound !== null);
        const isDue = hasPassed && commit !== "never";
        if (commit !== "auto" && (readers.shouldCommitAgain(reader, name) || isDue))
          yield* consumer.commitSync();
      } else {
        this.#polled.record(polled, this.#began, this.#context.kernel.now);
        if (commit === "before") yield* consumer.commitSync();
        yield* this.#work(polled);
        if (readers.onRound !== null || this.#positions.isInExisting)
          this.#positions.record(consumer, this.#context.kernel.now, readers.onRound !== null);
        const commits = readers.commitsOf(reader);
        const isUnproven = !commits.hasSucceeded || readers.onRound !== null;
        commits.isDue ||= commit === "async" || (commit === "auto" && isUnproven);
        if (commit === "async" && consumer.commitAsync) consumer.commitAsync();
        else if (commit === "after" || commit === "async") yield* consumer.commitSync();
      }
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      failure = error;
      if (isPolling) this.#polled.failed(error.code, this.#began, this.#context.kernel.now);
      if (behavior.seeks && error.partition !== null) yield* this.#rewind(error.partition);
      yield* this.#context.sleep(PAUSE_AFTER_ERROR);
    }
    if (readers.onRound === null) return;
    if (isPolling || consumer.assignment().length === 0) readers.droppedOut(reader, name);
    readers.onRound({ reader, consumer, records, error: failure });
  }

  /**
   * If processing takes time, records are processed one by one, so that a failure can interrupt a
   * batch.
   */
  *#work(polled: readonly Polled[]): Flow<void> {
    const { processing, work, readers, name } = this.#options;
    const { kernel } = this.#context;
    readers.working.add(name);
    work.begin(this.#process, kernel.now);
    for (let i = 0; i < polled.length; ) {
      const { topic, partition, offset } = polled[i] as Polled;
      let next = i + 1;
      if (processing > 0) yield* this.#context.sleep(processing);
      else while (polled[next]?.partition === partition && polled[next]?.topic === topic) next++;
      const lastOffset = (polled[next - 1] as Polled).offset;
      const range = { topic, partition, firstOffset: offset, lastOffset, count: next - i };
      if (lastOffset - offset < range.count) this.#state(range);
      else this.#state({ ...range, offsets: polled.slice(i, next).map((one) => one.offset) });
      this.#positions.reached(topic, partition, lastOffset + 1);
      work.count = i = next;
    }
    work.end(kernel.now);
    readers.working.delete(name);
  }

  #state(what: Omit<RecordsProcessed, "kind" | "consumer" | "group" | "generation">): void {
    const { name: consumer, group } = this.#options;
    const { generation } = this.#consumer;
    const fact: RecordsProcessed = {
      kind: "RecordsProcessed",
      consumer,
      group,
      generation,
      ...what,
    };
    this.#context.observe(fact);
  }
}
