/** Lays out the charts of throughput, latency and lag, and describes each at a given time. */

import { formatPercentiles, formatRate } from "../../../analysis/summary/format-load.ts";
import { SECOND } from "../../../sim/index.ts";
import { formatSize } from "../../../util/format-size.ts";
import type {
  IntervalLatency,
  RecordedCharts,
  RecordedLag,
  RecordedLoad,
} from "../recording/format.ts";
import { grouped, plural } from "./format.ts";

export type ChartRow = { readonly y: number; readonly height: number; readonly label: string } & (
  | { readonly kind: "throughput" | "latency"; readonly load: RecordedLoad }
  | { readonly kind: "lag"; readonly lag: RecordedLag }
);

/** The readers with the most lag get a chart. */
export const MOST_READERS = 3;
const LOAD_HEIGHT = 104;
const LAG_HEIGHT = 76;

/** Returns the charts from top to bottom, starting at `top`. */
export function chartRows({ load, lags, isInBytes }: RecordedCharts, top: number): ChartRow[] {
  const rows: ChartRow[] = [];
  let y = top;
  for (const kind of ["throughput", "latency"] as const) {
    if (load === undefined) break;
    const label = kind === "throughput" ? `${isInBytes ? "bytes" : "records"}/s` : "latency";
    rows.push({ kind, y, height: LOAD_HEIGHT, label, load });
    y += LOAD_HEIGHT;
  }
  for (const lag of lags.slice(0, MOST_READERS)) {
    rows.push({ kind: "lag", y, height: LAG_HEIGHT, label: `lag of ${lag.client}`, lag });
    y += LAG_HEIGHT;
  }
  return rows;
}

/** Adds up several series in one interval. */
export function totalAt(series: readonly (readonly number[])[], interval: number): number {
  return series.reduce((sum, values) => sum + (values[interval] ?? 0), 0);
}

/** Describes the interval that contains `at`: the total in the first line, and then each series. */
export function formatChart(
  { step, series, isInBytes }: RecordedCharts,
  row: ChartRow,
  at: number,
): string {
  const interval = Math.floor(at / step);
  const lines = (total: string, partOf: (index: number) => string): string => {
    const parts = series.length > 1 ? series.map((name, i) => `${name}: ${partOf(i)}`) : [];
    return [total, ...parts].join("\n");
  };
  if (row.kind === "lag") {
    const { client, records } = row.lag;
    const lag = totalAt(records, interval);
    const total = `${client} is up to ${isInBytes ? formatSize(lag) : plural(lag, "record")} behind`;
    const format = isInBytes ? formatSize : grouped;
    const peak = series.length > 1 ? ", and at that peak" : "";
    return lines(total + peak, (index) => format(records[index]?.[interval] ?? 0));
  }
  const { due, acknowledged, failed, latency, latencyBySeries } = row.load;
  if (row.kind === "latency") {
    const partOf = (index: number): string => formatLatency(latencyBySeries[index]?.[interval]);
    return lines(formatLatency(latency[interval]), partOf);
  }
  const rate = (count = 0): string =>
    (isInBytes ? formatSize : formatRate)((count * SECOND) / step);
  const failures = failed[interval] ? `, ${rate(failed[interval])} failed` : "";
  const achieved = `${rate(totalAt(acknowledged, interval))} acknowledged${failures}`;
  return lines(
    `${rate(due[interval])}${isInBytes ? "" : " records"}/s offered, ${achieved}`,
    (index) => rate(acknowledged[index]?.[interval]),
  );
}

function formatLatency(latency: IntervalLatency | undefined): string {
  return latency ? formatPercentiles(latency) : "no record was sent";
}
