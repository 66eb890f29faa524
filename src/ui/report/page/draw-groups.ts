/** Draws consumer groups: generations, members, assignments and lag. */
import type { ScaleLinear } from "d3-scale";
import type { Canvas, Viewport } from "./canvas.ts";
import { type Box, drawRows, drawRule, drawSegment } from "./draw-lanes.ts";
import { formatLag, type GroupLane, type GroupPartition, lagAt } from "./group-timeline.ts";
import { AXIS_HEIGHT } from "./lane-rows.ts";
import { drawOutages } from "./outage-bars.ts";
import { epochColor } from "./palette.ts";
import { fittedName } from "./text-width.ts";
import type { PartitionLane, Segment, Timeline } from "./timeline.ts";

export type GroupRow = { readonly y: number; readonly height: number; readonly label: string } & (
  | { readonly kind: "group"; readonly group: GroupLane }
  | {
      readonly kind: "member";
      readonly member: GroupLane["members"][number];
      readonly tone: number;
    }
  | { readonly kind: "partition"; readonly group: GroupLane; readonly partition: GroupPartition }
);

const ROW_HEIGHT = 18;
const PARTITION_HEIGHT = 34;

export function groupRows(
  groups: readonly GroupLane[],
  shown: readonly PartitionLane[],
): { rows: GroupRow[]; height: number } {
  const rows: GroupRow[] = [];
  let y = AXIS_HEIGHT;
  for (const group of groups) {
    const height = ROW_HEIGHT + 4;
    rows.push({ kind: "group", y, height, label: group.group, group });
    y += height;
    group.members.forEach((member, tone) => {
      rows.push({ kind: "member", y, height: ROW_HEIGHT, label: member.name, member, tone });
      y += ROW_HEIGHT;
    });
    for (const partition of group.partitions.filter(({ lane }) => shown.includes(lane))) {
      const { name: label } = partition.lane;
      rows.push({ kind: "partition", y, height: PARTITION_HEIGHT, label, group, partition });
      y += PARTITION_HEIGHT;
    }
  }
  return { rows, height: y + 6 };
}

type Scale = ScaleLinear<number, number>;

export function drawGroups(
  canvas: Canvas,
  timeline: Timeline,
  rows: readonly GroupRow[],
  viewport: Viewport,
): void {
  const { context, left, palette } = canvas;
  drawRows(canvas, timeline, viewport, (x) => {
    for (const row of rows) {
      drawRow(canvas, row, viewport, x);
      if (row.kind !== "partition") continue;
      // An outage can occur even while the partition is assigned.
      const of = { partition: row.label, group: row.group.group };
      drawOutages(canvas, timeline, of, row, x);
    }
  });
  context.textAlign = "right";
  for (const row of rows) {
    context.fillStyle = row.kind === "group" ? palette.text : palette.muted;
    const middle = row.y + (row.kind === "partition" ? 10 : row.height / 2);
    context.fillText(fittedName(context, row.label, left - 12), left - 8, middle);
    if (row.kind !== "partition") continue;
    const lag = formatLag(timeline, row.partition, viewport.cursor);
    context.fillText(`lag ${lag}`, left - 8, row.y + 24);
  }
  context.textAlign = "left";
}

function drawRow(canvas: Canvas, row: GroupRow, viewport: Viewport, x: Scale): void {
  const { palette } = canvas;
  const bar = (segment: Segment, color: string, box: Box = row): void =>
    drawSegment(canvas, segment, box, x, color, segment.label === "" ? 0.8 : 0.3);
  drawRule(canvas, row);
  if (row.kind === "group") {
    for (const segment of row.group.generations) {
      const color = segment.tone === "rebalancing" ? palette.warn : palette.accent;
      bar(segment, segment.tone === "empty" ? palette.quiet : color);
    }
  } else if (row.kind === "member") {
    for (const segment of row.member.reads) {
      if (segment.label === "") continue;
      bar(segment, epochColor(row.tone));
    }
  } else {
    drawLag(canvas, row, viewport);
    const names = row.group.members.map(({ name }) => name);
    for (const segment of row.partition.readers) {
      // Highlight the periods without an owner.
      const nobody = segment.label === "";
      const color = nobody ? palette.bad : epochColor(names.indexOf(segment.tone));
      bar(segment, color, { y: row.y + row.height - 16, height: nobody ? 8 : 16 });
    }
  }
}

/** Draws the lag as an area with one sample per pixel, scaled to the group's maximum. */
function drawLag(
  { context, palette, left, width }: Canvas,
  { y, height, group, partition }: Extract<GroupRow, { kind: "partition" }>,
  viewport: Viewport,
): void {
  if (group.mostBehind === 0) return;
  const bottom = y + height - 15;
  const room = height - 18;
  const perPixel = (viewport.to - viewport.from) / Math.max(1, width - left);
  context.fillStyle = palette.warn;
  context.globalAlpha = 0.75;
  context.beginPath();
  for (let pixel = left; pixel < width; pixel++) {
    const lag = lagAt(partition, viewport.from + (pixel - left) * perPixel);
    const tall = (lag / group.mostBehind) * room;
    if (tall > 0) context.rect(pixel, bottom - tall, 1, tall);
  }
  context.fill();
  context.globalAlpha = 1;
}
