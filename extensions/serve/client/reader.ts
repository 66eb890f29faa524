/** Fetches from assigned partitions, starting at given offsets. */

import { ErrorCode } from "../../../src/protocol/errors.ts";
import { type FetchedRecord, readFetched } from "../../../src/protocol/fetched.ts";
import { decompress } from "../../runtime/compression.ts";
import type { KafkaClient } from "./client.ts";
import { check, KafkaError, mayRetry } from "./errors.ts";
import type { TopicPartition } from "./partitions.ts";
import { byLeader, byTopic, EARLIEST, LATEST, listOffsets, nameOf } from "./partitions.ts";

export interface ReadRecord extends FetchedRecord, TopicPartition {}

/** Where to start when there is no offset or it is out of range. */
export type Reset = "earliest" | "latest" | "none";

export interface ReaderOptions {
  readonly reset?: Reset;
  readonly isolation?: "read_uncommitted" | "read_committed";
  readonly maxBytes?: number;
}

interface Position extends TopicPartition {
  /** If null, `reset` decides. */
  offset: number | null;
}

const PARTITION_BYTES = 1_048_576;

export class PartitionReader {
  readonly #client: KafkaClient;
  readonly #options: ReaderOptions;
  #positions: Position[] = [];

  constructor(client: KafkaClient, options: ReaderOptions = {}) {
    this.#client = client;
    this.#options = options;
  }

  /** Replaces the current assignment. */
  assign(positions: readonly (TopicPartition & { readonly offset: number | null })[]): void {
    this.#positions = positions.map((one) => ({ ...one }));
  }

  get positions(): readonly (TopicPartition & { readonly offset: number | null })[] {
    return this.#positions;
  }

  seek(partition: TopicPartition, offset: number): boolean {
    const position = this.#positions.find((one) => nameOf(one) === nameOf(partition));
    if (position !== undefined) position.offset = offset;
    return position !== undefined;
  }

  /** Waits up to `waitMs` and returns as soon as there are records. Throws KafkaError. */
  async poll(waitMs: number): Promise<ReadRecord[]> {
    const end = Date.now() + waitMs;
    for (;;) {
      const left = Math.max(0, end - Date.now());
      try {
        await this.#begin();
        const records = await this.#fetch(Math.min(left, 500));
        if (records.length > 0 || Date.now() >= end) return records;
      } catch (error) {
        if (!mayRetry(error)) throw error;
        this.#client.forgetLeaders();
        if (Date.now() >= end) return [];
        await pause(Math.min(100, left));
      }
      if (this.#positions.length === 0) await pause(Math.min(100, left));
    }
  }

  async #begin(): Promise<void> {
    const unknown = this.#positions.filter(({ offset }) => offset === null);
    if (unknown.length === 0) return;
    const { reset = "latest" } = this.#options;
    if (reset === "none") {
      const names = unknown.map(nameOf);
      throw new KafkaError(ErrorCode.OFFSET_OUT_OF_RANGE, `no starting offset for ${names}`);
    }
    const timestamp = reset === "earliest" ? EARLIEST : LATEST;
    const offsets = await listOffsets(
      this.#client,
      unknown.map(({ topic, partition }) => ({ topic, partition, timestamp })),
    );
    for (const one of unknown) one.offset = offsets.get(nameOf(one)) ?? 0;
  }

  async #fetch(waitMs: number): Promise<ReadRecord[]> {
    const { isolation, maxBytes = PARTITION_BYTES } = this.#options;
    const leaders = await byLeader(this.#client, this.#positions);
    // Keep the wait short so that an idle leader does not delay the others.
    const maxWaitMs = leaders.size > 1 ? Math.min(waitMs, 100) : waitMs;
    const found = await Promise.all(
      [...leaders].map(async ([leader, own]) => {
        const { errorCode, responses } = await this.#client.broker(leader, "Fetch", {
          maxWaitMs,
          minBytes: 1,
          maxBytes: maxBytes * 50,
          isolationLevel: isolation === "read_committed" ? 1 : 0,
          topics: byTopic(own).map(([topic, positions]) => ({
            topic,
            partitions: positions.map(({ partition, offset }) => ({
              partition,
              fetchOffset: offset ?? 0,
              partitionMaxBytes: maxBytes,
            })),
          })),
        });
        check(errorCode);
        return responses.flatMap(({ topic, partitions }) =>
          partitions.flatMap((one) => this.#take(topic, one)),
        );
      }),
    );
    return found.flat();
  }

  #take(
    topic: string,
    response: {
      readonly partitionIndex: number;
      readonly errorCode: number;
      readonly records: Uint8Array | null;
      readonly abortedTransactions:
        | readonly { readonly producerId: number; readonly firstOffset: number }[]
        | null;
    },
  ): ReadRecord[] {
    const { partitionIndex: partition, errorCode, records, abortedTransactions } = response;
    const position = this.#positions.find(
      (one) => one.topic === topic && one.partition === partition,
    );
    // The partition was unassigned while the fetch was in flight.
    if (position === undefined || position.offset === null) return [];
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      position.offset = null;
      return [];
    }
    check(errorCode);
    const fetched = readFetched(
      records ?? new Uint8Array(0),
      position.offset,
      decompress,
      abortedTransactions ?? [],
    );
    position.offset = fetched.nextOffset;
    return fetched.records.map((record) => ({ ...record, topic, partition }));
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((done) => setTimeout(done, ms));
}
