/** Counts harmed existing data among an outcome's records. Each of its batches is one record with a volume. */
import { type OffsetRange, without } from "../../observe/state/existing-data.ts";
import { groupBy } from "../../util/group-by.ts";
import type { HarmedRecords } from "../judge/lost-records.ts";
import { type Amount, addVolumes, sumAmounts, type Volumes } from "../volume.ts";
import type { ExistingOutcome, ExistingSkip } from "./existing-outcome.ts";
import type { Outcome, PartitionOutcome, ScopeOutcome, TopicOutcome } from "./outcome.ts";
import { partitionOfKey, topicOfKey } from "./records/topic-incarnations.ts";

const FIGURES = ["lost", "unreadable", "skipped"] as const;

type Counts = { readonly [Figure in (typeof FIGURES)[number]]?: number } & {
  readonly volumes?: Volumes;
};

/** Returns the harmed existing data, by partition and cause. */
export function existingRecords({ losses, skips = [] }: ExistingOutcome): HarmedRecords[] {
  const lost = losses.map(({ topic, partition, figure, bytes, offsets, at, cause }) => ({
    figure,
    partition: `${topic}-${partition}`,
    ...existingAmount(offsets, bytes),
    offsets,
    acknowledged: null,
    cause,
    first: { at, topic, partition, offset: offsets[0] },
  }));
  const byPartition = [...groupBy(skips, ({ partition }) => partition).values()];
  return [...lost, ...byPartition.flatMap(distinctSkips).map(skippedRecords)];
}

/** `outcome` counts only the records of the load. */
export function withExistingData(outcome: Outcome, existing: ExistingOutcome): Outcome {
  const parts = existingRecords(existing);
  const inTopic = (name: string): HarmedRecords[] =>
    parts.filter(({ first }) => first.topic === name);
  const skippedBy = (name: string): HarmedRecords[] =>
    (existing.skips ?? []).filter(({ client }) => client === name).map(skippedRecords);
  const { topics, readers, scopes } = outcome;
  const ofScope = (scope: ScopeOutcome): ScopeOutcome => ({
    ...scope,
    figures: plus(scope.figures, (scope.kind === "topic" ? inTopic : skippedBy)(scope.name)),
  });
  return {
    ...plus(outcome, parts),
    existing,
    partitions: withPartitions(outcome.partitions, parts),
    ...(topics && { topics: withTopics(topics, parts) }),
    ...(readers && { readers: readers.map((own) => plus(own, skippedBy(own.client))) }),
    ...(scopes && { scopes: scopes.map(ofScope) }),
  };
}

export function existingAmount([first, last]: readonly [number, number], bytes: number): Amount {
  const part = { records: last - first + 1, bytes };
  return { records: part.records, volume: { ...part, existing: part } };
}

function skippedRecords(skip: ExistingSkip): HarmedRecords {
  const { client, partition, offsets, bytes, at, cause } = skip;
  const place = { topic: topicOfKey(partition), partition: partitionOfKey(partition) };
  return {
    figure: "skipped",
    partition,
    ...existingAmount(offsets, bytes),
    offsets,
    acknowledged: null,
    cause,
    first: { at, ...place, offset: offsets[0], client },
  };
}

/** A batch of one partition counts once, even if several readers skipped it. */
function distinctSkips(skips: readonly ExistingSkip[]): ExistingSkip[] {
  const rangeOf = ({ offsets: [from, last] }: ExistingSkip): OffsetRange => ({
    from,
    to: last + 1,
  });
  return skips.flatMap((skip, i) => {
    const whole = rangeOf(skip);
    const fresh = skips
      .slice(0, i)
      .map(rangeOf)
      .reduce((rest, { from, to }) => without(rest, from, to), [whole]);
    return fresh.map(({ from, to }) => ({
      ...skip,
      offsets: [from, to - 1] as const,
      bytes: Math.round((skip.bytes * (to - from)) / (whole.to - whole.from)),
    }));
  });
}

/** Adds the parts to the volumes, and to those counts that `counts` has. */
function plus<Own extends Counts>(counts: Own, parts: readonly HarmedRecords[]): Own {
  if (parts.length === 0) return counts;
  const sums = [...groupBy(parts, ({ figure }) => figure)].map(
    ([figure, own]) => [figure as (typeof FIGURES)[number], sumAmounts(own)] as const,
  );
  const added = sums.flatMap(([figure, { records }]) =>
    counts[figure] === undefined ? [] : [[figure, counts[figure] + records]],
  );
  const volumes = Object.fromEntries(sums.map(([figure, { volume }]) => [figure, volume]));
  return { ...counts, ...Object.fromEntries(added), volumes: addVolumes(volumes, counts.volumes) };
}

function withPartitions(
  partitions: readonly PartitionOutcome[],
  parts: readonly HarmedRecords[],
): PartitionOutcome[] {
  const all = new Map(partitions.map((own) => [own.partition, own]));
  for (const [partition, own] of groupBy(parts, (part) => part.partition)) {
    const none = { lost: 0, unreadable: 0, duplicated: 0, outOfOrder: 0, skipped: 0 };
    const before = all.get(partition) ?? { partition, ...none, lostOffsets: null, lostSpan: null };
    const { volumes: _, ...counts } = plus<PartitionOutcome & Counts>(before, own);
    const ends = [
      ...own.flatMap(({ figure, offsets }) => (figure === "lost" ? (offsets ?? []) : [])),
      ...(before.lostOffsets ?? []),
    ];
    const lostOffsets = ends.length > 0 ? ([Math.min(...ends), Math.max(...ends)] as const) : null;
    all.set(partition, { ...counts, lostOffsets });
  }
  return [...all.values()];
}

/** No client may have used a topic whose data was harmed. */
function withTopics(
  topics: readonly TopicOutcome[],
  parts: readonly HarmedRecords[],
): TopicOutcome[] {
  const all = new Map(topics.map((own) => [own.topic, own]));
  for (const [topic, own] of groupBy(parts, ({ partition }) => topicOfKey(partition))) {
    const unused = { topic, acknowledged: 0, failedSends: 0, noWrites: 0, noReads: 0 };
    all.set(topic, plus<TopicOutcome>(all.get(topic) ?? unused, own));
  }
  return [...all.values()].sort((a, b) => (a.topic < b.topic ? -1 : 1));
}
