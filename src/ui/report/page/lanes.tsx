/** The timeline of a trial, with a row for each node, partition and client. */
import { useMemo } from "preact/hooks";
import { drawCursor, drawLanes, drawReadings, timeScale } from "./draw-lanes.ts";
import { digitsFor, seconds } from "./format.ts";
import { formatRow, layoutRows, rowAt } from "./lane-rows.ts";
import { TimeCanvas } from "./time-canvas.tsx";
import type { Timeline } from "./timeline.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

export interface LanesProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
  readonly partition: number;
  readonly id: string;
  readonly title: string;
}

export function Lanes({ timeline, view, partition, id, title }: LanesProps) {
  const { rows, height } = useMemo(() => layoutRows(timeline, partition), [timeline, partition]);
  return (
    <TimeCanvas
      id={id}
      view={view}
      height={height}
      rows={rows}
      label={`${title}. Enter selects the partition that is read.`}
      draw={(canvas) => {
        drawLanes(canvas, timeline, rows, view);
        drawReadings(canvas, rows, view.cursor);
        drawCursor(canvas, timeScale(canvas, view)(view.cursor));
      }}
      onPoint={({ y, at }) => {
        const row = rowAt(rows, y);
        if (row === undefined || at === null) return row?.label ?? null;
        const digits = digitsFor(view.to - view.from);
        return `${seconds(at, digits + 1)}  ${formatRow(timeline, row, at)}`;
      }}
      onClick={({ y, at }) => {
        const row = rowAt(rows, y);
        const ofTopic = row?.kind === "topic" && at === null ? row.topic.partitions[0] : undefined;
        const chosen = row?.kind === "partition" ? row.partition : ofTopic;
        if (chosen === undefined) return false;
        if (at === null) view.select(chosen.name);
        else view.moveTo(at, { partition: chosen.name });
        return true;
      }}
    />
  );
}

export function PartitionChoice({ timeline, view }: Pick<LanesProps, "timeline" | "view">) {
  const { partitions } = timeline;
  useView(view, () => String(view.partition));
  if (partitions.length < 2) return null;
  return (
    <label class="toolbar">
      Show the replicas of
      <select
        id="partition"
        value={partitions[view.partition]?.name}
        onChange={({ currentTarget }) => view.select(currentTarget.value)}
      >
        {partitions.map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
}

export function Legend() {
  return (
    <ul class="legend" aria-label="Legend">
      <li>
        <i class="sign area" /> log by leader epoch, height is the offset
      </li>
      <li>
        <i class="sign line" /> high watermark
      </li>
      <li>
        <i class="sign bar" /> acts as leader
      </li>
      <li>
        <i class="sign cut" /> truncated
      </li>
      <li>
        <i class="sign hatch" /> partitioned
      </li>
      <li>
        <i class="sign down" /> down
      </li>
      <li>
        <i class="sign ok" /> acknowledged
      </li>
      <li>
        <i class="sign lost" /> acknowledged, then lost
      </li>
      <li>
        <i class="sign fail" /> failed
      </li>
      <li>
        <i class="sign info" /> indeterminate
      </li>
      <li>
        <i class="sign poll" /> polled
      </li>
      <li>
        <i class="sign waits" /> a client could not write or read
      </li>
    </ul>
  );
}
