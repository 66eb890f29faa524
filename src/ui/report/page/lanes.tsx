/** The timeline of a trial, with a row for each node, partition and client. */
import { useMemo } from "preact/hooks";
import { drawCursor, drawLanes, drawReadings, timeScale } from "./draw-lanes.ts";
import { digitsFor, seconds } from "./format.ts";
import { formatRow, layoutRows, rowAt } from "./lane-rows.ts";
import { TimeCanvas } from "./time-canvas.tsx";
import type { Timeline } from "./timeline.ts";
import { isFolded } from "./topic-lanes.ts";
import type { ViewModel } from "./view-model.ts";

export interface LanesProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
  readonly partition: number;
  readonly onPartition: (partition: number) => void;
  readonly id: string;
  readonly title: string;
}

export function Lanes({ timeline, view, partition, onPartition, id, title }: LanesProps) {
  const { rows, height } = useMemo(() => layoutRows(timeline, partition), [timeline, partition]);
  return (
    <TimeCanvas
      id={id}
      view={view}
      height={height}
      label={`${title}. Arrow keys pan, plus and minus zoom, 0 shows the whole trial.`}
      draw={(canvas) => {
        drawLanes(canvas, timeline, rows, view);
        drawReadings(canvas, rows, view.cursor);
        drawCursor(canvas, timeScale(canvas, view)(view.cursor));
      }}
      onPoint={(x, y, canvas) => {
        const row = rowAt(rows, y);
        if (row === undefined || x < canvas.left) return null;
        const at = timeScale(canvas, view).invert(x);
        const digits = digitsFor(view.to - view.from);
        return `${seconds(at, digits + 1)}  ${formatRow(timeline, row, at)}`;
      }}
      onClick={(_x, y, canvas) => {
        const row = rowAt(rows, y);
        if (row?.kind === "topic" && _x < canvas.left) {
          onPartition(row.topic.partitions[0]?.index ?? partition);
          return true;
        }
        if (row?.kind === "partition" && (_x < canvas.left || !row.open)) {
          onPartition(row.partition.index);
          return _x < canvas.left;
        }
        return false;
      }}
    />
  );
}

/** Selects a partition whose row is folded into its topic's. */
export function PartitionChoice({
  timeline,
  partition,
  onPartition,
}: Pick<LanesProps, "timeline" | "partition" | "onPartition">) {
  if (!isFolded(timeline)) return null;
  return (
    <label class="toolbar">
      The partitions are folded into their topics. Show the replicas of
      <select
        id="partition"
        value={partition}
        onChange={(event) => onPartition(Number(event.currentTarget.value))}
      >
        {timeline.partitions.map(({ index, name }) => (
          <option key={index} value={index}>
            {name}
          </option>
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
