/**
 * Draws the timeline of a trial on a canvas.
 *
 * Detail finer than a pixel is drawn once per pixel, so the cost of a frame does not depend on the
 * length of the trial.
 */
import { type ScaleLinear, scaleLinear } from "d3-scale";
import { failsRun } from "../../../trial/failure/trial-finding.ts";
import type { Canvas, Viewport } from "./canvas.ts";
import { drawReplica } from "./draw-replica.ts";
import { digitsFor } from "./format.ts";
import { AXIS_HEIGHT, type Row } from "./lane-rows.ts";
import { drawOutages } from "./outage-bars.ts";
import { epochColor } from "./palette.ts";
import { lastAtOrBefore } from "./replica-log.ts";
import { clippedText, FONT, fittedName, textWidth } from "./text-width.ts";
import type {
  ClientLane,
  FaultBar,
  LaneNode,
  PartitionLane,
  Segment,
  Timeline,
} from "./timeline.ts";

const STRONG_FONT = `600 ${FONT}`;

export function timeScale(canvas: Canvas, { from, to }: Viewport): ScaleLinear<number, number> {
  return scaleLinear([from, to], [canvas.left, canvas.width]);
}

/** Clears the canvas, then draws the axis and the rows. */
export function drawRows(
  canvas: Canvas,
  timeline: Timeline,
  viewport: Viewport,
  draw: (x: Scale) => void,
): Scale {
  const { context, width, height, left } = canvas;
  const x = timeScale(canvas, viewport);
  context.clearRect(0, 0, width, height);
  context.font = FONT;
  context.textBaseline = "middle";
  drawAxis(canvas, timeline, viewport, x);
  context.save();
  context.beginPath();
  context.rect(left, 0, width - left, height);
  context.clip();
  draw(x);
  context.restore();
  return x;
}

export function drawLanes(
  canvas: Canvas,
  timeline: Timeline,
  rows: readonly Row[],
  viewport: Viewport,
) {
  const { context, height, palette, left } = canvas;
  const x = drawRows(canvas, timeline, viewport, (scale) => {
    for (const row of rows) drawRow(canvas, timeline, row, viewport, scale);
  });
  for (const row of rows) drawLabel(canvas, row);
  if (viewport.detail !== undefined) drawDetail(canvas, viewport.detail, x);
  drawFindings(canvas, timeline, x);
  context.strokeStyle = palette.line;
  context.beginPath();
  context.moveTo(left - 0.5, AXIS_HEIGHT);
  context.lineTo(left - 0.5, height);
  context.stroke();
}

type Scale = ScaleLinear<number, number>;

export function drawAxis(canvas: Canvas, timeline: Timeline, viewport: Viewport, x: Scale): void {
  const { context, width, height, palette, left } = canvas;
  const ticks = x.ticks(Math.max(3, Math.floor((width - left) / 90)));
  const digits = digitsFor(viewport.to - viewport.from);
  context.lineWidth = 1;
  context.textAlign = "center";
  for (const tick of ticks) {
    const at = Math.round(x(tick)) + 0.5;
    context.strokeStyle = palette.line;
    context.globalAlpha = 0.5;
    context.beginPath();
    context.moveTo(at, AXIS_HEIGHT - 4);
    context.lineTo(at, height);
    context.stroke();
    context.globalAlpha = 1;
    context.fillStyle = palette.muted;
    const text = `${(tick / 1e6).toFixed(digits)} s`;
    const half = textWidth(context, text) / 2;
    if (at - half > left && at + half < width) context.fillText(text, at, 24);
  }
  context.textAlign = "left";
  for (const { name, from, to } of timeline.recording.trial.phases) {
    const a = Math.max(left, x(from));
    const b = Math.min(width, x(to));
    if (b <= a) continue;
    context.fillStyle = name === "chaos" ? palette.warn : palette.muted;
    context.globalAlpha = name === "chaos" ? 0.35 : 0.2;
    context.fillRect(a, 2, Math.max(1, b - a - 1), 11);
    context.globalAlpha = 1;
    context.fillStyle = palette.text;
    clippedText(context, name, a + 4, 8, b - a - 6);
  }
}

