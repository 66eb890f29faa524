/**
 * A producer. It keeps one batch in flight per partition so that retries preserve order. With
 * acks=all it is idempotent, so retries do not create duplicates.
 */

import { murmur2 } from "../../../src/model/clients/producer/murmur2.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { type Compression, packBatch, writeBatches } from "../../../src/protocol/record-batch.ts";
import { type Bytes, newBatch, type Record } from "../../../src/protocol/records.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import { compressor } from "../../runtime/compression.ts";
import type { KafkaClient } from "./client.ts";
import { check, KafkaError } from "./errors.ts";
import { byLeader } from "./partitions.ts";

export interface Outgoing {
  readonly topic: string;
  /** If null, the partition is chosen by key hash, or round-robin without a key. */
  readonly partition?: number | null;
  readonly key: Bytes | null;
  readonly value: Bytes | null;
  readonly headers?: readonly (readonly [string, Bytes])[];
  readonly timestamp?: number;
}

export interface WrittenRecord {
  readonly topic: string;
  readonly partition: number;
  /** -1 with acks=0. */
  readonly offset: number;
  readonly timestamp: number;
}

export interface ProducerOptions {
  readonly acks?: -1 | 0 | 1;
  /** How long to retry a record before failing it. */
  readonly deliveryTimeoutMs?: number;
  readonly requestTimeoutMs?: number;
  readonly compression?: Compression;
}

interface Pending {
  readonly record: Record;
  readonly done: (sent: WrittenRecord) => void;
  readonly failed: (error: unknown) => void;
}

interface Queue {
  readonly topic: string;
  readonly partition: number;
  readonly pending: Pending[];
  sending: Promise<void> | null;
  sequence: number;
}

/** Limits per batch. Brokers accept 1 MB by default. */
const MOST_RECORDS = 1_000;
const MOST_BYTES = 900_000;
/** Sequence numbers are 32-bit and wrap around. */
const SEQUENCES = 2_147_483_648;

export class Producer {
  readonly #client: KafkaClient;
  readonly #acks: -1 | 0 | 1;
  readonly #deliveryTimeoutMs: number;
  readonly #requestTimeoutMs: number;
  readonly #pack: (batch: Uint8Array) => Uint8Array;
  readonly #queues = new Map<string, Queue>();
  readonly #partitions = new Map<string, Promise<number>>();
  #identity: Promise<{ producerId: number; producerEpoch: number }> | null = null;
  readonly #unsent = new Set<Promise<WrittenRecord>>();
  #turn = 0;

  /** Throws if this Node version lacks the compression codec. */
  constructor(client: KafkaClient, options: ProducerOptions = {}) {
    this.#pack = packerOf(options.compression ?? "none");
    this.#client = client;
    this.#acks = options.acks ?? -1;
    this.#deliveryTimeoutMs = options.deliveryTimeoutMs ?? 120_000;
    this.#requestTimeoutMs = options.requestTimeoutMs ?? 30_000;
  }

  /** Resolves when the record is acknowledged. Rejects with KafkaError or NetworkError. */
  send(outgoing: Outgoing): Promise<WrittenRecord> {
    const sent = this.#send(outgoing);
    this.#unsent.add(sent);
    const forget = () => this.#unsent.delete(sent);
    sent.then(forget, forget);
    return sent;
  }

