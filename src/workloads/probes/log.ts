/** Writes a known log of several segments, and compares every way of reading it with what was written. */
import { KafkaClientError } from "../../model/clients/api.ts";
import type { ResponseBody } from "../../protocol/apis.ts";
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP, MAX_TIMESTAMP } from "../../protocol/constants.ts";
import { ErrorCode, errorName } from "../../protocol/errors.ts";
import { newBatch, type RecordBatch } from "../../protocol/records.ts";
import type { Flow, RandomStream } from "../../sim/index.ts";
import { supports } from "../older-releases.ts";
import { gzipped } from "./gzip.ts";
import { type Prober, TIMEOUT_MS } from "./prober.ts";

/** The records' timestamps, after the first. They are out of order within and across batches. */
const TIMES = [0, 20, 10, 10, 50, 30, 40, 60, 60, 55, 70, 90, 80, 85, 200, 95, 100, 200, 110, 120];
const PER_BATCH = 2;
const END = TIMES.length;
/** In the middle of a batch. */
const NEW_START = 7;
const PRODUCER_ID = 1_000_000_000;
/** The number of batches that a broker can recognize as duplicates. */
const REMEMBERED = 5;

type Fetched = ResponseBody["Fetch"]["responses"][number]["partitions"][number];

export function logSettings(random: RandomStream): { readonly [key: string]: string } {
  return {
    "cleanup.policy": "delete",
    "retention.ms": "-1",
    "retention.bytes": "-1",
    "message.timestamp.type": "CreateTime",
    "min.insync.replicas": "1",
    "flush.messages": "1",
    "segment.bytes": random.pick(["400", "700"]),
    "index.interval.bytes": random.pick(["1", "150"]),
    "compression.type": random.pick(["producer", "gzip", "uncompressed"]),
  };
}

export function* probeLog(prober: Prober): Flow<void> {
  const log = new KnownLog(prober);
  yield* prober.awaitLeader();
  yield* log.write();
  yield* log.read(0);
  yield* log.lookUp(0);
  yield* log.describe();
  yield* log.deleteRecords();
  yield* log.read(NEW_START);
  yield* log.lookUp(NEW_START);
}

class KnownLog {
  readonly #prober: Prober;
  readonly #origin: number;

  constructor(prober: Prober) {
    this.#prober = prober;
    this.#origin = prober.context.wallMillis();
  }

