/** Computes the figures of each topic and group, for the conditions that are limited to one. */

import type { Health } from "../../observe/state/health.ts";
import { groupBy } from "../../util/group-by.ts";
import type { Load } from "./health/load.ts";
import type { Stall } from "./outages/stall.ts";
import type { Lag, PartitionOutcome, ScopeOutcome, TopicOutcome } from "./outcome.ts";
import type { Processed } from "./records/processed.ts";
import type { Reader } from "./records/readers.ts";
import { readerVolumes } from "./records/record-volumes.ts";
import type { RecordOutcomes } from "./records/records.ts";
import { topicOfKey } from "./records/topic-incarnations.ts";

interface Sources {
  readonly records: RecordOutcomes;
  /** The topics that clients used. */
  readonly topics: readonly TopicOutcome[];
  readonly partitions: readonly PartitionOutcome[];
  /** The history's keys, which name partitions. */
  readonly keys: readonly string[];
  readonly readers: readonly Reader[];
  readonly processed: ReadonlyMap<Reader, Processed>;
  /** The partition of each send that definitely failed. */
  readonly refused: readonly string[];
  /** The peak of each reader in each partition. */
  readonly lags: readonly Lag[];
  /** All outages, including those that the outcome does not list. */
  readonly stalls: readonly Stall[];
  readonly loads: ReadonlyMap<string, Load>;
  /** It has every topic, including those that no client used. */
  readonly health: ReadonlyMap<string, Health>;
}

const UNHARMED = {
  lost: 0,
  unreadable: 0,
  duplicated: 0,
  outOfOrder: 0,
  refused: 0,
  indeterminate: 0,
};

export function scopeOutcomes(sources: Sources): ScopeOutcome[] {
  const { records, keys, processed, loads } = sources;
  const hasVolumes = records.sizes.size > 0;
  const used = new Map(sources.topics.map((own) => [own.topic, own]));
  const readers = sources.readers.map((reader) => ({
    reader,
    topics: new Set([...reader.partitions].map((key) => topicOfKey(keys[key] as string))),
  }));
  const damaged = groupBy(sources.partitions, ({ partition }) => topicOfKey(partition));
  const lags = groupBy(sources.lags, ({ partition }) => topicOfKey(partition));
  const refusals = groupBy(sources.refused, topicOfKey);
  const names = [...new Set([...used.keys(), ...sources.health.keys(), ...loads.keys()])].sort();
  const topics = names.map((name): ScopeOutcome => {
    const { acknowledged = 0, failedSends = 0, noWrites = 0, noReads = 0 } = used.get(name) ?? {};
    const total = (of: "lost" | "unreadable" | "duplicated" | "outOfOrder" | "skipped"): number =>
      sum((damaged.get(name) ?? []).map((partition) => partition[of]));
    const refused = refusals.get(name)?.length ?? 0;
    const [load, health] = [loads.get(name), sources.health.get(name)];
    return {
      kind: "topic",
      name,
      related: readers.filter((one) => one.topics.has(name)).map(({ reader }) => reader.name),
      figures: {
        acknowledged,
        lost: total("lost"),
        unreadable: total("unreadable"),
        duplicated: total("duplicated"),
        outOfOrder: total("outOfOrder"),
        skipped: total("skipped"),
        reprocessed: sum([...processed.values()].map(({ againIn }) => againIn.get(name) ?? 0)),
        refused,
        indeterminate: failedSends - refused,
        lag: largest(lags.get(name) ?? []),
        longestOutage: Math.max(noWrites, noReads),
        ...(hasVolumes && { volumes: used.get(name)?.volumes ?? {} }),
        ...(load && { load }),
        ...(health && { health }),
      },
    };
  });
  const groups = readers
    .filter(({ reader }) => reader.kind === "group")
    .map(
      ({ reader, topics: read }): ScopeOutcome => ({
        kind: "group",
        name: reader.name,
        related: [...read],
        figures: {
          ...UNHARMED,
          acknowledged: sum([...read].map((topic) => used.get(topic)?.acknowledged ?? 0)),
          skipped: processed.get(reader)?.skipped ?? 0,
          reprocessed: processed.get(reader)?.again ?? 0,
          ...(hasVolumes && {
            volumes: readerVolumes(records, processed.get(reader) as Processed),
          }),
          lag: largest(sources.lags.filter(({ client }) => client === reader.name)),
          longestOutage: sources.stalls
            .filter(({ client }) => client === reader.name)
            .reduce((most, { from, to }) => Math.max(most, to - from), 0),
        },
      }),
    );
  return [...topics, ...groups];
}

function sum(counts: readonly number[]): number {
  return counts.reduce((a, b) => a + b, 0);
}

function largest(lags: readonly Lag[]): Lag | null {
  return lags.toSorted((a, b) => b.records - a.records)[0] ?? null;
}
