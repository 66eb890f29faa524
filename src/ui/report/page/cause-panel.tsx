/**
 * Lists the state changes that led to the finding. The message diagram dims everything outside its
 * causal past.
 */
import { useEffect, useMemo } from "preact/hooks";
import { causalPast, causes, nodesOfFinding } from "./causality.ts";
import { seconds } from "./format.ts";
import type { Timeline } from "./timeline.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

/** Earlier steps are rarely useful. */
const STEPS_MAX = 60;

export function CausePanel({ timeline, view }: { timeline: Timeline; view: ViewModel }) {
  useView(view, () => `${view.partition} ${view.cursor} ${view.window.from}`);
  const { violations, outside } = timeline.recording.trial;
  const at = (violations[0] ?? outside[0])?.at ?? timeline.recording.focus.at;
  const { window } = view;
  const past = useMemo(
    () => causalPast(timeline, window, nodesOfFinding(timeline), at),
    [timeline, window, at],
  );
  useEffect(() => {
    view.set({ past });
    return () => view.set({ past: null });
  }, [past]);
  const partition = timeline.recording.partitions[view.partition] ?? "";
  const all = useMemo(() => causes(timeline, past, partition), [timeline, past, partition]);
  const steps = all.slice(-STEPS_MAX);
  return (
    <div class="cause">
      <p class="note">
        Events that could have caused the finding, up to {seconds(at, 3)}: faults, elections,
        sessions and changes to {partition}. Unrelated messages are dimmed in the diagram.
        {all.length > steps.length && ` Showing the last ${steps.length} of ${all.length}.`}
      </p>
      <ol class="steps-list">
        {steps.map(([time, node, fact, mark, description], i) => (
          <li
            key={i}
            class={fact.kind.startsWith("Fault") ? "fault" : time === view.cursor ? "here" : ""}
          >
            <button type="button" class="link" onClick={() => view.moveTo(time)}>
              {seconds(time)}
            </button>
            <b>{timeline.nodes[node]?.name}</b> <span class="mark">{mark}</span> {description}
          </li>
        ))}
        <li class="end">
          <button type="button" class="link" onClick={() => view.moveTo(at)}>
            {seconds(at)}
          </button>
          <b>finding</b>{" "}
          {(violations[0] ?? outside[0])?.observed ?? timeline.recording.focus.description}
        </li>
      </ol>
    </div>
  );
}