  async #send(outgoing: Outgoing): Promise<WrittenRecord> {
    const { topic, key, value, headers = [], timestamp = Date.now() } = outgoing;
    const partition = await this.#choose(outgoing);
    const queue = this.#queueOf(topic, partition);
    return new Promise((done, failed) => {
      queue.pending.push({ record: { timestamp, key, value, headers }, done, failed });
      queue.sending ??= this.#drain(queue).finally(() => {
        queue.sending = null;
      });
    });
  }

  /** Resolves once every pending record has succeeded or failed. */
  async flush(): Promise<void> {
    await Promise.allSettled(this.#unsent);
  }

  #queueOf(topic: string, partition: number): Queue {
    const name = `${topic}-${partition}`;
    return getOrCreate(this.#queues, name, () => ({
      topic,
      partition,
      pending: [],
      sending: null,
      sequence: 0,
    }));
  }

  async #choose({ topic, key, partition = null }: Outgoing): Promise<number> {
    const count = await this.#countOf(topic);
    if (partition !== null) return partition < count ? partition : this.#added(topic, partition);
    if (key === null) return this.#turn++ % count;
    return (murmur2(key) & 0x7fffffff) % count;
  }

  /**
   * Refreshes metadata for a partition that may have been added since. Throws KafkaError if it does
   * not exist.
   */
  async #added(topic: string, partition: number): Promise<number> {
    this.#partitions.delete(topic);
    if (partition >= (await this.#countOf(topic))) {
      check(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `${topic} has no partition ${partition}`);
    }
    return partition;
  }

  /** Creates the topic if the cluster has auto-creation enabled. */
  #countOf(topic: string): Promise<number> {
    let count = this.#partitions.get(topic);
    if (count === undefined) {
      count = this.#client.retrying(async () => {
        const { topics } = await this.#client.metadata([topic], true);
        const [found] = topics;
        if (found === undefined || found.partitions.length === 0) {
          check(found?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return (found as NonNullable<typeof found>).partitions.length;
      });
      this.#partitions.set(topic, count);
      count.catch(() => this.#partitions.delete(topic));
    }
    return count;
  }

  async #drain(queue: Queue): Promise<void> {
    // Batch the records sent in the same event loop turn.
    await new Promise((turn) => setImmediate(turn));
    while (queue.pending.length > 0) {
      const batch = takeBatch(queue.pending);
      try {
        const { offset, timestamp } = await this.#deliver(queue, batch);
        const { topic, partition } = queue;
        for (const [i, { record, done }] of batch.entries()) {
          done({
            topic,
            partition,
            offset: offset < 0 ? -1 : offset + i,
            timestamp: timestamp < 0 ? record.timestamp : timestamp,
          });
        }
      } catch (error) {
        // The batch may or may not have been written, so restart the sequences with a new producer
        // ID.
        this.#identity = null;
        for (const one of this.#queues.values()) one.sequence = 0;
        for (const { failed } of batch) failed(error);
      }
    }
  }

  async #deliver(
    queue: Queue,
    batch: readonly Pending[],
  ): Promise<{ readonly offset: number; readonly timestamp: number }> {
    const records = batch.map(({ record }) => record);
    const sequence = queue.sequence;
    const identity = this.#acks === -1 ? await this.#identify() : null;
    const producer = identity === null ? {} : { ...identity, baseSequence: sequence };
    const bytes = this.#pack(writeBatches([newBatch({ records, ...producer })]));
    const result = await this.#client.retrying(
      () => this.#produce(queue, bytes),
      this.#deliveryTimeoutMs,
    );
    queue.sequence = (sequence + batch.length) % SEQUENCES;
    return result;
  }

  #identify(): Promise<{ producerId: number; producerEpoch: number }> {
    this.#identity ??= this.#client.retrying(async () => {
      const response = await this.#client.any("InitProducerId", { transactionalId: null });
      check(response.errorCode);
      return { producerId: response.producerId, producerEpoch: response.producerEpoch };
    });
    return this.#identity;
  }

  async #produce({ topic, partition }: Queue, records: Uint8Array) {
    const [leader] = [...(await byLeader(this.#client, [{ topic, partition }])).keys()];
    const body = {
      acks: this.#acks,
      timeoutMs: this.#requestTimeoutMs,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    };
    if (this.#acks === 0) {
      (await this.#client.connection(leader as number)).sendWithoutResponse("Produce", body);
      return { offset: -1, timestamp: -1 };
    }
    const { responses } = await this.#client.broker(leader as number, "Produce", body);
    const result = responses[0]?.partitionResponses[0];
    if (result === undefined) throw new KafkaError(-1, `no response for ${topic}-${partition}`);
    if (result.errorCode !== ErrorCode.DUPLICATE_SEQUENCE_NUMBER) {
      check(result.errorCode, result.errorMessage);
    }
    return { offset: result.baseOffset, timestamp: result.logAppendTimeMs };
  }
}

/** Throws if this Node version lacks the compression codec. */
function packerOf(compression: Compression): (batch: Uint8Array) => Uint8Array {
  if (compression === "none") return (batch) => batch;
  const compress = compressor(compression);
  if (compress === null) throw new Error(`${compression} requires Node 22.15 or newer`);
  return (batch) => packBatch(batch, compression, compress);
}

/** Removes as many records from the front as fit in one batch, and at least one. */
function takeBatch(pending: Pending[]): Pending[] {
  let bytes = 0;
  let count = 0;
  for (const { record } of pending) {
    bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0) + 32;
    if (count > 0 && (bytes > MOST_BYTES || count === MOST_RECORDS)) break;
    count++;
  }
  return pending.splice(0, count);
}
