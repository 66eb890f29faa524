/** A topic's `size` and a consumer's `behind`: how the data is laid out, and where it cannot be simulated. */

import {
  type BrokerConfig,
  brokerConfig,
  NO_LIMIT,
  topicConfig,
} from "../../model/kafka/config.ts";
import { maxSegmentMs } from "../../model/kafka/log/segment.ts";
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { formatSize } from "../../util/format-size.ts";
import { grouped, sum } from "../../util/numbers.ts";
import { stringify } from "../facts.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";
import { TIMEOUTS } from "./timeouts.ts";

type Topic = Scenario["topics"][number];
type Consumer = Scenario["consumers"][number];

/** The default `batch.size` of a producer. */
const BATCH_BYTES = 16_384;
/** Kafka's default retention, which stands in where a topic keeps its data for good. */
const WEEK_MS = 7 * 86_400_000;
/** Clocks must be able to start this long after 1970. */
const LONGEST_SPAN_MS = 3_650 * 86_400_000;
/** A segment with a larger share of `segment.bytes` is about to roll. */
const NEARLY_FULL = 0.95;
/** A segment takes about 2 KB of memory. */
const MOST_SEGMENTS = 500_000;

/** The existing data of one partition. */
export interface Layout {
  readonly bytes: number;
  readonly batchBytes: number;
  readonly spanMs: number;
  /** The base offset of the active segment. */
  readonly activeFrom: number;
  readonly batchesPerSegment: number;
}

/** The size of one copy of all partitions. */
export function totalSizeOf({ size = 0 }: Pick<Topic, "size">): number {
  return typeof size === "number" ? size : sum(size);
}

/** The partitions share a total equally. */
export function partitionSizesOf({ size = 0, partitions }: Topic): readonly number[] {
  if (typeof size !== "number") return size;
  return Array.from(
    { length: partitions },
    (_, partition) => Math.floor(size / partitions) + Number(partition < size % partitions),
  );
}

export function hasExistingData({ topics }: Pick<Scenario, "topics">): boolean {
  return topics.some((topic) => totalSizeOf(topic) > 0);
}

/**
 * Returns the layout of each partition. That of a tiny topic may have no bytes.
 *
 * A recovery reads the active segment, so that must not happen to be empty or about to roll. It has all the
 * data if that fits. Otherwise it is halfway to its roll, as on an average broker.
 */
export function layoutsOf({ cluster, timeouts }: Scenario, topic: Topic): Layout[] {
  const settings = { ...TIMEOUTS[timeouts].broker, ...cluster.config } as Partial<BrokerConfig>;
  const config = topicConfig(brokerConfig(settings), stringify(topic.config));
  const segmentBytes = config["segment.bytes"];
  const batchBytes = Math.max(1, Math.min(BATCH_BYTES, segmentBytes, config["max.message.bytes"]));
  const retention = config["retention.ms"];
  const expires =
    config["cleanup.policy"].includes("delete") && 0 <= retention && retention < NO_LIMIT;
  const spanMs = expires ? Math.min(retention, LONGEST_SPAN_MS) : WEEK_MS;
  const rollMs = maxSegmentMs(config);
  return partitionSizesOf(topic).map((bytes) => {
    const batches = Math.ceil(bytes / batchBytes);
    const batchesWithin = (ms: number): number => {
      const byAge = batches * (ms / Math.max(spanMs, 1));
      return Math.max(1, Math.floor(Math.min(segmentBytes / batchBytes, byAge)));
    };
    const shared = { bytes, batchBytes, batchesPerSegment: batchesWithin(config["segment.ms"]) };
    // Retention goes by a segment's newest timestamp, so a shorter span does not affect it.
    if (bytes <= NEARLY_FULL * segmentBytes && spanMs <= rollMs)
      return { ...shared, spanMs: Math.min(spanMs, Math.floor(rollMs / 2)), activeFrom: 0 };
    const activeFrom = Math.max(0, batches - Math.ceil(batchesWithin(rollMs) / 2));
    return { ...shared, spanMs, activeFrom };
  });
}

/** The existing data of the topics that a consumer reads. */
export function sizeReadBy({ topics }: Scenario, consumer: Pick<Consumer, "topics">): number {
  return topics
    .filter(({ name }) => consumer.topics?.includes(name) ?? !isInternal(name))
    .reduce((total, topic) => total + totalSizeOf(topic), 0);
}

/** Names what would need the content of the data, or returns null. */
function realPartOf(scenario: Scenario): string | null {
  if (scenario.clients !== undefined) return "a real client library (clients:)";
  return scenario.apps.length > 0 ? "applications (apps:)" : null;
}

export function whyOnlyInModel(part: string): string {
  return `existing data has no content and exists only in the model, so it cannot be used with ${part}. Set size to 0`;
}

/** For a trial that is about to run on real Kafka. */
export function realSizeComplaints({ topics }: Scenario): Complaint[] {
  const message = whyOnlyInModel("real Kafka");
  return topics.flatMap((topic, i) =>
    totalSizeOf(topic) > 0 ? { path: ["topics", i, "size"], message } : [],
  );
}

export function existingDataComplaints(scenario: Scenario): Complaint[] {
  const found: Complaint[] = [];
  const realPart = realPartOf(scenario);
  let segments = 0;
  for (const [i, topic] of scenario.topics.entries()) {
    const fail = (message: string): number => found.push({ path: ["topics", i, "size"], message });
    const { size, partitions } = topic;
    if (Array.isArray(size) && size.length !== partitions)
      fail(`expected a size for each of ${partitions} partitions, found ${size.length}`);
    if (totalSizeOf(topic) === 0) continue;
    const before = segments;
    for (const { bytes, activeFrom, batchesPerSegment } of layoutsOf(scenario, topic))
      if (bytes > 0)
        segments += topic.replicationFactor * (Math.ceil(activeFrom / batchesPerSegment) + 1);
    if (realPart !== null) fail(whyOnlyInModel(realPart));
    else if (before <= MOST_SEGMENTS && segments > MOST_SEGMENTS)
      fail(
        `the existing data needs ${grouped(segments)} segments on all brokers, but the limit is ${grouped(MOST_SEGMENTS)}. Lower size, or raise segment.bytes or segment.ms`,
      );
  }
  for (const [i, consumer] of scenario.consumers.entries()) {
    const message = whyNotBehind(scenario, consumer);
    if (message !== null) found.push({ path: ["consumers", i, "behind"], message });
  }
  return found;
}

function whyNotBehind(scenario: Scenario, consumer: Consumer): string | null {
  const { behind = 0, config } = consumer;
  if (behind === 0) return null;
  const size = sizeReadBy(scenario, consumer);
  if (size === 0)
    return "none of its topics has existing data. Give one a size, such as size: 100GB";
  if (behind > size)
    return `expected at most the size of its topics, which is ${formatSize(size)} (${size} bytes)`;
  const reset = config["auto.offset.reset"] ?? "earliest";
  return reset === "earliest" || reset === "latest"
    ? null
    : `needs auto.offset.reset=earliest or latest, found ${reset}`;
}
