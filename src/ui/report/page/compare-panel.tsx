/** Compares two runs: their results, timelines and state changes. */
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Difference } from "../../../analysis/replay/verify.ts";
import { statusLabel } from "../../../trial/status.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import type { Recording } from "../recording/format.ts";
import { align } from "./align.ts";
import { grouped, seconds } from "./format.ts";
import { Lanes } from "./lanes.tsx";
import { firstDifference } from "./simulator-client.ts";
import { Timeline } from "./timeline.ts";
import { useRerun } from "./use-result.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

export interface ComparePanelProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
  readonly original: Recording;
  /** The file's second trial. A rerun takes its place. */
  readonly other: Recording | null;
}

export function ComparePanel({ timeline, view, original, other: stored }: ComparePanelProps) {
  useView(view, () => JSON.stringify(view.state.value.compare));
  const { compare } = view.state.value;
  const rerun = useRerun(original, compare);
  const other = compare === null ? stored : rerun.value;
  if (other === undefined)
    return (
      <p class="note" role="status">
        {rerun.error ?? "Running the trial again…"}
      </p>
    );
  if (other === null) {
    return (
      <p class="note">
        There is nothing to compare yet. Rerun the trial with changes and choose “Compare with the
        original”, or write the report with <code>{TRIAL_COMMAND} view … --compare OTHER</code>.
      </p>
    );
  }
  return (
    <Comparison
      key={other.trial.fingerprint}
      timeline={timeline}
      view={view}
      other={other}
      isRerun={compare !== null}
    />
  );
}

interface ComparisonProps extends Pick<ComparePanelProps, "timeline" | "view"> {
  readonly other: Recording;
  readonly isRerun: boolean;
}

function Comparison({ timeline, other, view, isRerun }: ComparisonProps) {
  useView(view, () => String(view.partition));
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    // The button that asked for this comparison is gone, and the focus with it.
    if (isRerun && document.activeElement === document.body) heading.current?.focus();
  }, []);
  const right = useMemo(() => new Timeline(other), [other]);
  const alignment = useMemo(() => align(timeline, right), [timeline, right]);
  const partition = right.partitionsByName.get(timeline.partitions[view.partition]?.name ?? "");
  const from = Math.max(0, alignment.first - 4);
  const rows = alignment.rows.slice(from, from + 60);
  return (
    <div class="compare">
      <h2 id="side-by-side" tabIndex={-1} ref={heading}>
        Side by side
      </h2>
      <Verdicts left={timeline.recording} right={other} />
      <EventDifference left={timeline.recording} right={other} />
      <h3>The other run</h3>
      <Lanes
        id="lanes-other"
        title="Timeline of the other run"
        timeline={right}
        view={view}
        partition={partition?.index ?? 0}
      />
      <h3>State changes</h3>
      <p class="note">
        {alignment.first < 0 && alignment.isComplete
          ? "Both runs have the same events in the same order."
          : `The first ${alignment.first < 0 ? alignment.rows.length : alignment.first} events are the same.`}
        {alignment.first >= 0 && " The first difference is marked."} Times, offsets and session IDs
        are not compared, and may differ.
      </p>
      <table class="aligned">
        <thead>
          <tr>
            <th scope="col">this run</th>
            <th scope="col">other run</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr
              key={i}
              class={rowClass(
                row.left === null || row.right === null,
                from + i === alignment.first,
              )}
            >
              <td>
                {row.left !== null && <Step fact={row.left} timeline={timeline} view={view} />}
              </td>
              <td>
                {row.right !== null && <Step fact={row.right} timeline={right} view={view} />}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function rowClass(differs: boolean, first: boolean): string {
  return first ? "first differs" : differs ? "differs" : "";
}

function Step({
  fact,
  timeline,
  view,
}: {
  fact: Timeline["transitions"][number];
  timeline: Timeline;
  view: ViewModel;
}) {
  const [at, node, , , description] = fact;
  return (
    <>
      <button type="button" class="link" onClick={() => view.moveTo(at)}>
        {seconds(at, 3)}
      </button>{" "}
      <b>{timeline.nodes[node]?.name}</b> {description}
    </>
  );
}

function Verdicts({ left, right }: { left: Recording; right: Recording }) {
  const rows: [string, (recording: Recording) => string][] = [
    ["outcome", ({ summary }) => summary.headline],
    ["status", ({ summary }) => statusLabel(summary)],
    ["finding", ({ finding }) => finding?.check ?? "none"],
    ["clause", ({ trial }) => trial.outside[0]?.clause ?? "–"],
    ["seed", ({ trial }) => trial.seed],
    ["variant", ({ trial }) => trial.variant ?? "none"],
    [
      "set",
      ({ overrides }) => overrides.map(({ key, value }) => `${key}=${value}`).join(" ") || "–",
    ],
    ["faults", ({ faults }) => faults.map(({ description }) => description).join("; ") || "none"],
    ["events", ({ trial }) => grouped(trial.events)],
    ["acknowledged", ({ trial }) => grouped(trial.counts.acknowledged)],
    ["fingerprint", ({ trial }) => trial.fingerprint],
  ];
  return (
    <table class="verdicts">
      <thead>
        <tr>
          <td />
          <th scope="col">this run</th>
          <th scope="col">other run</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(([name, read]) => (
          <tr key={name} class={read(left) === read(right) ? "" : "differs"}>
            <th scope="row">{name}</th>
            <td>{read(left)}</td>
            <td>{read(right)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Finds the first event that differs, by running both trials again. */
function EventDifference({ left, right }: { left: Recording; right: Recording }) {
  const [said, setSaid] = useState<Difference | null | string | undefined>(undefined);
  const find = async () => {
    setSaid("Running both…");
    try {
      setSaid(await firstDifference(left, right));
    } catch (error) {
      setSaid((error as Error).message);
    }
  };
  return (
    <p class="filters">
      <button type="button" id="first-difference" onClick={find}>
        Find the first event that differs
      </button>
      <span id="difference" role="status">
        {typeof said === "string" && said}
        {said === null && "The runs are identical."}
        {typeof said === "object" && said !== null && (
          <>
            event {grouped(said.event)}: <code>{said.first.slice(0, 160)}</code> here,{" "}
            <code>{said.second.slice(0, 160)}</code> there
          </>
        )}
      </span>
    </p>
  );
}
