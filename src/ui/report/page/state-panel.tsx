/** Shows the cluster's state at the cursor, and highlights the latest change. */
import { useMemo } from "preact/hooks";
import { type StateTable, stateAt } from "./cluster-state.ts";
import { seconds } from "./format.ts";
import { type LogCell, logRows, shownOffsets } from "./log-cells.ts";
import { epochColor } from "./palette.ts";
import { lastAtOrBefore } from "./replica-log.ts";
import type { PartitionLane, Timeline } from "./timeline.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

export interface StatePanelProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
}

/** The number of offsets shown. */
const CELLS = 7;

export function StatePanel({ timeline, view }: StatePanelProps) {
  useView(view, () => `${view.cursor} ${view.partition} ${view.offset}`);
  const { cursor, partition } = view;
  if (timeline.partitions.length === 0) return null;
  const before = lastChange(timeline, partition, cursor) - 1;
  const tables = stateAt(timeline, partition, cursor);
  const earlier = stateAt(timeline, partition, before);
  return (
    <section class="state" aria-labelledby="state-title">
      <header>
        <h2 id="state-title">State at the cursor</h2>
        <output class="time" aria-live="off">
          {seconds(cursor)} · {timeline.recording.partitions[partition]}
        </output>
      </header>
      <LogTable timeline={timeline} view={view} />
      {tables.map((table, i) => (
        <Table key={table.title} table={table} before={earlier[i] as StateTable} />
      ))}
      <p class="note">Highlighted cells changed at {seconds(before + 1)}.</p>
    </section>
  );
}

function lastChange(timeline: Timeline, partition: number, at: number): number {
  const times = [timeline.factTimes[lastAtOrBefore(timeline.factTimes, at)] ?? 0];
  for (const replica of timeline.partitions[partition]?.replicas ?? []) {
    times.push(replica.at[replica.position(at)] ?? 0);
  }
  return Math.max(...times);
}

function Table({ table, before }: { readonly table: StateTable; readonly before: StateTable }) {
  return (
    <table>
      <caption>
        <b>{table.title}</b> {table.description}
      </caption>
      <thead>
        <tr>
          {table.columns.map((column) =>
            column === "" ? (
              <td key={column} />
            ) : (
              <th key={column} scope="col">
                {column}
              </th>
            ),
          )}
        </tr>
      </thead>
      <tbody>
        {table.rows.map((row, r) => (
          <tr key={row.name}>
            <th scope="row">{row.name}</th>
            {row.cells.map((cell, c) => {
              const changed = before.rows[r]?.cells[c] !== cell;
              return (
                // A cell is identified by its column.
                <td key={table.columns[c + 1]} class={changed ? "changed" : undefined}>
                  {cell}
                </td>
              );
            })}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function LogTable({ timeline, view }: StatePanelProps) {
  useView(view, () => `${view.cursor} ${view.partition} ${view.offset}`);
  const { cursor, partition, offset: picked } = view;
  const lane = timeline.partitions[partition] as PartitionLane;
  const { finding } = timeline.recording;
  const named = `${finding?.topic}-${finding?.partition}` === lane.name ? finding?.offset : null;
  const offsets = shownOffsets(lane, cursor, picked ?? named ?? null, CELLS);
  const traces = useMemo(
    () => timeline.trail(partition).traceInLogs(offsets),
    [timeline, partition, offsets[0]],
  );
  return (
    <table class="log">
      <caption>
        <b>Logs</b> records by offset, colored by leader epoch, outlined where replicas differ, and
        struck through if aborted
      </caption>
      <thead>
        <tr>
          <th scope="col">offset</th>
          {offsets.map((offset) => (
            <th key={offset} scope="col">
              <button
                type="button"
                class={offset === picked ? "offset on" : "offset"}
                title={`Follow offset ${offset}`}
                onClick={() => view.state.set({ offset, tab: "record" })}
              >
                {offset}
              </button>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {logRows(timeline, lane, traces, cursor).map(({ name, cells }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {cells.map((cell, i) => (
              <td key={offsets[i]}>
                <Cell {...cell} />
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Cell({ text, description, epoch, differs, isBelowHighWatermark, isAborted }: LogCell) {
  if (epoch === null) return <span class="cell empty">{text}</span>;
  const marks = [
    "cell",
    differs && "differs",
    !isBelowHighWatermark && "open",
    isAborted && "aborted",
  ];
  return (
    <span
      class={marks.filter(Boolean).join(" ")}
      style={{ "--epoch": epochColor(epoch) }}
      title={description}
    >
      <bdi>{text}</bdi>
    </span>
  );
}
