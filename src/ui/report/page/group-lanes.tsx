/** The timeline of consumer groups, which shares its range and cursor with the cluster's. */
import { useMemo } from "preact/hooks";
import { drawGroups, type GroupRow, groupRows } from "./draw-groups.ts";
import { drawCursor, timeScale } from "./draw-lanes.ts";
import { digitsFor, grouped, seconds } from "./format.ts";
import { committedAt, formatLag, groupLanes } from "./group-timeline.ts";
import { rowAt } from "./lane-rows.ts";
import { TimeCanvas } from "./time-canvas.tsx";
import type { Segment, Timeline } from "./timeline.ts";
import { unfoldedPartitions } from "./topic-lanes.ts";
import type { ViewModel } from "./view-model.ts";

interface GroupLanesProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
  /** The selected partition. If there are many, it decides which have a row. */
  readonly partition: number;
}

export function GroupLanes({ timeline, view, partition }: GroupLanesProps) {
  const groups = useMemo(() => groupLanes(timeline), [timeline]);
  const { rows, height } = useMemo(
    () => groupRows(groups, unfoldedPartitions(timeline, partition)),
    [groups, partition],
  );
  if (groups.length === 0) return null;
  return (
    <section class="timeline" aria-label="Consumer groups">
      <TimeCanvas
        id="groups"
        rows={rows}
        view={view}
        height={height}
        label="Consumer groups: generations, assignments and the lag of each partition."
        draw={(canvas) => {
          drawGroups(canvas, timeline, rows, view);
          drawCursor(canvas, timeScale(canvas, view)(view.cursor));
        }}
        onPoint={({ y, at }) => {
          const row = rowAt(rows, y);
          if (row === undefined || at === null) return row?.label ?? null;
          return `${seconds(at, digitsFor(view.to - view.from) + 1)}  ${formatRow(timeline, row, at)}`;
        }}
      />
      <p class="note">
        Each group shows its generations and rebalances, and each member its assignment. A partition
        shows its owner, or red if it has none, with the group's lag above it.
      </p>
    </section>
  );
}

function labelAt(segments: readonly Segment[], at: number): string {
  return segments.findLast(({ from, to }) => at >= from && at < to)?.label ?? "";
}

function formatRow(timeline: Timeline, row: GroupRow, at: number): string {
  switch (row.kind) {
    case "group":
      return `${row.label}: ${labelAt(row.group.generations, at) || "not created yet"}`;
    case "member":
      return `${row.label} reads ${labelAt(row.member.reads, at) || "nothing"}`;
    case "partition": {
      const { partition } = row;
      const reader = labelAt(partition.readers, at);
      const committed = committedAt(partition, at);
      const offset = committed === null ? "nothing committed" : `committed ${grouped(committed)}`;
      const lag = `lag up to ${formatLag(timeline, partition, at)}`;
      return `${row.label}: ${reader === "" ? "no member reads it" : `${reader} reads it`}, ${offset}, ${lag}`;
    }
  }
}
