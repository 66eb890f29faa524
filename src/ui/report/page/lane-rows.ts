/** Lays out the rows of the timeline, and describes each row at a given time. */

import { duration } from "./format.ts";
import { outageBars, outageLabelAt } from "./outage-bars.ts";
import type { ReplicaLog } from "./replica-log.ts";
import {
  type ClientLane,
  committed,
  type FaultBar,
  type LaneNode,
  type PartitionLane,
  type Segment,
  type Timeline,
} from "./timeline.ts";
import { isFolded, type TopicLane, topicLanes } from "./topic-lanes.ts";

export type Row = { readonly y: number; readonly height: number; readonly label: string } & (
  | {
      readonly kind: "faults" | "outages";
      readonly tracks: readonly (readonly FaultBar[])[];
    }
  | { readonly kind: "node"; readonly node: LaneNode }
  | { readonly kind: "controller" }
  | { readonly kind: "topic"; readonly topic: TopicLane }
  | { readonly kind: "partition"; readonly partition: PartitionLane; readonly open: boolean }
  | { readonly kind: "replica"; readonly replica: ReplicaLog; readonly partition: PartitionLane }
  | { readonly kind: "client"; readonly client: ClientLane }
  | { readonly kind: "heading" }
);

export const AXIS_HEIGHT = 34;
const FAULT_HEIGHT = 17;
const NODE_HEIGHT = 18;
const REPLICA_HEIGHT = 46;

/** Returns the y coordinate below the last row. */
export function bottomOf(rows: readonly Pick<Row, "y" | "height">[]): number {
  const last = rows.at(-1);
  return last === undefined ? AXIS_HEIGHT : last.y + last.height;
}

export function rowAt<R extends Pick<Row, "y" | "height">>(
  rows: readonly R[],
  y: number,
): R | undefined {
  return rows.find((row) => y >= row.y && y < row.y + row.height);
}

/** Returns the rows of the given kinds that have a bar, starting below the axis. */
function barRows(timeline: Timeline, kinds: readonly ("outages" | "faults")[]): Row[] {
  const rows: Row[] = [];
  for (const kind of kinds) {
    const tracks = packed((kind === "faults" ? faultBars : outageBars)(timeline), timeline.end);
    const height = tracks.length * FAULT_HEIGHT + 4;
    if (tracks.length > 0) rows.push({ kind, label: kind, y: bottomOf(rows), height, tracks });
  }
  return rows;
}

export function faultRows(timeline: Timeline): Row[] {
  return barRows(timeline, ["faults"]);
}

/** Returns the rows from top to bottom, with the replicas of `partition`. */
export function layoutRows(timeline: Timeline, partition: number): { rows: Row[]; height: number } {
  const rows = barRows(timeline, ["outages", "faults"]);
  // The spread preserves the fields that are specific to each kind of row.
  const add = (row: DistributiveOmit<Row, "y">) => rows.push({ ...row, y: bottomOf(rows) } as Row);
  for (const node of timeline.keepers) {
    add({ kind: "node", label: node.name, height: NODE_HEIGHT, node });
  }
  add({ kind: "controller", label: "controller", height: NODE_HEIGHT });
  for (const node of timeline.nodes) {
    if (node.group !== "broker") continue;
    add({ kind: "node", label: node.name, height: NODE_HEIGHT, node });
  }
  const addPartition = (lane: PartitionLane): void => {
    const open = lane.index === partition;
    add({ kind: "partition", label: lane.name, height: NODE_HEIGHT + 4, partition: lane, open });
    if (!open) return;
    for (const replica of lane.replicas) {
      const label = timeline.nodes[replica.node]?.name ?? "";
      add({ kind: "replica", label, height: REPLICA_HEIGHT, replica, partition: lane });
    }
  };
  if (isFolded(timeline)) {
    for (const topic of topicLanes(timeline, partition)) {
      add({ kind: "topic", label: topic.name, height: NODE_HEIGHT + 4, topic });
      topic.unfolded.forEach(addPartition);
    }
  } else timeline.partitions.forEach(addPartition);
  for (const client of timeline.clients) {
    add({ kind: "client", label: client.node.name, height: NODE_HEIGHT, client });
  }
  return { rows, height: bottomOf(rows) + 6 };
}

type DistributiveOmit<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never;

/** The maximum number of lines for faults. */
const TRACKS_MAX = 6;

/** Puts overlapping bars on separate lines. If there are many, labels get less room. */
function packed(bars: readonly FaultBar[], end: number): FaultBar[][] {
  for (const share of [12, 40, 160]) {
    const tracks = packWith(bars, end / share);
    if (tracks.length <= TRACKS_MAX) return tracks;
  }
  return packWith(bars, 0);
}

