/** The records of the final reads, as checks see them. */
import type { Polled } from "../../../src/trial/participant.ts";

export type TopicRecord = Pick<Polled, "partition" | "offset" | "timestamp" | "key" | "value"> & {
  /** The parts that have a schema in the registry, as data. */
  readonly decoded?: { readonly key?: unknown; readonly value?: unknown };
};
export type RecordsByTopic = ReadonlyMap<string, readonly TopicRecord[]>;

/** Every topic gets a list. A record is listed once, although a reader may have restarted a partition. */
export function recordsByTopic(
  records: readonly Polled[],
  topics: readonly string[],
): RecordsByTopic {
  const found = new Map(topics.map((name): [string, TopicRecord[]] => [name, []]));
  const seen = new Set<string>();
  for (const { topic, partition, offset, timestamp, key, value } of records) {
    const place = `${topic}-${partition}@${offset}`;
    if (seen.has(place)) continue;
    seen.add(place);
    const list = found.get(topic) ?? [];
    found.set(topic, list);
    list.push({ partition, offset, timestamp, key, value });
  }
  return found;
}