  *write(): Flow<void> {
    const prober = this.#prober;
    const offsets = Array.from({ length: END / PER_BATCH }, (_, i) => i * PER_BATCH);
    for (const offset of [...offsets, ...offsets.slice(-REMEMBERED)]) {
      const { baseOffset } = this.#valid("Produce", yield* prober.produce(-1, this.#batch(offset)));
      prober.expectValue(`writing sequence ${offset}`, baseOffset, offset);
    }
    for (const [what, sequence, epoch, error] of [
      ["a gap in the sequence", END + 1, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER"],
      [
        "a forgotten duplicate",
        END - PER_BATCH * (REMEMBERED + 1),
        1,
        "OUT_OF_ORDER_SEQUENCE_NUMBER",
      ],
      ["a new epoch that does not start at 0", END, 2, "OUT_OF_ORDER_SEQUENCE_NUMBER"],
      ["an old producer epoch", END, 0, "INVALID_PRODUCER_EPOCH"],
    ] as const) {
      prober.expectError(
        `Produce with ${what}`,
        yield* prober.produce(-1, this.#batch(sequence, epoch)),
        error,
      );
    }
  }

  *read(start: number): Flow<void> {
    const prober = this.#prober;
    for (let offset = start; offset <= END; offset++) {
      const result = this.#valid("Fetch", yield* this.#fetch(offset));
      const first = offset - (offset % PER_BATCH);
      const read = result.records.flatMap(({ baseOffset, records }) =>
        records.map(
          ({ key, timestamp }, i) => `${baseOffset + i}:${key}@${timestamp - this.#origin}`,
        ),
      );
      const written = TIMES.map((time, i) => `${i}:k${i}@${time}`).slice(first, first + PER_BATCH);
      prober.expectValue(`fetching one byte at offset ${offset}`, read, written);
      const bounds = [result.logStartOffset, result.lastStableOffset, result.highWatermark];
      prober.expectValue("fetching the bounds of a log", bounds, [start, END, END]);
    }
    for (const offset of start > 0 ? [start - 1] : [END + 1])
      prober.expectError(
        "Fetch outside the log",
        yield* this.#fetch(offset),
        "OFFSET_OUT_OF_RANGE",
      );
  }

  *lookUp(start: number): Flow<void> {
    const prober = this.#prober;
    const found = (least: number): number[] => {
      const offset = TIMES.findIndex((time, i) => i >= start && time >= least);
      return offset < 0 ? [-1, -1, -1] : [offset, this.#origin + (TIMES[offset] as number), 0];
    };
    const cases = new Map([
      [EARLIEST_TIMESTAMP, [start, -1, 0]],
      [LATEST_TIMESTAMP, [END, -1, 0]],
    ]);
    if (supports(prober.release, "max-timestamp"))
      cases.set(MAX_TIMESTAMP, found(Math.max(...TIMES)));
    // Kafka searches only the first segment that matches, even if its records have been deleted.
    for (const time of TIMES.slice(start))
      for (const least of [time, time + 1]) cases.set(this.#origin + least, found(least));
    for (const [timestamp, expected] of cases) {
      const topics = [
        {
          name: prober.topic,
          partitions: [{ partitionIndex: 0, currentLeaderEpoch: 0, timestamp }],
        },
      ];
      const body = { replicaId: -1, isolationLevel: prober.context.random.below(2), topics };
      const response = yield* prober.send(prober.broker, "ListOffsets", body);
      const result = this.#valid("ListOffsets", response.topics[0]?.partitions[0]);
      const request = `listing the offset, timestamp and epoch for ${timestamp}`;
      prober.expectValue(request, [result.offset, result.timestamp, result.leaderEpoch], expected);
    }
  }

  *describe(): Flow<void> {
    const prober = this.#prober;
    const { broker, topic } = prober;
    const described = yield* prober.send(broker, "DescribeProducers", {
      topics: [{ name: topic, partitionIndexes: [0] }],
    });
    const states = this.#valid(
      "DescribeProducers",
      described.topics[0]?.partitions[0],
    ).activeProducers.map((one) => [
      ...[one.producerId, one.producerEpoch, one.lastSequence],
      ...[one.lastTimestamp - this.#origin, one.currentTxnStartOffset],
    ]);
    prober.expectValue("DescribeProducers", states, [PRODUCER_ID, 1, END - 1, TIMES.at(-1), -1]);
    for (const [leaderEpoch, expected] of [
      [0, END],
      [-1, -1],
    ].entries()) {
      const topics = [
        { topic, partitions: [{ partition: 0, currentLeaderEpoch: 0, leaderEpoch }] },
      ];
      const response = yield* prober.send(broker, "OffsetForLeaderEpoch", {
        replicaId: -1,
        topics,
      });
      const end = this.#valid("OffsetForLeaderEpoch", response.topics[0]?.partitions[0]);
      prober.expectValue(
        `asking for the end of epoch ${leaderEpoch}`,
        [end.leaderEpoch, end.endOffset],
        expected,
      );
    }
  }

  /** The log start offset never moves back. */
  *deleteRecords(): Flow<void> {
    const prober = this.#prober;
    for (const offset of [NEW_START, 0]) {
      const topics = [{ name: prober.topic, partitions: [{ partitionIndex: 0, offset }] }];
      const response = yield* prober.send(prober.broker, "DeleteRecords", {
        topics,
        timeoutMs: TIMEOUT_MS,
      });
      const { lowWatermark } = this.#valid("DeleteRecords", response.topics[0]?.partitions[0]);
      prober.expectValue(`DeleteRecords before ${offset}`, lowWatermark, NEW_START);
    }
  }

  /** Ends the series after an error. */
  #valid<Result extends { errorCode: number }>(api: string, result: Result | undefined): Result {
    this.#prober.expectError(`a valid ${api} request`, result, ["NONE", "FENCED_LEADER_EPOCH"]);
    if (result?.errorCode === ErrorCode.NONE) return result;
    throw new KafkaClientError(
      errorName(result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR),
      `${api} failed`,
      true,
    );
  }

  #batch(baseSequence: number, producerEpoch = 1): RecordBatch {
    const records = [baseSequence, baseSequence + 1].map((i) => ({
      key: `k${i}`,
      value: `${this.#prober.topic}-${i}`,
      headers: [],
      timestamp: this.#origin + (TIMES[i] ?? 0),
    }));
    const batch = newBatch({ records, producerId: PRODUCER_ID, producerEpoch, baseSequence });
    return baseSequence % (2 * PER_BATCH) === 0 ? batch : gzipped(batch);
  }

  *#fetch(fetchOffset: number): Flow<Fetched | undefined> {
    const prober = this.#prober;
    const position = { partition: 0, currentLeaderEpoch: -1, fetchOffset, lastFetchedEpoch: -1 };
    const partitions = [{ ...position, logStartOffset: -1, partitionMaxBytes: 1 }];
    const { responses } = yield* prober.send(prober.broker, "Fetch", {
      ...{ maxWaitMs: 0, minBytes: 1, maxBytes: 1_000, sessionId: 0, sessionEpoch: -1 },
      isolationLevel: prober.context.random.below(2),
      topics: [{ topicId: "", topic: prober.topic, partitions }],
      forgottenTopicsData: [],
      replicaState: { replicaId: -1, replicaEpoch: -1 },
    });
    return responses[0]?.partitions[0];
  }
}
