/** The charts of throughput, latency and lag, which share their range and cursor with the timeline. */
import { useMemo } from "preact/hooks";
import { formatLoad } from "../../../analysis/summary/format-load.ts";
import { briefly } from "../../../trial/phrases.ts";
import type { RecordedCharts } from "../recording/format.ts";
import { chartRows, formatChart, MOST_READERS } from "./chart-rows.ts";
import { drawChart } from "./draw-charts.ts";
import { drawCursor, drawLanes, timeScale } from "./draw-lanes.ts";
import { digitsFor, plural, seconds } from "./format.ts";
import { bottomOf, faultRows, formatRow, rowAt } from "./lane-rows.ts";
import { epochColor } from "./palette.ts";
import { TimeCanvas } from "./time-canvas.tsx";
import type { Timeline } from "./timeline.ts";
import type { ViewModel } from "./view-model.ts";

interface ChartsProps {
  readonly timeline: Timeline;
  readonly charts: RecordedCharts;
  readonly view: ViewModel;
}

export function Charts({ timeline, charts, view }: ChartsProps) {
  const faults = useMemo(() => faultRows(timeline), [timeline]);
  const rows = useMemo(() => chartRows(charts, bottomOf(faults)), [charts, faults]);
  return (
    <section class="timeline charts" aria-label="Throughput, latency and lag">
      <TimeCanvas
        id="charts"
        rows={rows}
        view={view}
        height={bottomOf(rows) + 6}
        label={`Throughput, latency and lag over time. ${formatLoad(timeline.recording.trial.outcome.load)}.`}
        draw={(canvas) => {
          const x = timeScale(canvas, view);
          drawLanes(canvas, timeline, faults, view);
          for (const row of rows) drawChart(canvas, charts, row, x);
          drawCursor(canvas, x(view.cursor));
        }}
        onPoint={({ y, at }) => {
          if (at === null) return null;
          const [fault, chart] = [rowAt(faults, y), rowAt(rows, y)];
          const text = fault
            ? formatRow(timeline, fault, at)
            : chart && formatChart(charts, chart, at);
          return text ? `${seconds(at, digitsFor(view.to - view.from) + 1)}  ${text}` : null;
        }}
      />
      <ChartLegend charts={charts} />
    </section>
  );
}

function ChartLegend({
  charts: { series, load, lags, step },
}: {
  readonly charts: RecordedCharts;
}) {
  const others = lags.length - MOST_READERS;
  return (
    <>
      <ul class="legend" aria-label="Series">
        {series.map((name, index) => (
          <li key={name}>
            <i class="sign" style={{ background: epochColor(index) }} /> {name}
          </li>
        ))}
        {load && (
          <>
            <li>
              <i class="sign failed-sends" /> failed
            </li>
            <li>
              <i class="sign dashes" /> offered rate, median latency
            </li>
          </>
        )}
      </ul>
      <p class="note">
        Each step is {briefly(step)} long.
        {load &&
          " The bars are acknowledgments per second, and the colored lines are the p99 latency of the records that were due then."}
        {lags.length > 0 &&
          " Lag counts the acknowledged records that a reader has not polled. The result leaves out a group's lag before its first assignment."}
        {others > 0 && ` ${plural(others, "further reader")} had at most as much lag.`}
      </p>
    </>
  );
}
