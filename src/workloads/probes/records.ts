/** Probes of the requests that a partition's leader handles. */
import type { ResponseBody } from "../../protocol/apis.ts";
import { ErrorCode } from "../../protocol/errors.ts";
import { newBatch, type RecordBatch } from "../../protocol/records.ts";
import type { Flow } from "../../sim/index.ts";
import { type RealRelease, timestampBounds } from "../older-releases.ts";
import { gzipped } from "./gzip.ts";
import { type Case, endRequest, NO_SUCH_TOPIC, type Prober, TIMEOUT_MS } from "./prober.ts";

const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;

/** The settings of the prober's topic, which the probes violate. */
export function strictSettings(release: RealRelease): { readonly [key: string]: string } {
  return {
    "cleanup.policy": "compact,delete",
    "max.message.bytes": "200",
    "message.timestamp.type": "CreateTime",
    ...timestampBounds(release, DAY_MS),
  };
}

export function* probeRecords(prober: Prober): Flow<void> {
  yield* prober.awaitLeader();
  yield* probeWrites(prober);
  const { broker, topic } = prober;
  const deletions: Case<string>[] = [
    ["beyond the high watermark", topic, "OFFSET_OUT_OF_RANGE"],
    ["in an unknown topic", NO_SUCH_TOPIC, "UNKNOWN_TOPIC_OR_PARTITION"],
    ["in an unknown topic with underscores", `__${NO_SUCH_TOPIC}`, "UNKNOWN_TOPIC_OR_PARTITION"],
    // It exists only once a group has been used.
    [
      "in an internal topic",
      "__consumer_offsets",
      ["INVALID_TOPIC_EXCEPTION", "UNKNOWN_TOPIC_OR_PARTITION"],
    ],
  ];
  for (const [where, name, expected] of deletions) {
    const topics = [{ name, partitions: [{ partitionIndex: 0, offset: 1 }] }];
    const response = yield* prober.send(broker, "DeleteRecords", { topics, timeoutMs: TIMEOUT_MS });
    prober.expectError(`DeleteRecords ${where}`, response.topics[0]?.partitions[0], expected);
  }
  const unknown = { topics: [{ name: NO_SUCH_TOPIC, partitionIndexes: [0] }] };
  const { topics } = yield* prober.send(broker, "DescribeProducers", unknown);
  const request = "DescribeProducers for an unknown topic";
  prober.expectError(request, topics[0]?.partitions[0], "UNKNOWN_TOPIC_OR_PARTITION");
  const end = (yield* listEnd(prober, -1)).topics[0]?.partitions[0];
  if (end?.errorCode === ErrorCode.NONE) {
    prober.expectValue("ListOffsets after only invalid writes", end.offset, 0);
  }
  const early = (yield* listEnd(prober, 1_000_000)).topics[0]?.partitions[0];
  prober.expectError("ListOffsets with a future leader epoch", early, "UNKNOWN_LEADER_EPOCH");
}

function* probeWrites(prober: Prober): Flow<void> {
  const record = { key: "k", value: "probe", headers: [], timestamp: prober.context.wallMillis() };
  const batch = (fields: Partial<RecordBatch["records"][number]>): RecordBatch =>
    newBatch({ records: [{ ...record, ...fields }] });
  const unnumbered = newBatch({ records: [record], producerId: 1_000_000_000, producerEpoch: 0 });
  const cases: Case<[acks: number, RecordBatch]>[] = [
    ["acks=2", [2, batch({})], "INVALID_REQUIRED_ACKS"],
    ["a base offset", [1, { ...batch({}), baseOffset: 5 }], "INVALID_RECORD"],
    ["a producer ID but no sequence", [1, unnumbered], "INVALID_RECORD"],
    ["no key for a compacted topic", [1, batch({ key: null })], "INVALID_RECORD"],
    ["no key in a compressed batch", [1, gzipped(batch({ key: null }))], "INVALID_RECORD"],
    ["too large a batch", [1, batch({ value: "x".repeat(200) })], "MESSAGE_TOO_LARGE"],
    [
      "last year's time",
      [1, batch({ timestamp: record.timestamp - YEAR_MS })],
      "INVALID_TIMESTAMP",
    ],
    [
      "next year's time",
      [1, batch({ timestamp: record.timestamp + YEAR_MS })],
      "INVALID_TIMESTAMP",
    ],
  ];
  for (const [what, [acks, records], expected] of cases) {
    prober.expectError(`Produce with ${what}`, yield* prober.produce(acks, records), expected);
  }
}

function listEnd(prober: Prober, currentLeaderEpoch: number): Flow<ResponseBody["ListOffsets"]> {
  return prober.send(prober.broker, "ListOffsets", endRequest(prober.topic, 0, currentLeaderEpoch));
}
