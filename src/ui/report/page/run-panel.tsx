/** The panel for rerunning a trial with another seed, other settings or edited faults. */
import { useState } from "preact/hooks";
import { parseDuration, SECOND } from "../../../sim/time.ts";
import type { Recording } from "../recording/format.ts";
import { type Changes, isChanged, noChanges } from "./changes.ts";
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
            onInput={({ currentTarget: { value } }) =>
              // By default, a new seed also generates a new cluster and new faults.
              change({ seed: value, anew: value !== recording.trial.seed }, "adjust")
            }
          />
        </label>
        <label>
          <input
            type="checkbox"
            checked={changes.anew}
            onChange={() => change({ anew: !changes.anew })}
          />{" "}
          {recording.source === null
            ? "generate new faults from the seed, and keep the cluster"
            : "generate the cluster, settings and faults from the seed"}
        </label>
      </p>
      {!changes.anew && (
        <FaultList recording={recording} changes={changes} change={change} fail={fail} />
      )}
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

interface PartProps {
  readonly recording: Recording;
  readonly changes: Changes;
  readonly change: (part: Partial<Changes>) => void;
  /** Reports an invalid input. */
  readonly fail: (words: string) => void;
}

function FaultList({ recording, changes, change, fail }: PartProps) {
  const { faults } = recording.trial.plan;
  const steps = recording.stepTable?.rows.filter(({ isFault }) => isFault) ?? [];
  const ofSteps = steps.length > 0 && (
    <p class="note">
      Every rerun takes the scenario's steps, which have these faults:{" "}
      {steps.map(({ description }) => description).join("; ")}.
    </p>
  );
  if (faults.length === 0) return ofSteps || <p class="note">No faults in this trial.</p>;
  const words = new Map(
    recording.faults.map(({ fault, description }) => [JSON.stringify(fault), description]),
  );
  return (
    <ul class="fault-list" aria-label="Faults">
      {faults.map((fault, i) => {
        const off = changes.off.includes(i);
        const moved = changes.moved.find(([number]) => number === i);
        const description = words.get(JSON.stringify(fault)) ?? `${fault.kind} ${fault.target}`;
        return (
          <li key={i} class={off ? "off" : ""}>
            <label>
              <input
                type="checkbox"
                checked={!off}
                onChange={() =>
                  change({
                    off: off
                      ? changes.off.filter((number) => number !== i)
                      : [...changes.off, i].sort((a, b) => a - b),
                  })
                }
              />{" "}
              {description}
            </label>{" "}
            at{" "}
            <input
              size={10}
              aria-label={`When: ${description}`}
              value={secondsText(moved?.[1] ?? fault.at)}
              disabled={off}
              onChange={({ currentTarget }) => {
                const at = parseDuration(currentTarget.value);
                const others = changes.moved.filter(([number]) => number !== i);
                if (at === null) {
                  fail(`expected a time such as 12.3s, found "${currentTarget.value}"`);
                  currentTarget.value = secondsText(moved?.[1] ?? fault.at);
                } else change({ moved: at === fault.at ? others : [...others, [i, at]] });
              }}
            />
          </li>
        );
      })}
    </ul>
  );
}

/** Formats a time without rounding. */
function secondsText(at: number): string {
  return `${at / SECOND}s`;
}

/** Returns null unless the text has the form `key=value`. */
function withSetting(set: Changes["set"], text: string): Changes["set"] | null {
  const equals = text.indexOf("=");
  if (equals <= 0) return null;
  const entry = { key: text.slice(0, equals).trim(), value: text.slice(equals + 1).trim() };
  return [...set.filter(({ key }) => key !== entry.key), entry];
}

interface SettingsProps extends Pick<PartProps, "changes" | "change"> {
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
