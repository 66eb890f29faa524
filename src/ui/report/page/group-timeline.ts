/** Derives the generations, assignments and lag of consumer groups from a recording. */
import { MemberBeliefs } from "../../../observe/state/member-beliefs.ts";
import { Observers } from "../../../sim/index.ts";
import { formatSize } from "../../../util/format-size.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { formatPartitions } from "../log/group-events.ts";
import { fromDeltas } from "../recording/columns.ts";
import { NO_OFFSET } from "../recording/format.ts";
import { grouped } from "./format.ts";
import { lastAtOrBefore } from "./replica-log.ts";
import type { PartitionLane, Segment, Timeline } from "./timeline.ts";

export interface GroupPartition {
  readonly lane: PartitionLane;
  /** Each segment is labeled with its consumer. */
  readonly readers: Segment[];
  /** The changes of the committed offset, in time order. */
  readonly at: number[];
  readonly offset: number[];
  /** The times at which the lag of the charts changes, and its values. */
  readonly lag: { readonly at: readonly number[]; readonly values: readonly number[] };
}

export interface GroupLane {
  readonly group: string;
  /** `stable`, `empty`, or `rebalancing` with its reason. */
  readonly generations: Segment[];
  readonly members: { readonly name: string; readonly reads: Segment[] }[];
  readonly partitions: GroupPartition[];
  readonly byName: Map<string, GroupPartition>;
  /** The largest lag of any partition, used as a common scale. */
  mostBehind: number;
}

/** A member's partitions, by name. */
type Assignment = Map<string, { topic: string; partition: number }>;

export function groupLanes(timeline: Timeline): GroupLane[] {
  const groups = new Map<string, GroupLane>();
  const laneOf = (group: string): GroupLane => {
    return getOrCreate(groups, group, () => ({
      group,
      generations: [],
      members: [],
      partitions: [],
      byName: new Map(),
      mostBehind: 0,
    }));
  };
  const observers = new Observers();
  const { end } = timeline;
  const began = (group: string, at: number, tone: string, label: string) =>
    goOn(laneOf(group).generations, { from: at, to: end, tone, label });
  observers.on("RebalanceBegan", ({ group, reason, client }, _node, at) => {
    began(group, at, "rebalancing", client === null ? reason : `${reason}: ${client}`);
  });
  observers.on("GenerationBegan", ({ group, members }, _node, at) => {
    if (members.length === 0) began(group, at, "empty", "no members");
  });
  observers.on("GroupAssigned", ({ group, generation, members }, _node, at) => {
    const names = members.map(({ clientId }) => clientId).join(", ");
    began(group, at, "stable", `generation ${generation} · ${names}`);
  });
  const read = new Map<string, Assignment>();
  // One fact may change thousands of a member's partitions, so its label is written after the last.
  const reassigned = new Map<Segment[], Assignment>();
  new MemberBeliefs(observers).onReading(({ group, consumer, topic, partition, reads }, at) => {
    const lane = laneOf(group);
    const name = `${topic}-${partition}`;
    const own = getOrCreate(read, consumer, () => new Map());
    if (reads) own.set(name, { topic, partition });
    else own.delete(name);
    let member = lane.members.find((one) => one.name === consumer);
    if (member === undefined) {
      member = { name: consumer, reads: [] };
      lane.members.push(member);
    }
    reassigned.set(member.reads, own);
    const { readers } = partitionOf(timeline, lane, name) ?? { readers: [] };
    // Ignore a revocation if another member has already taken over.
    if (reads) goOn(readers, { from: at, to: end, tone: consumer, label: consumer });
    else if (readers.at(-1)?.tone === consumer) {
      goOn(readers, { from: at, to: end, tone: "", label: "" });
    }
  });
  for (const [at, node, fact] of timeline.recording.facts) {
    observers.emit(fact, node, at);
    for (const [reads, own] of reassigned) {
      const label = own.size === 0 ? "" : formatPartitions([...own.values()]);
      goOn(reads, { from: at, to: end, tone: "", label });
    }
    reassigned.clear();
  }
  addCommits(timeline, laneOf);
  for (const lane of groups.values()) finish(lane);
  return [...groups.values()];
}

/** Sorts a group's rows, and finds its largest lag. */
function finish(lane: GroupLane): void {
  lane.members.sort((a, b) => (a.name < b.name ? -1 : 1));
  lane.partitions.sort((a, b) => a.lane.index - b.lane.index);
  for (const { lag } of lane.partitions) lane.mostBehind = Math.max(lane.mostBehind, ...lag.values);
}

/** Ends the last segment where the next one starts, and drops it if it is empty. */
function goOn(segments: Segment[], next: Segment): void {
  const last = segments.at(-1);
  if (last !== undefined) {
    last.to = next.from;
    if (last.from === next.from) segments.pop();
  }
  segments.push(next);
}

function partitionOf(timeline: Timeline, group: GroupLane, name: string): GroupPartition | null {
  const lane = timeline.partitionsByName.get(name);
  // The partition was created later, so the recording has no log for it.
  if (lane === undefined) return null;
  return getOrCreate(group.byName, name, () => {
    const { step = 0, lags = [] } = timeline.recording.charts ?? {};
    const steps = lags.find(({ client }) => client === group.group)?.partitions[name];
    const { intervals = [], values = [] } = steps ?? {};
    const lag = { at: intervals.map((interval) => interval * step), values };
    const partition = { lane, readers: [], at: [], offset: [], lag };
    group.partitions.push(partition);
    return partition;
  });
}

function addCommits(timeline: Timeline, laneOf: (group: string) => GroupLane): void {
  const { commits, partitions } = timeline.recording;
  if (commits === undefined) return;
  const at = fromDeltas(commits.at);
  const offset = fromDeltas(commits.offset);
  for (let i = 0; i < at.length; i++) {
    const group = laneOf(commits.groups[commits.group[i] as number] as string);
    const name = partitions[commits.partition[i] as number] as string;
    const partition = partitionOf(timeline, group, name);
    partition?.at.push(at[i] as number);
    partition?.offset.push(offset[i] as number);
  }
}

/** Returns the committed offset, or null if there is none. */
export function committedAt({ at, offset }: GroupPartition, time: number): number | null {
  const last = offset[lastAtOrBefore(at, time)] ?? NO_OFFSET;
  return last === NO_OFFSET ? null : last;
}

export function formatLag(
  { recording }: Timeline,
  partition: GroupPartition,
  time: number,
): string {
  return (recording.charts?.isInBytes ? formatSize : grouped)(lagAt(partition, time));
}

/** Returns the group's highest lag in the chart's interval around this time. */
export function lagAt({ lag }: GroupPartition, time: number): number {
  return lag.values[lastAtOrBefore(lag.at, time)] ?? 0;
}
