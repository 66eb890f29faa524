/** Compares two runs: their results, timelines and state changes. */
import { useMemo, useState } from "preact/hooks";
import type { Difference } from "../../../analysis/replay/verify.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import type { Recording } from "../recording/format.ts";
import { align } from "./align.ts";
import { inputOf, noChanges } from "./changes.ts";
import { grouped, seconds } from "./format.ts";
import { Lanes } from "./lanes.tsx";
import { firstDifference } from "./simulator-client.ts";
import { Timeline } from "./timeline.ts";
import type { ViewModel } from "./view-model.ts";

export interface ComparePanelProps {
  readonly timeline: Timeline;
  readonly other: Recording | null;
  readonly view: ViewModel;
  readonly partition: number;
  readonly onPartition: (partition: number) => void;
}

export function ComparePanel(props: ComparePanelProps) {
  if (props.other === null) {
    return (
      <p class="note">
        There is nothing to compare yet. Rerun the trial with changes and choose “Compare with the
        original”, or write the report with <code>{TRIAL_COMMAND} view … --compare OTHER</code>.
      </p>
    );
  }
  return <Comparison {...props} other={props.other} />;
}

function Comparison({
  timeline,
  other,
  view,
  partition,
  onPartition,
}: ComparePanelProps & { other: Recording }) {
  const right = useMemo(() => new Timeline(other), [other]);
  const alignment = useMemo(() => align(timeline, right), [timeline, right]);
  const from = Math.max(0, alignment.first - 4);
  const rows = alignment.rows.slice(from, from + 60);
  return (
    <div class="compare">
      <h2 id="side-by-side" tabIndex={-1}>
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
        partition={partition}
        onPartition={onPartition}
      />
      <h3>State changes</h3>
      <p class="note">
        {alignment.first < 0
          ? "Both runs have the same state changes."
          : `The first ${alignment.first} are the same; the first difference is marked.`}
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
    ["status", ({ trial }) => trial.status],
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
          <th scope="col" />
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
    // The scenario already includes the overrides.
    const input = (recording: Recording) => inputOf(noChanges(recording), recording);
    try {
      setSaid(await firstDifference(input(left), input(right)));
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
