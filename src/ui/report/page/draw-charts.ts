/** Draws throughput, latency and lag over time, each as a step per interval. */

import { type ScaleLinear, scaleLinear, scaleLog } from "d3-scale";
import { formatRate } from "../../../analysis/summary/format-load.ts";
import { SECOND } from "../../../sim/index.ts";
import { briefly } from "../../../trial/phrases.ts";
import { formatSize } from "../../../util/format-size.ts";
import type { RecordedCharts, RecordedLag, RecordedLoad } from "../recording/format.ts";
import type { Canvas } from "./canvas.ts";
import { type ChartRow, totalAt } from "./chart-rows.ts";
import { grouped } from "./format.ts";
import { epochColor } from "./palette.ts";

/** The room above a chart's highest value. In the latency chart, it shows the sends that were never acknowledged. */
const HEADROOM = 22;
const FOOT = 5;
const NEVER_HEIGHT = 12;

/** One chart's place on the canvas. */
interface Plot {
  readonly canvas: Canvas;
  readonly row: ChartRow;
  /** The pixel at which an interval starts. */
  readonly x: (interval: number) => number;
  /** The pixels of the lowest and the highest value. */
  readonly range: readonly [number, number];
}

/** A labeled grid line. */
type Tick = readonly [y: number, label: string];

export function drawChart(
  canvas: Canvas,
  { step, isInBytes }: RecordedCharts,
  row: ChartRow,
  time: ScaleLinear<number, number>,
): void {
  const { context, left, width, palette } = canvas;
  const range = [row.y + row.height - FOOT, row.y + HEADROOM] as const;
  const plot = { canvas, row, range, x: (interval: number) => time(interval * step) };
  context.save();
  context.beginPath();
  context.rect(left, row.y, width - left, row.height);
  context.clip();
  const ticks =
    row.kind === "lag"
      ? drawLag(plot, row.lag, isInBytes ? formatSize : grouped)
      : row.kind === "latency"
        ? drawLatency(plot, row.load)
        : drawThroughput(plot, row.load, SECOND / step, isInBytes ? formatSize : formatRate);
  context.restore();
  context.textAlign = "right";
  for (const [y, label] of ticks) {
    context.fillStyle = palette.muted;
    context.fillText(label, left - 8, y);
    context.globalAlpha = 0.2;
    context.fillRect(left, Math.round(y), width - left, 1);
    context.globalAlpha = 1;
  }
  context.fillStyle = palette.line;
  context.fillRect(0, row.y, width, 1);
  context.fillStyle = palette.text;
  context.fillText(row.label, left - 8, row.y + 9, left - 12);
  context.textAlign = "left";
}

type Format = (amount: number) => string;

/** A backlog is acknowledged in a burst, which is cut off at this multiple of the highest offered rate. */
const HIGHEST_RATE = 3;

function drawThroughput(plot: Plot, load: RecordedLoad, perSecond: number, format: Format): Tick[] {
  const { context, palette, width } = plot.canvas;
  const layers = [...load.acknowledged, load.failed];
  const totals = load.due.map((_, interval) => totalAt(layers, interval));
  const offered = Math.max(...load.due);
  const most = Math.min(Math.max(offered, ...totals), HIGHEST_RATE * offered);
  const y = scaleLinear([0, most], plot.range).clamp(true);
  drawStack(plot, layers, y, [...load.acknowledged.map((_, i) => epochColor(i)), palette.bad]);
  context.setLineDash([4, 3]);
  drawSteps(
    plot,
    load.due.map((count) => y(count)),
    palette.text,
    1.25,
  );
  context.setLineDash([]);
  // A burst that is cut off gets its rate as a label, unless a higher one is too close.
  const labeled: number[] = [];
  context.fillStyle = palette.text;
  for (const [interval, total] of [...totals.entries()].sort((a, b) => b[1] - a[1])) {
    const [at, label] = [plot.x(interval), `▲ ${format(total * perSecond)}`];
    if (total <= most || at > width || labeled.some((other) => Math.abs(other - at) < 60)) continue;
    labeled.push(at);
    context.fillText(label, at - 3, plot.range[1] - 8);
  }
  return scaleLinear([0, most * perSecond], plot.range)
    .ticks(2)
    .map((rate) => [y(rate / perSecond), format(rate)]);
}

