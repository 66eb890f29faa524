/** The report for one trial: its result, the timeline, and the panels for a closer look. */

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { WhyReport } from "../files/why-report.ts";
import type { Recording } from "../recording/format.ts";
import { CausePanel } from "./cause-panel.tsx";
import { replaysPlan } from "./changes.ts";
import { Charts } from "./charts.tsx";
import { ComparePanel } from "./compare-panel.tsx";
import type { JumpProps } from "./event-list.tsx";
import { GroupLanes } from "./group-lanes.tsx";
import { Header } from "./header.tsx";
import { Lanes, Legend, PartitionChoice } from "./lanes.tsx";
import { LinkedState } from "./link.ts";
import { RecordPanel } from "./record-panel.tsx";
import { RunPanel } from "./run-panel.tsx";
import { SearchPanel } from "./search-panel.tsx";
import { simulateWindow } from "./simulator-client.ts";
import { SpaceTime } from "./space-time.tsx";
import { StatePanel } from "./state-panel.tsx";
import { Tabs } from "./tabs.tsx";
import { Timeline } from "./timeline.ts";
import { Toolbar } from "./toolbar.tsx";
import { useRerun, useResult } from "./use-result.ts";
import { useView } from "./use-view.ts";
import { Verdict } from "./verdict.tsx";
import { ViewModel } from "./view-model.ts";
import { OF_ONE_RUN, type Tab, type ViewState, viewFormat } from "./view-state.ts";
import { WhyPanel } from "./why-panel.tsx";

export interface AppProps {
  readonly why: WhyReport | null;
  /** The trial that the file holds. */
  readonly original: Recording;
  readonly other: Recording | null;
}

export function App(props: AppProps): JSX.Element {
  const { original } = props;
  const state = useMemo(() => new LinkedState(viewFormat(original)), [original]);
  useView(state, () => JSON.stringify(state.value.show));
  const { show } = state.value;
  const { value: rerun, error } = useRerun(original, show);
  const recording = show === null ? original : rerun;
  if (recording !== undefined)
    return <Report key={JSON.stringify(show)} {...props} state={state} recording={recording} />;
  return (
    <main>
      <h1>{error === undefined ? "Running the trial again…" : "The trial could not run again"}</h1>
      <Notice state={state} text={error ?? "This link shows a run that is made in the page."} />
    </main>
  );
}

interface NoticeProps {
  readonly state: LinkedState<ViewState>;
  readonly text: string;
}

/** It takes the focus, because it replaces the page in which the reader was. */
function Notice({ state, text }: NoticeProps): JSX.Element {
  const notice = useRef<HTMLParagraphElement>(null);
  useLayoutEffect(() => notice.current?.focus(), []);
  return (
    <p class="notice" role="status" tabIndex={-1} ref={notice}>
      {text}{" "}
      <button type="button" onClick={() => state.set({ ...OF_ONE_RUN, show: null })}>
        Back to the original
      </button>
    </p>
  );
}

interface ReportProps extends AppProps {
  readonly state: LinkedState<ViewState>;
  /** The original, or a run that was made in the page. */
  readonly recording: Recording;
}

function Report({ state, recording, original, other, why }: ReportProps): JSX.Element {
  const timeline = useMemo(() => new Timeline(recording), [recording]);
  const view = useMemo(() => new ViewModel(state, timeline), [timeline]);
  useView(view, () => `${view.partition} ${state.value.tab} ${state.value.messagesAt}`);
  const { messagesAt, show } = state.value;
  const messages = useResult(messagesAt === null ? null : String(messagesAt), () =>
    simulateWindow(recording, messagesAt as number),
  );
  useEffect(() => {
    if (messages.value !== undefined) view.load(messagesAt as number, messages.value);
  }, [messages.value]);
  const tab = state.value.tab ?? firstTab(recording, other);
  const lanes = useRef<HTMLElement>(null);
  const onJump: JumpProps["onJump"] = (at, selection) => {
    view.moveTo(at, selection);
    lanes.current?.scrollIntoView({ block: "nearest" });
  };
  const shared = { timeline, view };
  return (
    <>
      <Header recording={recording} />
      <main>
        {recording !== original && (
          <Notice
            state={state}
            text={`This run was made in the page${show && replaysPlan(show, original) ? ", by replaying the recorded plan" : ""}. It is not the trial that the report was written for.`}
          />
        )}
        <Verdict {...shared} onJump={onJump} />
        {why !== null && recording === original && (
          <WhyPanel why={why} view={view} onJump={onJump} />
        )}
        <section class="timeline" aria-label="Timeline" ref={lanes}>
          <Toolbar {...shared} />
          <PartitionChoice {...shared} />
          <Lanes id="lanes" title="Timeline of the trial" {...shared} partition={view.partition} />
          <Legend />
        </section>
        {recording.charts && <Charts {...shared} charts={recording.charts} />}
        <GroupLanes {...shared} partition={view.partition} />
        <div class={tab === "compare" ? "columns wide" : "columns"}>
          <Tabs tab={tab} onTab={(chosen) => state.set({ tab: chosen })}>
            {tab === "cause" && <CausePanel {...shared} onJump={onJump} />}
            {tab === "record" && <RecordPanel {...shared} />}
            {tab === "messages" && <SpaceTime {...shared} loaded={messages} />}
            {tab === "search" && <SearchPanel {...shared} />}
            {tab === "run" && <RunPanel original={original} state={state} />}
            {tab === "compare" && <ComparePanel {...shared} original={original} other={other} />}
          </Tabs>
          <StatePanel {...shared} />
        </div>
      </main>
    </>
  );
}

/** A comparison if there are two runs, otherwise the causes if anything went wrong. */
function firstTab({ finding }: Recording, other: Recording | null): Tab {
  if (other !== null) return "compare";
  return finding !== null ? "cause" : "messages";
}
