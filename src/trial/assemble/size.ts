/** Estimates a trial's memory and events from its scenario, before anything is built. */

import { hasCapacity } from "../../scenario/cluster/traffic-limits.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { paddingPlaceOf, templateBytesOf } from "./padding.ts";

/**
 * Sizes in bytes, measured on trials with up to 60 brokers, 4,000 partitions and 20,000 records.
 * They are rounded down, so that no trial that would fit is rejected.
 */
const OF_A_REPLICA = 8_000;
/** Metadata per broker and partition. */
const OF_METADATA = 500;
/** A record is held in the logs and twice in the history. */
const OF_A_RECORD = 350;
/** A failover copies every partition's state several times, and the checks index every record. */
const PEAK_FACTOR = 4;
/** What a record takes in addition while its send is open. An outage or a limited network can hold up all. */
const OF_AN_OPEN_SEND = 1_200;
/** The logs share a record's key, value and headers, and a second copy exists while it is in flight. */
const COPIES_OF_CONTENTS = 2;
/** The history has a record again for each reader that polls it. */
const OF_A_READ = 100;
/** The program itself. */
const OF_THE_PROGRAM = 100e6;
/** A record takes this many events if it has a batch to itself, and fewer in a busy partition. */
export const EVENTS_OF_A_RECORD = 11;
const EVENTS_OF_A_READ = 2;
const EVENTS_OF_A_BROKER_PER_SECOND = 20;

/** How long a load goes on after healing, at most. */
export const LATE_LOAD_LIMIT: Micros = 300 * SECOND;

/** From this many records on, they decide what a trial costs. */
const MANY_RECORDS = 20_000;
/** With fewer partitions, a sample would miss whole brokers. */
const MANY_PARTITIONS = 100;

export function isLarge(scenario: Scenario): boolean {
  return sizeOf(scenario).records >= MANY_RECORDS;
}

/** True if the rules that only check the model may watch a sample of the partitions. */
export function allowsSample(scenario: Scenario): boolean {
  return isLarge(scenario) && sizeOf(scenario).partitions >= MANY_PARTITIONS;
}

export interface TrialSize {
  /** It needs at least this much memory. */
  readonly bytes: number;
  /** This much memory is enough. */
  readonly peakBytes: number;
  /** It may take this many events, apart from those of faults and applications. */
  readonly events: number;
  /** The larger contributor. */
  readonly most: "partitions" | "records";
  readonly partitions: number;
  readonly records: number;
}

/** `isReal` says that real brokers get the records. */
export function sizeOf(scenario: Scenario, isReal = false): TrialSize {
  const { cluster, topics, producers, consumers, faults, nemesis, duration } = scenario;
  let partitions = 0;
  let replicas = 0;
  for (const topic of topics) {
    partitions += topic.replicas?.length ?? topic.partitions;
    replicas += topic.replicas?.flat().length ?? topic.partitions * topic.replicationFactor;
  }
  const seconds = (parseDuration(duration) ?? 0) / 1e6;
  let records = 0;
  let contents = 0;
  for (const producer of producers) {
    const { count, rate, sends, padding } = producer;
    const own = sends?.length ?? count * rate * seconds;
    records += own;
    const isShared = paddingPlaceOf(scenario, producer, isReal) !== "value";
    contents += own * (templateBytesOf(producer) + (isShared ? 0 : padding));
  }
  // A group reads each record once. The figures for a record include its first reader.
  const readers = consumers.reduce((sum, { group, count }) => sum + (group ? 1 : count), 0);
  const furtherReads = records * Math.max(0, readers - 1);
  const mayPileUp = faults.length > 0 || nemesis !== undefined || hasCapacity(scenario);
  const ofPartitions = replicas * OF_A_REPLICA + partitions * cluster.brokers * OF_METADATA;
  const ofRecords = records * OF_A_RECORD;
  return {
    bytes: ofPartitions + ofRecords,
    peakBytes:
      OF_THE_PROGRAM +
      PEAK_FACTOR * (ofPartitions + ofRecords) +
      (mayPileUp ? records * OF_AN_OPEN_SEND : 0) +
      COPIES_OF_CONTENTS * contents +
      furtherReads * OF_A_READ,
    events:
      records * EVENTS_OF_A_RECORD +
      furtherReads * EVENTS_OF_A_READ +
      seconds * cluster.brokers * EVENTS_OF_A_BROKER_PER_SECOND,
    most: ofPartitions > ofRecords ? "partitions" : "records",
    partitions,
    records,
  };
}