function drawLatency(plot: Plot, { latency, latencyBySeries }: RecordedLoad): Tick[] {
  const { context, palette } = plot.canvas;
  const measured = [latency, ...latencyBySeries]
    .flat()
    .flatMap((one) => [one?.p50 ?? [], one?.p99 ?? []].flat());
  const lowest = Math.floor(Math.log10(Math.max(1, Math.min(SECOND, ...measured))));
  const highest = Math.max(lowest + 1, Math.log10(Math.max(1, ...measured)));
  const never = plot.range[1] + 2;
  const range = [plot.range[0], never + NEVER_HEIGHT + 2];
  const scale = scaleLog([10 ** lowest, 10 ** highest], range).clamp(true);
  const y = (micros: number | null | undefined): number | null =>
    micros === undefined ? null : micros === null ? never : scale(Math.max(1, micros));
  context.fillStyle = palette.bad;
  context.globalAlpha = 0.25;
  latency.forEach((one, interval) => {
    if (one?.p99 !== null) return;
    const from = plot.x(interval);
    context.fillRect(from, never - NEVER_HEIGHT / 2, plot.x(interval + 1) - from, NEVER_HEIGHT);
  });
  context.globalAlpha = 1;
  latencyBySeries.forEach((own, series) => {
    drawSteps(
      plot,
      own.map((one) => y(one?.p99)),
      epochColor(series),
      1.5,
    );
  });
  context.setLineDash([4, 3]);
  drawSteps(
    plot,
    latency.map((one) => y(one?.p50)),
    palette.text,
    1.25,
  );
  context.setLineDash([]);
  const ticks: Tick[] = [[never, "never"]];
  for (let power = Math.floor(highest); power >= lowest; power--) {
    const at = scale(10 ** power);
    if (at - (ticks.at(-1) as Tick)[0] >= 13) ticks.push([at, briefly(10 ** power)]);
  }
  return ticks;
}

function drawLag(plot: Plot, { peak, records }: RecordedLag, format: Format): Tick[] {
  const y = scaleLinear([0, peak], plot.range);
  drawStack(
    plot,
    records,
    y,
    records.map((_, series) => epochColor(series)),
  );
  return [0, peak].map((count) => [y(count), format(count)]);
}

/** Draws each layer on top of those before it. */
function drawStack(
  { canvas: { context }, x }: Plot,
  layers: readonly (readonly number[])[],
  y: (value: number) => number,
  colors: readonly string[],
): void {
  const below: number[] = [];
  layers.forEach((values, layer) => {
    context.fillStyle = colors[layer] as string;
    context.beginPath();
    values.forEach((value, interval) => {
      const base = below[interval] ?? 0;
      below[interval] = base + value;
      if (value === 0) return;
      const from = Math.round(x(interval));
      const width = Math.max(1, Math.round(x(interval + 1)) - from);
      context.rect(from, y(base + value), width, y(base) - y(base + value));
    });
    context.fill();
  });
}

/** `heights` has a pixel for each interval, or null where the line is interrupted. */
function drawSteps(
  { canvas: { context }, x }: Plot,
  heights: readonly (number | null)[],
  color: string,
  lineWidth: number,
): void {
  context.strokeStyle = color;
  context.lineWidth = lineWidth;
  context.beginPath();
  heights.forEach((y, interval) => {
    if (y === null) return;
    if ((heights[interval - 1] ?? null) === null) context.moveTo(x(interval), y);
    else context.lineTo(x(interval), y);
    context.lineTo(x(interval + 1), y);
  });
  context.stroke();
}
