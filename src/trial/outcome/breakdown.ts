/** Divides a trial's figures among its topics and its readers. */

import { groupBy } from "../../util/group-by.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { Volumes } from "../volume.ts";
import type { Load } from "./health/load.ts";
import { ZOOKEEPER } from "./outages/outages.ts";
import type { Stall } from "./outages/stall.ts";
import type { ReaderOutcome, TopicOutcome } from "./outcome.ts";
import type { Processed } from "./records/processed.ts";
import { readerVolumes } from "./records/record-volumes.ts";
import type { RecordOutcomes } from "./records/records.ts";
import { topicOfKey } from "./records/topic-incarnations.ts";

interface Sources {
  readonly records: RecordOutcomes;
  /** The records whose send failed, for each way in which it can. */
  readonly failedSends: readonly ReadonlyMap<number, string>[];
  readonly processed: readonly Processed[];
  /** The history's keys, which name partitions. */
  readonly keys: readonly string[];
  /** All outages, including those that the outcome does not list. */
  readonly stalls: readonly Stall[];
  readonly loads: ReadonlyMap<string, Load>;
  volumesOf(values: readonly number[]): Volumes;
}

type Counts<Figures> = { -readonly [Name in keyof Figures]: Figures[Name] };

export function topicOutcomes(sources: Sources): TopicOutcome[] {
  const { records, failedSends, keys, stalls, loads } = sources;
  const topics = new Map<string, Counts<TopicOutcome>>();
  const countsOf = (partition: string): Counts<TopicOutcome> => {
    const topic = topicOfKey(partition);
    const p99 = loads.get(topic)?.p99;
    const nothing = { acknowledged: 0, failedSends: 0, noWrites: 0, noReads: 0 };
    return getOrCreate(topics, topic, () => ({
      topic,
      ...nothing,
      ...(p99 !== undefined && { p99 }),
    }));
  };
  for (const [partition, key] of keys.entries()) {
    const values = records.valuesOf(partition);
    if (values.length === 0) continue;
    const counts = countsOf(key);
    for (const value of values) {
      if (records.isAcknowledged(value)) counts.acknowledged++;
      if (failedSends.some((failed) => failed.has(value))) counts.failedSends++;
    }
  }
  if (records.sizes.size > 0) {
    for (const own of groupBy([...keys.entries()], ([, key]) => topicOfKey(key)).values()) {
      const values = own.flatMap(([partition]) => records.valuesOf(partition));
      const large = values.filter((value) => records.sizes.has(value));
      if (large.length > 0) countsOf(own[0][1]).volumes = sources.volumesOf(large);
    }
  }
  for (const { of, partition, from, to } of stalls) {
    if (partition === ZOOKEEPER) continue;
    const [counts, field] = [countsOf(partition), of === "reads" ? "noReads" : "noWrites"] as const;
    counts[field] = Math.max(counts[field], to - from);
  }
  return [...topics.values()].sort((a, b) => (a.topic < b.topic ? -1 : 1));
}

export function readerOutcomes({ records, processed, stalls }: Sources): ReaderOutcome[] {
  const readers = new Map<string, Counts<ReaderOutcome>>(
    processed.map((reader) => {
      const { name, skipped, again } = reader;
      const volumes = records.sizes.size > 0 && { volumes: readerVolumes(records, reader) };
      return [name, { client: name, skipped, reprocessed: again, noReads: 0, ...volumes }];
    }),
  );
  for (const { of, client, partition, from, to } of stalls) {
    if (of !== "reads" || partition === ZOOKEEPER) continue;
    const nothing = { client, skipped: 0, reprocessed: 0, noReads: 0 };
    const counts = getOrCreate(readers, client, () => nothing);
    counts.noReads = Math.max(counts.noReads, to - from);
  }
  return [...readers.values()];
}
