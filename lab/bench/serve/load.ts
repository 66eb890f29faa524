/**
 * Generates the same load for any cluster: one prebuilt batch, several acks=all requests in flight
 * per partition, and then a full read. The client parses only batch headers, so the brokers do
 * nearly all the work.
 */

import { KafkaClient } from "../../../extensions/serve/client/client.ts";
import { check, KafkaError } from "../../../extensions/serve/client/errors.ts";
import { byLeader } from "../../../extensions/serve/client/partitions.ts";
import { createTopic } from "../../../extensions/serve/client/topics.ts";
import { Reader } from "../../../src/protocol/reader.ts";
import { HEADER, OVERHEAD, writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../src/protocol/records.ts";

export interface Load {
  readonly seconds: number;
  readonly valueBytes: number;
  readonly batchRecords: number;
}

/** Throughput in records per second, and the record count. */
export interface Rates {
  readonly written: number;
  readonly read: number;
  readonly records: number;
}

interface LedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
}

const BROKERS = 3;
const PARTITIONS = 3;
/** The producer's default for in-flight requests per connection. */
const UNDER_WAY = 5;
const TIMEOUT_MS = 30_000;
const FETCH_BYTES = 1_048_576;
const NOT_ENOUGH_REPLICAS = 19;

/**
 * Waits until one record has been fully acknowledged and read back. The cluster may still be
 * starting.
 */
export async function firstMessage(bootstrapServers: string): Promise<void> {
  const client = new KafkaClient({ bootstrapServers, timeoutMs: 120_000 });
  try {
    await client.retrying(async () => {
      const { brokers } = await client.metadata([]);
      if (brokers.length < BROKERS) throw new KafkaError(NOT_ENOUGH_REPLICAS);
    });
    const [place] = await makeTopic(client, "first", 1);
    await client.retrying(() => write(client, place as LedPartition, batchOf(1, 100)));
    await client.retrying(() => read(client, place as LedPartition, 0));
  } finally {
    await client.close();
  }
}

export async function measure(bootstrapServers: string, topic: string, load: Load): Promise<Rates> {
  const client = new KafkaClient({ bootstrapServers });
  try {
    const places = await makeTopic(client, topic, PARTITIONS);
    // The leaders may not know about the topic yet.
    await Promise.all(places.map((one) => client.retrying(() => read(client, one, 0))));
    const batch = batchOf(load.batchRecords, load.valueBytes);
    const from = performance.now();
    const until = from + load.seconds * 1_000;
    let written = 0;
    const writer = async (place: LedPartition) => {
      while (performance.now() < until) {
        await write(client, place, batch);
        written += load.batchRecords;
      }
    };
    await Promise.all(
      places.flatMap((one) => Array.from({ length: UNDER_WAY }, () => writer(one))),
    );
    const between = performance.now();
    const reader = async (place: LedPartition) => {
      let offset = 0;
      for (let end = 1; offset < end; ) {
        const response = await read(client, place, offset);
        offset = response.next;
        end = response.highWatermark;
      }
      return offset;
    };
    const found = (await Promise.all(places.map(reader))).reduce((sum, count) => sum + count, 0);
    if (found !== written) throw new Error(`${written} records written, ${found} read`);
    const perSecond = (ms: number) => Math.round((written * 1_000) / ms);
    return {
      written: perSecond(between - from),
      read: perSecond(performance.now() - between),
      records: written,
    };
  } finally {
    await client.close();
  }
}

async function makeTopic(
  client: KafkaClient,
  name: string,
  partitions: number,
): Promise<LedPartition[]> {
  await createTopic(client, { name, partitions, replicationFactor: BROKERS });
  const wanted = Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }));
  const leaders = await client.retrying(() => byLeader(client, wanted));
  return [...leaders].flatMap(([leader, led]) => led.map((one) => ({ ...one, leader })));
}

function batchOf(count: number, valueBytes: number): Uint8Array {
  const value = "x".repeat(valueBytes);
  const record = { timestamp: Date.now(), key: null, value, headers: [] };
  return writeBatches([newBatch({ records: Array.from({ length: count }, () => record) })]);
}

async function write(client: KafkaClient, place: LedPartition, records: Uint8Array): Promise<void> {
  const { responses } = await client.broker(place.leader, "Produce", {
    acks: -1,
    timeoutMs: TIMEOUT_MS,
    topicData: [{ name: place.topic, partitionData: [{ index: place.partition, records }] }],
  });
  check(responses[0]?.partitionResponses[0]?.errorCode ?? -1);
}

async function read(
  client: KafkaClient,
  { topic, partition, leader }: LedPartition,
  offset: number,
) {
  const { responses } = await client.broker(leader, "Fetch", {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: FETCH_BYTES,
    topics: [
      {
        topic,
        partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: FETCH_BYTES }],
      },
    ],
  });
  const response = responses[0]?.partitions[0];
  check(response?.errorCode ?? -1);
  const next = endOf(response?.records ?? new Uint8Array(0), offset);
  return { next, highWatermark: response?.highWatermark ?? 0 };
}

/** The offset after the last complete batch. */
function endOf(bytes: Uint8Array, from: number): number {
  let next = from;
  for (let at = 0; bytes.length - at >= HEADER; ) {
    const reader = new Reader(bytes, at);
    const baseOffset = reader.int64();
    const length = reader.int32() + OVERHEAD;
    if (length > bytes.length - at) break;
    reader.skip(11);
    next = baseOffset + reader.int32() + 1;
    at += length;
  }
  return next;
}
