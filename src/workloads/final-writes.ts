/**
 * The final writes, which check that clients can make progress after the cluster has healed. Every
 * surviving producer and one new producer write a record to each partition, and a new owner of each
 * transactional ID commits a transaction. Anything that does not complete is reported with its last
 * error.
 */
import type {
  ClusterAddresses,
  Producer,
  ProducerRecord,
  TopicPartition,
} from "../model/clients/api.ts";
import { KafkaClientError } from "../model/clients/api.ts";
import type { ProducerConfig } from "../model/clients/config.ts";
import { createProducer } from "../model/clients/producer/producer.ts";
import { stringSerializer } from "../model/clients/serializers.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import type { Flow, Micros, ProcessContext } from "../sim/index.ts";

/**
 * A write or commit that has not succeeded yet. `error` is from the last attempt, or null if none
 * has failed.
 */
export interface PendingWrite {
  readonly kind: "write" | "read" | "end-transaction" | "take-over" | "transfer";
  readonly who: string;
  /** For example, `write orders-0` or `commit`. */
  readonly what: string;
  /** The partition that it primarily depends on. */
  readonly place: TopicPartition;
  /** Describes what it is waiting for, if there is no error to report. */
  readonly waitsFor?: () => string;
  error: string | null;
}

type Send = Producer<string, string>["send"];

/** A producer's latest send to a partition, which failed. */
export class FailedSend {
  readonly place: TopicPartition;
  /** The error of the latest attempt, or null once a retry has succeeded. */
  error: KafkaClientError | null;
  /** The number of retries that have ended. */
  retries = 0;
  /** Set this to stop the retries. */
  isAbandoned = false;
  readonly #context: ProcessContext;
  readonly #send: (attempt: number) => ReturnType<Send>;

  constructor(
    context: ProcessContext,
    place: TopicPartition,
    error: KafkaClientError,
    send: (attempt: number) => ReturnType<Send>,
  ) {
    this.#context = context;
    this.place = place;
    this.error = error;
    this.#send = send;
  }

  /** Sends similar records with the same producer, until one is acknowledged. */
  retry(): void {
    this.#context.after(pauseAfter(this.retries), () => {
      if (this.isAbandoned) return;
      const completion = this.#send(this.retries);
      completion.onSettled(() => {
        this.retries++;
        this.error = completion.value === undefined ? (completion.error as KafkaClientError) : null;
        if (this.error !== null) this.retry();
      });
    });
  }
}

/** Tracks the final writes. The trial waits until `open` is empty. */
export class FinalWrites {
  readonly open = new Set<PendingWrite>();
  /** Callbacks that make a surviving producer write to the given partitions, by producer name. */
  readonly producers = new Map<string, (places: readonly TopicPartition[]) => void>();
  /** By producer and partition name. */
  readonly failed = new Map<string, Map<string, FailedSend>>();
  /** Callbacks that make a producer give up the sends that still block, by producer name. */
  readonly backlogs = new Map<string, () => void>();
  /** Transactional ids whose producer is in the middle of a transaction. */
  readonly transacting = new Set<string>();

  add(wish: Omit<PendingWrite, "error">): PendingWrite {
    const open = { ...wish, error: null };
    this.open.add(open);
    return open;
  }

  /** Writes one record to each partition, retrying until it is acknowledged. */
  write(
    context: ProcessContext,
    who: string,
    places: readonly TopicPartition[],
    send: (record: ProducerRecord<string, string>) => ReturnType<Send>,
    written: (place: TopicPartition, offset: number) => void = () => {},
  ): void {
    for (const place of places) {
      const { topic, partition } = place;
      const wish = this.add({ kind: "write", who, what: `write ${topic}-${partition}`, place });
      let attempts = 0;
      const attempt = () => {
        const value = `${who}:last words:${attempts++}`;
        const completion = send({ topic, partition, key: `last words ${partition}`, value });
        completion.onSettled(() => {
          if (completion.value !== undefined) {
            this.open.delete(wish);
            written(place, completion.value.offset);
          } else {
            wish.error = wordOf(completion.error);
            context.after(pauseAfter(attempts), attempt);
          }
        });
      };
      attempt();
    }
  }
}

/** The delay between attempts. */
const PAUSE: Micros = 500_000;

/**
 * Attempts at a fixed interval can stay in step with a broker's timer, such as the one that ends a follower's
 * fetch, and all just miss it. So the pause changes after every few failures.
 */
function pauseAfter(failures: number): Micros {
  return PAUSE + (Math.floor(failures / 4) % 8) * 70_000;
}

export interface NewcomerOptions {
  readonly addresses: ClusterAddresses;
  readonly config: Partial<ProducerConfig>;
  readonly replaced: ReplacedByVariant;
  readonly words: FinalWrites;
  /** Partitions to write to. */
  readonly places: readonly TopicPartition[];
  /** Any existing partition, for which an offset is committed. */
  readonly known: TopicPartition;
  /** Maps each transactional ID to its `__transaction_state` partition. */
  readonly transactionalIds: ReadonlyMap<string, TopicPartition>;
  /** Called when one of this client's records is acknowledged. */
  readonly written: (place: TopicPartition, offset: number) => void;
}

/** The group for which the next owner of a transactional ID commits an offset. */
export const PROBE_GROUP = "last words";

/** Runs a new client that joins after the cluster has healed. */
export function newcomer(context: ProcessContext, options: NewcomerOptions): void {
  const { words, places, transactionalIds } = options;
  if (places.length > 0) {
    const producer = create(context, options, {});
    const send = (record: ProducerRecord<string, string>) => producer.send(record);
    words.write(context, "a new producer", places, send, options.written);
  }
  for (const [id, place] of transactionalIds) {
    const who = `the next owner of ${id}`;
    const wish = words.add({ kind: "take-over", who, what: "commit", place });
    context.spawn(`last words of ${id}`, takeOver(context, options, id, wish));
  }
}

function* takeOver(
  context: ProcessContext,
  options: NewcomerOptions,
  transactionalId: string,
  wish: PendingWrite,
): Flow<void> {
  for (let failures = 1; ; failures++) {
    const producer = create(context, options, { "transactional.id": transactionalId });
    try {
      yield* producer.initTransactions();
      producer.beginTransaction();
      // Commit only offsets, so that consumers see no unexpected records.
      const group = { groupId: PROBE_GROUP, generation: -1, memberId: "", groupInstanceId: null };
      const offset = { ...options.known, offset: 0, leaderEpoch: -1, metadata: "" };
      yield* producer.sendOffsetsToTransaction([offset], group);
      yield* producer.commitTransaction();
      options.words.open.delete(wish);
      return;
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      wish.error = error.code;
      yield* context.sleep(pauseAfter(failures));
    } finally {
      producer.close();
    }
  }
}

function create(
  context: ProcessContext,
  { addresses, config, replaced }: NewcomerOptions,
  own: Partial<ProducerConfig>,
): Producer<string, string> {
  return createProducer<string, string>({
    context,
    clientId: own["transactional.id"] ?? "newcomer",
    addresses,
    config: { ...config, ...own },
    keySerializer: stringSerializer,
    valueSerializer: stringSerializer,
    replaced,
  });
}

function wordOf(error: unknown): string {
  return error instanceof KafkaClientError ? error.code : String(error);
}
