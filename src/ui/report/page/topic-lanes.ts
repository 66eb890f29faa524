/** Folds the lanes of many partitions into one for each topic. */
import { topicOfKey } from "../../../trial/outcome/records/topic-incarnations.ts";
import { groupBy } from "../../../util/group-by.ts";
import { grouped, plural } from "./format.ts";
import type { PartitionLane, Segment, Timeline } from "./timeline.ts";

/** The most partitions, and the most topics, that get a row each. */
const MOST_ROWS = 24;

export interface TopicLane {
  /** A topic's name, or the number of the topics that share the last lane. */
  readonly name: string;
  readonly partitions: readonly PartitionLane[];
  /** The names of those partitions. */
  readonly names: ReadonlySet<string>;
  /** Those of its partitions that still have a row. */
  readonly unfolded: readonly PartitionLane[];
  /** How many partitions have no leader, or a smaller ISR than at first. */
  readonly health: readonly Segment[];
}

export function isFolded({ partitions }: Timeline): boolean {
  return partitions.length > MOST_ROWS;
}

/** Returns the partitions that have a row while the one with the index `open` is selected. */
export function unfoldedPartitions(timeline: Timeline, open: number): readonly PartitionLane[] {
  if (!isFolded(timeline)) return timeline.partitions;
  const selected = timeline.partitions[open] as PartitionLane;
  const topic = topicOfKey(selected.name);
  const siblings = timeline.partitions.filter(({ name }) => topicOfKey(name) === topic);
  return siblings.length <= MOST_ROWS ? siblings : [selected];
}

/** Of many topics, the selected one and those with an outage are the first to keep their lanes. */
export function topicLanes(timeline: Timeline, open: number): TopicLane[] {
  const unfolded = unfoldedPartitions(timeline, open);
  const topics = groupBy(timeline.partitions, ({ name }) => topicOfKey(name));
  const { outages } = timeline.recording.trial.outcome;
  const preferred = [...unfolded.map(({ name }) => name), ...outages.map((one) => one.partition)]
    .map(topicOfKey)
    .filter((topic) => topics.has(topic));
  const kept = topics.size <= MOST_ROWS ? topics.size : MOST_ROWS / 2;
  const named = new Set([...new Set([...preferred, ...topics.keys()])].slice(0, kept));
  const others = plural(topics.size - named.size, "topic");
  const lanes = groupBy(timeline.partitions, ({ name }) =>
    named.has(topicOfKey(name)) ? topicOfKey(name) : others,
  );
  return [...lanes]
    .sort(([a], [b]) => Number(a === others) - Number(b === others))
    .map(([name, partitions]) => ({
      name,
      partitions,
      names: new Set(partitions.map((lane) => lane.name)),
      unfolded: unfolded.filter((lane) => topicOfKey(lane.name) === name),
      health: healthOf(partitions, timeline.end),
    }));
}

type Condition = "absent" | "healthy" | "shrunk" | "leaderless";

function healthOf(partitions: readonly PartitionLane[], end: number): Segment[] {
  const counts = { absent: partitions.length, healthy: 0, shrunk: 0, leaderless: 0 };
  const segments: Segment[] = [];
  for (const { at, from, to } of partitions.flatMap(changesOf).sort((a, b) => a.at - b.at)) {
    counts[from]--;
    counts[to]++;
    const last = segments.at(-1);
    if (last !== undefined) last.to = at;
    if (last?.from === at) segments.pop();
    const { absent, shrunk, leaderless } = counts;
    const flaws = [
      ...(leaderless > 0 ? [`${grouped(leaderless)} without a leader`] : []),
      ...(shrunk > 0 ? [`${grouped(shrunk)} with a smaller ISR`] : []),
    ];
    const label = flaws.join(" · ") || plural(partitions.length - absent, "partition");
    const tone = leaderless > 0 ? "leaderless" : shrunk > 0 ? "shrunk" : "healthy";
    segments.push({ from: at, to: end, tone, label });
  }
  return segments;
}

function changesOf({ states }: PartitionLane): { at: number; from: Condition; to: Condition }[] {
  const full = states.find(({ value }) => value !== null)?.value?.isr.length ?? 0;
  let from: Condition = "absent";
  return states.flatMap(({ at, value }) => {
    const to = conditionOf(value, full);
    const change = { at, from, to };
    from = to;
    return change.from === to ? [] : [change];
  });
}

function conditionOf(state: PartitionLane["states"][number]["value"], full: number): Condition {
  if (state === null) return "absent";
  if (state.leader < 0) return "leaderless";
  return state.isr.length < full ? "shrunk" : "healthy";
}