function drawLabel(canvas: Canvas, row: Row): void {
  const { context, left, palette } = canvas;
  context.textAlign = "right";
  const strong = row.kind === "partition" || row.kind === "topic";
  context.fillStyle = strong ? palette.text : palette.muted;
  const mark = row.kind === "partition" ? (row.open ? "▾ " : "▸ ") : "";
  // Widths are measured in the regular font, and bold is about a tenth wider.
  const room = (left - 10) / (strong ? 1.1 : 1) - textWidth(context, mark);
  const shown = mark + fittedName(context, row.label, room);
  if (strong) context.font = STRONG_FONT;
  context.fillText(shown, left - 8, row.y + Math.min(row.height / 2, 12));
  if (strong) context.font = FONT;
  context.textAlign = "left";
}

/** Labels the selected replicas with their offsets at the cursor. */
export function drawReadings(canvas: Canvas, rows: readonly Row[], cursor: number): void {
  const { context, left, palette } = canvas;
  context.textAlign = "right";
  context.fillStyle = palette.muted;
  for (const row of rows) {
    if (row.kind !== "replica") continue;
    const position = row.replica.position(cursor);
    if (position < 0) continue;
    context.fillText(`LEO ${row.replica.logEndOffset[position]}`, left - 8, row.y + 26);
    context.fillText(`HW ${row.replica.highWatermark[position]}`, left - 8, row.y + 39);
  }
  context.textAlign = "left";
}

export function drawRule({ context, palette, left, width }: Canvas, row: Box): void {
  context.fillStyle = palette.line;
  context.globalAlpha = 0.45;
  context.fillRect(left, row.y + row.height - 0.5, width - left, 0.5);
  context.globalAlpha = 1;
}

function drawRow(canvas: Canvas, timeline: Timeline, row: Row, viewport: Viewport, x: Scale): void {
  const { palette } = canvas;
  drawRule(canvas, row);
  switch (row.kind) {
    case "outages":
    case "faults":
      row.tracks.forEach((bars, i) => {
        bars.forEach((bar, n) => {
          const next = bars[n + 1]?.from ?? viewport.to;
          const color = row.kind === "faults" ? palette.bad : palette.warn;
          drawBar(canvas, bar, next, row.y + 2 + i * 17, x, viewport, color);
        });
      });
      return;
    case "node":
      drawNode(canvas, row.node, row, x);
      return;
    case "controller":
      for (const segment of timeline.controller) {
        drawSegment(canvas, segment, row, x, palette.accent, 0.25);
      }
      return;
    case "topic":
      for (const segment of row.topic.health) {
        const flawed = segment.tone === "leaderless" ? palette.bad : palette.warn;
        drawSegment(
          canvas,
          segment,
          row,
          x,
          segment.tone === "healthy" ? palette.muted : flawed,
          0.2,
        );
      }
      drawOutages(canvas, timeline, { partitions: row.topic.names }, row, x);
      return;
    case "partition":
      drawPartition(canvas, row.partition, row, x, timeline.end);
      drawOutages(canvas, timeline, { partition: row.label }, row, x);
      return;
    case "replica":
      drawReplica(canvas, timeline, row.replica, row.partition, row, viewport, x);
      return;
    case "client":
      drawClient(canvas, row.client, row, x);
      drawOutages(canvas, timeline, { client: row.label }, row, x);
      return;
    case "heading":
      return;
  }
}

/** The label of a short bar may extend beyond it, up to the next bar. */
function drawBar(
  canvas: Canvas,
  bar: FaultBar,
  next: number,
  y: number,
  x: Scale,
  viewport: Viewport,
  color: string,
): void {
  const { context, palette, left, width } = canvas;
  if (bar.from > viewport.to) return;
  const start = x(bar.from);
  const a = Math.max(left, start);
  const b = bar.instant ? start + 3 : Math.min(width, x(bar.to));
  if (b < left) return;
  context.fillStyle = color;
  context.globalAlpha = 0.22;
  context.fillRect(a, y, Math.max(2, b - a), 14);
  context.globalAlpha = 1;
  context.fillRect(a, y, 2, 14);
  context.fillStyle = palette.text;
  clippedText(context, bar.label, a + 6, y + 7.5, Math.min(width, x(next)) - a - 10);
}

