/** The panel for rerunning a trial with another seed, other settings or edited faults. */
import { useState } from "preact/hooks";
import type { Recording } from "../recording/format.ts";
import { type Changes, isChanged, noChanges, replaysPlan } from "./changes.ts";
import { FaultLists } from "./fault-lists.tsx";
import { grouped } from "./format.ts";
import { Badge } from "./header.tsx";
import type { LinkedState } from "./link.ts";
import { SummaryRows } from "./summary.tsx";
import { useRerun } from "./use-result.ts";
import { useView } from "./use-view.ts";
import { copyText } from "./verdict.tsx";
import { OF_ONE_RUN, type ViewState } from "./view-state.ts";

export interface RunPanelProps {
  /** The file's own trial, to which the changes apply. */
  readonly original: Recording;
  readonly state: LinkedState<ViewState>;
}

export function RunPanel({ original: recording, state }: RunPanelProps) {
  useView(state, () => JSON.stringify([state.value.changes, state.value.hasRun]));
  const { changes, hasRun } = state.value;
  const { trial } = recording;
  const rerun = useRerun(recording, hasRun && trial.variantReport === undefined ? changes : null);
  const [typed, setTyped] = useState("");
  const [mistake, fail] = useState<string | null>(null);
  const change = (part: Partial<Changes>, how: "set" | "adjust" = "set"): void => {
    fail(null);
    // The previous result no longer matches the form.
    state[how]({ changes: { ...changes, ...part }, hasRun: false, tab: "run" });
  };
  /** Moves the typed setting into the changes. */
  const submit = (runs: boolean): void => {
    const set = runs && typed.trim() === "" ? changes.set : withSetting(changes.set, typed);
    fail(set === null ? "expected key=value, as in min.insync.replicas=2" : null);
    if (set === null) return;
    setTyped("");
    state.set({ changes: { ...changes, set }, hasRun: runs, tab: "run" });
  };
  const error = mistake ?? rerun.error;
  const running = hasRun && rerun.value === undefined && rerun.error === undefined;
  if (trial.variantReport !== undefined) {
    return (
      <p class="note">
        This page does not contain the code of {trial.variant}, so it cannot run the trial again.
        Use trial view with another --seed or --set.
      </p>
    );
  }
  return (
    <div class="run">
      {trial.real !== undefined && (
        <p class="note">This trial ran on real Kafka. Reruns in the page use the model.</p>
      )}
      <p class="filters">
        <label>
          seed{" "}
          <input
            id="run-seed"
            value={changes.seed}
            size={12}
            onInput={({ currentTarget: { value } }) => change({ seed: value }, "adjust")}
          />
        </label>
      </p>
      <FaultLists recording={recording} changes={changes} change={change} fail={fail} />
      <p class="note" id="run-kind">
        {replaysPlan(changes, recording)
          ? "This replays the recorded plan, as trial replay does. Its faults keep their nodes and times, even if another seed or setting moves a leader."
          : "This runs the scenario, as trial run does with this --seed and --set."}
      </p>
      <Settings
        changes={changes}
        change={change}
        text={typed}
        onText={setTyped}
        onSet={() => submit(false)}
      />
      <p class="filters">
        <button
          type="button"
          id="run-again"
          class="main"
          aria-disabled={running}
          onClick={() => submit(true)}
        >
          {running ? "Running…" : "Run"}
        </button>
        <button
          type="button"
          onClick={() => {
            setTyped("");
            change(noChanges(recording));
          }}
        >
          No changes
        </button>
        <button type="button" onClick={() => copyText(state.url)}>
          Copy link
        </button>
        <span class="muted">
          {grouped(trial.events)} events in the original run. The URL records your changes.
        </span>
      </p>
      {error !== undefined && (
        <p class="note bad" role="alert">
          {error}
        </p>
      )}
      {rerun.value !== undefined && mistake === null && (
        <OutcomeCard outcome={rerun.value} original={recording} state={state} />
      )}
    </div>
  );
}

/** Returns null unless the text has the form `key=value`. */
function withSetting(set: Changes["set"], text: string): Changes["set"] | null {
  const equals = text.indexOf("=");
  if (equals <= 0) return null;
  const entry = { key: text.slice(0, equals).trim(), value: text.slice(equals + 1).trim() };
  return [...set.filter(({ key }) => key !== entry.key), entry];
}

interface SettingsProps {
  readonly changes: Changes;
  readonly change: (part: Partial<Changes>) => void;
  readonly text: string;
  readonly onText: (text: string) => void;
  readonly onSet: () => void;
}

function Settings({ changes, change, text, onText, onSet }: SettingsProps) {
  return (
    <div class="settings">
      <p class="filters">
        <input
          id="run-set"
          aria-label="Setting"
          placeholder="min.insync.replicas=2"
          value={text}
          onInput={(e) => onText(e.currentTarget.value)}
          onKeyDown={(e) => {
            if (e.key === "Enter") onSet();
          }}
        />
        <button type="button" id="run-set-add" onClick={onSet}>
          Set
        </button>
        {changes.set.map(({ key, value }) => (
          <button
            key={key}
            type="button"
            class="chip"
            title="Remove"
            onClick={() => change({ set: changes.set.filter((one) => one.key !== key) })}
          >
            {key}={value} ×
          </button>
        ))}
      </p>
    </div>
  );
}

interface OutcomeProps extends RunPanelProps {
  readonly outcome: Recording;
}

function OutcomeCard({ outcome, original, state }: OutcomeProps) {
  const { trial, summary } = outcome;
  const { changes, show } = state.value;
  const same = trial.fingerprint === original.trial.fingerprint;
  const remark = isChanged(changes, original) ? ", so the changes had no effect on its events" : "";
  return (
    <div class="outcome" id="outcome" role="status">
      <p>
        <Badge {...summary} /> <b>{summary.headline}</b>
      </p>
      <p>
        <span class="mono" data-fingerprint={trial.fingerprint}>
          {trial.fingerprint}
        </span>
        {same ? ` (identical to the original run${remark})` : ""}
      </p>
      <SummaryRows rows={outcome.summary.rows} />
      <p class="muted">
        {grouped(trial.events)} events, {grouped(trial.counts.acknowledged)} acknowledged,{" "}
        {grouped(trial.counts.failed)} failed, {grouped(trial.counts.indeterminate)} indeterminate
      </p>
      <p class="filters">
        <button
          type="button"
          id="show-run"
          onClick={() => state.set({ ...OF_ONE_RUN, show: changes, compare: null })}
        >
          Show this run
        </button>
        <button
          type="button"
          id="compare-run"
          onClick={() =>
            state.set({ ...(show && OF_ONE_RUN), show: null, compare: changes, tab: "compare" })
          }
        >
          Compare with the original
        </button>
      </p>
    </div>
  );
}
