/** The report for one trial: its result, the timeline, and the panels for a closer look. */

import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { PublicFinding } from "../../../checks/finding.ts";
import type { WhyReport } from "../files/why-report.ts";
import type { Recording } from "../recording/format.ts";
import { CausePanel } from "./cause-panel.tsx";
import { changesFromHash, inputOf, isChanged, noChanges } from "./changes.ts";
import { Charts } from "./charts.tsx";
import { ComparePanel } from "./compare-panel.tsx";
import { GroupLanes } from "./group-lanes.tsx";
import { Header } from "./header.tsx";
import { Lanes, Legend, PartitionChoice } from "./lanes.tsx";
import { WayPanel } from "./record-panel.tsx";
import { RunPanel } from "./run-panel.tsx";
import { SearchPanel } from "./search-panel.tsx";
import { simulateWindow } from "./simulator-client.ts";
import { SpaceTime } from "./space-time.tsx";
import { StatePanel } from "./state-panel.tsx";
import { mainPartition } from "./subject.ts";
import { Timeline } from "./timeline.ts";
import { Toolbar } from "./toolbar.tsx";
import { Verdict } from "./verdict.tsx";
import { ViewModel } from "./view-model.ts";
import { WhyPanel } from "./why-panel.tsx";

export interface AppProps {
  readonly why: WhyReport | null;
  readonly recording: Recording;
  readonly other: Recording | null;
}

const TABS = [
  ["cause", "Cause"],
  ["way", "Record"],
  ["messages", "Messages"],
  ["search", "Search"],
  ["run", "Run again"],
  ["compare", "Compare"],
] as const;
type Tab = (typeof TABS)[number][0];

export function App(props: AppProps) {
  // Either the trial stored in the file, or one that was run in the page.
  const [recording, setRecording] = useState(props.recording);
  const [other, setOther] = useState(props.other);
  const timeline = useMemo(() => new Timeline(recording), [recording]);
  const [partition, setPartition] = useState(() => mainPartition(recording));
  const [tab, setTab] = useState<Tab>(() => firstTab(props));
  const view = useMemo(
    () => new ViewModel(timeline.end, recording.focus.at, partition, recording.window),
    [timeline],
  );
  useEffect(() => view.changed(), [view, tab]);
  // The request comes from further down the page, so scroll to the comparison and focus it.
  const [compared, setCompared] = useState<Recording | null>(null);
  useEffect(() => {
    if (compared === null) return;
    const heading = document.getElementById("side-by-side");
    heading?.scrollIntoView({ block: "start" });
    heading?.focus({ preventScroll: true });
  }, [compared]);
  const choose = (index: number) => {
    setPartition(index);
    view.set({ partition: index, offset: null });
  };
  const lanes = useRef<HTMLElement>(null);
  const jumpTo = (at: number): void => {
    view.moveTo(at);
    lanes.current?.scrollIntoView({ block: "nearest" });
  };
  const jumpInStory = (at: number): void => {
    const main = mainPartition(recording);
    if (main !== partition) choose(main);
    jumpTo(at);
  };
  const goTo = (at: number, finding: PublicFinding | null) => {
    const index = recording.partitions.indexOf(`${finding?.topic}-${finding?.partition}`);
    if (index >= 0) {
      choose(index);
      view.set({ offset: finding?.offset ?? null });
    }
    jumpTo(at);
  };
  const changed = recording !== props.recording;
  return (
    <>
      <Header recording={recording} />
      <main>
        {changed && (
          <p class="guarantee warn" role="status">
            This run was made in the page. It is not the trial that the report was written for.{" "}
            <button type="button" onClick={() => setRecording(props.recording)}>
              Back to the original
            </button>
          </p>
        )}
        <Verdict timeline={timeline} view={view} onMoment={goTo} onJump={jumpInStory} />
        {props.why !== null && !changed && <WhyPanel why={props.why} view={view} onJump={jumpTo} />}
        <section class="timeline" aria-label="Timeline" ref={lanes}>
          <Toolbar timeline={timeline} view={view} />
          <PartitionChoice timeline={timeline} partition={partition} onPartition={choose} />
          <Lanes
            id="lanes"
            key={recording.trial.fingerprint}
            title="Timeline of the trial"
            timeline={timeline}
            view={view}
            partition={partition}
            onPartition={choose}
          />
          <Legend />
        </section>
        {recording.charts && <Charts timeline={timeline} charts={recording.charts} view={view} />}
        <GroupLanes timeline={timeline} view={view} partition={partition} />
        <div class={tab === "compare" ? "columns wide" : "columns"}>
          <section class="panel" aria-label="Closer">
            <div class="tabs" role="tablist">
              {TABS.map(([id, label]) => (
                <button
                  key={id}
                  id={`tab-${id}`}
                  type="button"
                  role="tab"
                  aria-selected={tab === id}
                  aria-controls="tab-panel"
                  onClick={() => setTab(id)}
                >
                  {label}
                </button>
              ))}
            </div>
            <div id="tab-panel" role="tabpanel" aria-labelledby={`tab-${tab}`}>
              {tab === "messages" && (
                <Messages timeline={timeline} view={view} recording={recording} />
              )}
              {tab === "cause" && <CausePanel onJump={jumpTo} timeline={timeline} view={view} />}
              {tab === "way" && <WayPanel timeline={timeline} view={view} />}
              {tab === "search" && <SearchPanel timeline={timeline} view={view} />}
              {tab === "run" && (
                <RunPanel
                  recording={props.recording}
                  onShow={setRecording}
                  onCompare={(run) => {
                    setOther(run);
                    setTab("compare");
                    setCompared(run);
                  }}
                />
              )}
              {tab === "compare" && (
                <ComparePanel
                  timeline={timeline}
                  other={other}
                  view={view}
                  partition={partition}
                  onPartition={choose}
                />
              )}
            </div>
          </section>
          <StatePanel
            timeline={timeline}
            view={view}
            onOffset={(offset) => {
              view.set({ offset });
              if (tab !== "way") setTab("way");
            }}
          />
        </div>
      </main>
    </>
  );
}

/**
 * Picks the initial tab: a comparison if there are two runs, a rerun if the URL has changes,
 * otherwise the causes if anything went wrong.
 */
function firstTab({ recording, other }: AppProps): Tab {
  if (other !== null) return "compare";
  const changes = changesFromHash(location.hash, recording);
  if (changes !== null && isChanged(changes, recording)) return "run";
  return recording.finding !== null ? "cause" : "messages";
}

interface MessagesProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
  readonly recording: Recording;
}

function Messages({ timeline, view, recording }: MessagesProps) {
  const [loading, setLoading] = useState<string | null>(null);
  const load = async () => {
    setLoading("simulates…");
    try {
      const input = inputOf(noChanges(recording), recording);
      view.set({ window: await simulateWindow(input, view.cursor), message: null, hovered: null });
      setLoading(null);
    } catch (error) {
      setLoading((error as Error).message);
    }
  };
  return (
    <SpaceTime
      key={recording.trial.fingerprint}
      timeline={timeline}
      view={view}
      onLoad={load}
      loading={loading}
    />
  );
}