export interface Box {
  readonly y: number;
  readonly height: number;
}

export function drawSegment(
  canvas: Canvas,
  segment: Segment,
  { y, height }: Box,
  x: Scale,
  color: string,
  alpha: number,
  /** The segments that will be drawn over this one. Its label ends before the first. */
  above: readonly Segment[] = [],
): void {
  const { context, left, width, palette } = canvas;
  const a = Math.max(left, x(segment.from));
  const b = Math.min(width, x(segment.to));
  if (b < left || a > width) return;
  context.fillStyle = color;
  context.globalAlpha = alpha;
  context.fillRect(a, y + 2, Math.max(1, b - a - 0.5), height - 4);
  context.globalAlpha = 1;
  context.fillStyle = palette.text;
  const end = Math.min(b, ...above.filter(({ to }) => x(to) > a + 4).map(({ from }) => x(from)));
  clippedText(context, segment.label, a + 4, y + height / 2 + 0.5, end - a - 6);
}

function drawNode(canvas: Canvas, node: LaneNode, row: Box, x: Scale): void {
  const { context, palette, left, width } = canvas;
  const above = [...node.status, ...node.cut];
  for (const segment of node.role) {
    const leads = segment.tone === "leading" || segment.tone === "elected";
    const color = leads ? palette.accent : segment.tone === "looking" ? palette.warn : palette.good;
    drawSegment(
      canvas,
      segment,
      row,
      x,
      color,
      leads ? 0.3 : segment.tone === "looking" ? 0.3 : 0.13,
      above,
    );
  }
  for (const segment of node.status) {
    const a = Math.max(left, x(segment.from));
    const b = Math.min(width, x(segment.to));
    if (b < left || a > width) continue;
    context.fillStyle = palette.panel;
    context.fillRect(a, row.y + 2, b - a, row.height - 4);
    context.fillStyle = segment.tone === "paused" ? palette.warn : palette.text;
    context.globalAlpha = segment.tone === "paused" ? 0.5 : 0.72;
    context.fillRect(a, row.y + row.height / 2 - 2.5, Math.max(1, b - a), 5);
    context.globalAlpha = 1;
    const labelWidth = textWidth(context, segment.label);
    if (segment.label === "" || b - a < labelWidth + 16) continue;
    context.fillStyle = palette.panel;
    context.fillRect(a + 6, row.y + 2, labelWidth + 8, row.height - 4);
    context.fillStyle = palette.text;
    context.fillText(segment.label, a + 10, row.y + row.height / 2 + 0.5);
  }
  let labelEnd = Number.NEGATIVE_INFINITY;
  for (const segment of node.cut) {
    const start = Math.max(left, x(segment.from));
    const end = start + textWidth(context, segment.label) + 12;
    // Where two labels would meet, the node's own label wins, and then the earlier one.
    const isFree =
      start >= labelEnd && !node.status.some(({ from, to }) => x(from) < end && x(to) > start);
    if (isFree) labelEnd = end;
    hatch(canvas, segment, row, x, isFree);
  }
}

/** Hatching stays distinguishable in print. */
function hatch(
  canvas: Canvas,
  segment: Segment,
  { y, height }: Box,
  x: Scale,
  labeled: boolean,
): void {
  const { context, palette, left, width } = canvas;
  const a = Math.max(left, x(segment.from));
  const b = Math.min(width, x(segment.to));
  if (b <= a) return;
  context.save();
  context.beginPath();
  context.rect(a, y + 2, b - a, height - 4);
  context.clip();
  context.strokeStyle = palette.bad;
  context.globalAlpha = 0.7;
  context.beginPath();
  for (let at = a - height; at < b; at += 6) {
    context.moveTo(at, y + height);
    context.lineTo(at + height, y);
  }
  context.stroke();
  context.restore();
  context.fillStyle = palette.panel;
  const labelWidth = textWidth(context, segment.label);
  if (!labeled || b - a < labelWidth + 16) return;
  context.fillRect(a + 5, y + 3, labelWidth + 6, height - 6);
  context.fillStyle = palette.bad;
  context.fillText(segment.label, a + 8, y + height / 2 + 0.5);
}

