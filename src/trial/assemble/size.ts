/** Estimates a trial's memory use from its scenario, before anything is built. */
import type { Scenario } from "../../scenario/scenario.ts";
import { parseDuration } from "../../sim/index.ts";

/**
 * Sizes in bytes, measured on trials with up to 60 brokers, 4,000 partitions and 20,000 records.
 * They are rounded down, so that no trial that would fit is rejected.
 */
const OF_A_REPLICA = 8_000;
/** Metadata per broker and partition. */
const OF_METADATA = 500;
/** A record is held in the logs and twice in the history. */
const OF_A_RECORD = 350;

export interface TrialSize {
  readonly bytes: number;
  /** The larger contributor. */
  readonly most: "partitions" | "records";
  readonly partitions: number;
  readonly records: number;
}

export function sizeOf({ cluster, topics, producers, duration }: Scenario): TrialSize {
  let partitions = 0;
  let replicas = 0;
  for (const topic of topics) {
    partitions += topic.replicas?.length ?? topic.partitions;
    replicas += topic.replicas?.flat().length ?? topic.partitions * topic.replicationFactor;
  }
  const seconds = (parseDuration(duration) ?? 0) / 1e6;
  const records = producers.reduce(
    (sum, { count, rate, sends }) => sum + (sends?.length ?? count * rate * seconds),
    0,
  );
  const ofPartitions = replicas * OF_A_REPLICA + partitions * cluster.brokers * OF_METADATA;
  const ofRecords = records * OF_A_RECORD;
  return {
    bytes: ofPartitions + ofRecords,
    most: ofPartitions > ofRecords ? "partitions" : "records",
    partitions,
    records,
  };
}