function faultBars({ recording, end }: Timeline): FaultBar[] {
  return recording.faults.map(({ fault, description, from, to }) => {
    const instant = to === null && fault.duration === 0;
    return {
      from,
      to: to ?? (instant ? from : end),
      tone: fault.kind,
      label: description,
      instant,
    };
  });
}

/** Bars that fit on no line overlap on the last one. */
function packWith(bars: readonly FaultBar[], space: number): FaultBar[][] {
  const tracks: FaultBar[][] = [];
  for (const bar of bars) {
    const track = tracks.find((before) => {
      const last = before[before.length - 1] as FaultBar;
      return Math.max(last.to, last.from + space) <= bar.from;
    });
    if (track !== undefined) track.push(bar);
    else if (space > 0 || tracks.length < TRACKS_MAX) tracks.push([bar]);
    else (tracks[tracks.length - 1] as FaultBar[]).push(bar);
  }
  return tracks;
}

function labelAt(segments: readonly Segment[], at: number): string | null {
  for (let i = segments.length - 1; i >= 0; i--) {
    const segment = segments[i] as Segment;
    if (at >= segment.from && at < segment.to) return segment.label || segment.tone;
  }
  return null;
}

/** Describes a row at a given time, for tooltips and screen readers. */
export function formatRow(timeline: Timeline, row: Row, at: number): string {
  switch (row.kind) {
    case "outages":
    case "faults": {
      const active = row.tracks.flat().filter((bar) => at >= bar.from && at <= bar.to);
      const none = row.kind === "faults" ? "no fault" : "no outage";
      return active.map(({ label }) => label).join("; ") || none;
    }
    case "node": {
      const { node } = row;
      const status = labelAt(node.status, at);
      const words = [
        status === "" ? "down" : status,
        labelAt(node.cut, at),
        labelAt(node.role, at),
      ];
      const said = words.filter((word) => word !== null);
      return `${node.name}: ${said.join(", ") || "runs"}`;
    }
    case "controller":
      return `controller: ${labelAt(timeline.controller, at) ?? "none"}`;
    case "topic": {
      const waits = outageLabelAt(timeline, { partitions: row.topic.names }, at);
      return `${row.label}: ${labelAt(row.topic.health, at) ?? "no partitions"}${waits}`;
    }
    case "partition": {
      const state = committed(row.partition.states, { at });
      if (state === null) return `${row.label}: no such partition`;
      const leader = state.leader < 0 ? "no leader" : `leader b${state.leader}`;
      const waits = outageLabelAt(timeline, { partition: row.label }, at);
      return `${row.label}: ${leader}, epoch ${state.leaderEpoch}, ISR ${state.isr.join(",")}${waits}`;
    }
    case "replica": {
      const { replica } = row;
      const position = replica.position(at);
      if (position < 0) return `${row.label}: no log`;
      const leads = labelAt(row.partition.leading.get(replica.node) ?? [], at);
      const numbers = `LEO ${replica.logEndOffset[position]}, HW ${replica.highWatermark[position]}`;
      const start = replica.logStartOffset[position]
        ? `starts at ${replica.logStartOffset[position]}, `
        : "";
      return `${row.label} ${row.partition.name}: ${start}${numbers}${leads === null ? "" : `, ${leads}`}`;
    }
    case "client":
      return `${row.label}: ${formatClient(timeline, row.client, at)}${outageLabelAt(timeline, { client: row.label }, at)}`;
    case "heading":
      return row.label;
  }
}

function formatClient(timeline: Timeline, client: ClientLane, at: number): string {
  const nearest = (times: readonly number[]) => {
    let best = Number.POSITIVE_INFINITY;
    for (const time of times) if (Math.abs(time - at) < Math.abs(best - at)) best = time;
    return best;
  };
  const said: [number, string][] = [
    [nearest(client.lost), "lost, although acknowledged"],
    [nearest(client.ok), "acknowledged"],
    [nearest(client.failed), "failed"],
    [nearest(client.indeterminate), "indeterminate"],
    [nearest(client.polled), "polled"],
  ];
  said.sort((a, b) => Math.abs(a[0] - at) - Math.abs(b[0] - at));
  const [time, word] = said[0] as [number, string];
  if (!Number.isFinite(time)) return `nothing in ${duration(timeline.end)}`;
  return `${word} ${duration(Math.round(Math.abs(time - at)))} ${time < at ? "before" : "after"}`;
}