function drawPartition(canvas: Canvas, lane: PartitionLane, row: Box, x: Scale, end: number): void {
  lane.states.forEach(({ at, value: state }, i) => {
    if (state === null) return;
    const to = lane.states[i + 1]?.at ?? end;
    const none = state.leader < 0;
    const leader = none ? "no leader" : `b${state.leader} leads`;
    const label = `${leader} · e${state.leaderEpoch} · ISR ${state.isr.join(",")}`;
    const segment: Segment = { from: at, to, tone: "", label };
    const color = none ? canvas.palette.bad : epochColor(state.leaderEpoch);
    drawSegment(canvas, segment, row, x, color, none ? 0.2 : 0.3);
  });
}

/** Draws at most one tick per pixel. Position encodes the outcome too, so color is not required. */
function drawClient(canvas: Canvas, client: ClientLane, row: Box, x: Scale): void {
  const { palette } = canvas;
  drawNode(canvas, client.node, row, x);
  ticks(canvas, client.polled, row.y + 5, 8, palette.accent, x);
  ticks(canvas, client.ok, row.y + 8, 7, palette.good, x);
  ticks(canvas, client.indeterminate, row.y + 4, 10, palette.warn, x);
  ticks(canvas, client.failed, row.y + 2, 7, palette.bad, x);
  ticks(canvas, client.lost, row.y + 1, 15, palette.bad, x, 1);
}

function ticks(
  { context, left, width }: Canvas,
  times: readonly number[],
  y: number,
  height: number,
  color: string,
  x: Scale,
  minAlpha = 0.55,
): void {
  if (times.length === 0) return;
  context.fillStyle = color;
  let index = lastAtOrBefore(times, x.invert(left)) + 1;
  while (index < times.length) {
    const pixel = Math.floor(x(times[index] as number));
    if (pixel > width) return;
    const next = lastAtOrBefore(times, x.invert(pixel + 1)) + 1;
    const many = Math.max(1, next - index);
    context.globalAlpha = Math.min(1, minAlpha + many * 0.12);
    context.fillRect(pixel, y, 1, height);
    index = Math.max(index + 1, next);
  }
  context.globalAlpha = 1;
}

function drawFindings(
  { context, palette, height, left, width }: Canvas,
  timeline: Timeline,
  x: Scale,
) {
  const { violations, outside } = timeline.recording.trial;
  const draw = (at: number, color: string) => {
    const pixel = Math.round(x(at)) + 0.5;
    if (pixel < left || pixel > width) return;
    context.strokeStyle = color;
    context.lineWidth = 1.5;
    context.beginPath();
    context.moveTo(pixel, 14);
    context.lineTo(pixel, height);
    context.stroke();
    context.fillStyle = color;
    context.beginPath();
    context.moveTo(pixel - 5, 14);
    context.lineTo(pixel + 5, 14);
    context.lineTo(pixel, 22);
    context.fill();
  };
  for (const { at } of outside.slice(0, 1)) draw(at, palette.warn);
  for (const { at } of violations) draw(at, palette.bad);
  const { finding } = timeline.recording;
  if (finding !== null && failsRun(finding)) draw(finding.at, palette.bad);
}

/** Marks the time range that the message diagram shows. */
function drawDetail(canvas: Canvas, { from, to }: { from: number; to: number }, x: Scale): void {
  const { context, palette, left, width, height } = canvas;
  const a = Math.max(left, x(from));
  const b = Math.min(width, Math.max(x(to), a + 2));
  if (b < left || a > width) return;
  context.fillStyle = palette.accent;
  context.globalAlpha = 0.16;
  context.fillRect(a, AXIS_HEIGHT - 2, b - a, height);
  context.globalAlpha = 1;
  context.fillRect(a, height - 3, b - a, 3);
}

export function drawCursor({ context, palette, height, left, width }: Canvas, at: number): void {
  if (at < left || at > width) return;
  const pixel = Math.round(at) + 0.5;
  context.strokeStyle = palette.text;
  context.lineWidth = 1;
  context.beginPath();
  context.moveTo(pixel, 0);
  context.lineTo(pixel, height);
  context.stroke();
}
