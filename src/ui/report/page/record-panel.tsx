/** The panel that shows the trace of one offset, as `trial explain --record` prints it. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { RecordEvent, RecordVersion } from "../../../analysis/explain/record-tracer.ts";
import { formatTransfer } from "../../../analysis/summary/format-transfers.ts";
import {
  formatEffect,
  formatFate,
  formatRecord,
  formatRecordEvent,
  formatTraceHeadline,
  recordFields,
} from "../record-text.ts";
import { seconds } from "./format.ts";
import { mainRecord } from "./subject.ts";
import type { Timeline } from "./timeline.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

interface RecordPanelProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
}

export function RecordPanel(props: RecordPanelProps): JSX.Element {
  if (props.timeline.partitions.length === 0) return <p class="note">This trial has no topic.</p>;
  return <Trace {...props} />;
}

function Trace({ timeline, view }: RecordPanelProps): JSX.Element {
  useView(view, () => `${view.partition} ${view.offset} ${view.cursor}`);
  const { partition } = view;
  const main = useMemo(() => mainRecord(timeline, partition), [timeline, partition]);
  // The field stays empty while the user replaces its number.
  const [isEdited, setEdited] = useState(false);
  const offset = view.offset ?? (isEdited ? null : (main?.offset ?? null));
  const trace = useMemo(
    () => (offset === null ? null : timeline.trail(partition).trace(offset)),
    [timeline, partition, offset],
  );
  return (
    <div class="record">
      <p class="filters">
        <label>
          offset{" "}
          <input
            type="number"
            min={0}
            id="record-offset"
            value={offset ?? ""}
            onBlur={() => setEdited(false)}
            onInput={({ currentTarget: { value } }) => {
              setEdited(true);
              const typed = Math.max(0, Math.floor(Number(value)));
              view.state.adjust({
                offset: value === "" || !Number.isSafeInteger(typed) ? null : typed,
              });
            }}
          />
        </label>
        of {timeline.recording.partitions[partition]}
        {offset === main?.offset && `: ${main.reason}`}
      </p>
      {trace === null && (
        <p class="note">
          {main === null
            ? "The load wrote nothing to this partition."
            : "Type an offset, or choose one in the table of logs."}
        </p>
      )}
      {trace?.lives.length === 0 && (
        <p class="note">Nothing was ever written at offset {offset}.</p>
      )}
      {trace !== null && trace.lives.length > 0 && (
        <div class="trace">
          <h2>{formatTraceHeadline(trace)}</h2>
          {trace.lives.map((version, i) => (
            <Version key={i} version={version} view={view} />
          ))}
          {trace.effect && <Field label="result" text={formatEffect(trace.effect)} />}
          {trace.transfer && <Field label="result" text={formatTransfer(trace.transfer)} />}
        </div>
      )}
    </div>
  );
}

function Field({ label, text }: { readonly label: string; readonly text: string }): JSX.Element {
  return (
    <p class="field">
      <span class="muted">{label}</span> <span>{text}</span>
    </p>
  );
}

interface VersionProps {
  readonly version: RecordVersion;
  readonly view: ViewModel;
}

function Version({ version, view }: VersionProps): JSX.Element {
  return (
    <div class={`version ${version.fate}`}>
      <h3>
        <code>{formatRecord(version)}</code>
      </h3>
      {recordFields(version).map(([label, text]) => (
        <Field key={label} label={label} text={text} />
      ))}
      <table class="steps" aria-label="What happened to it">
        <tbody>
          {version.events.map((event, i) => (
            // Identical events can occur at the same time, so use the index as the key.
            <tr key={i} class={event.at <= view.cursor ? undefined : "later"}>
              <td>
                <button type="button" class="link" onClick={() => view.moveTo(event.at)}>
                  {seconds(event.at)}
                </button>
              </td>
              <th scope="row">{event.node}</th>
              <td class={toneOf(event, version)}>{formatRecordEvent(event)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <Field label="fate" text={formatFate(version)} />
    </div>
  );
}

/** No step of a record that was lost or aborted looks like a success. */
function toneOf({ kind }: RecordEvent, { fate, transaction }: RecordVersion): string | undefined {
  if (["failed", "truncated", "not-recovered", "transaction-aborted"].includes(kind)) return "bad";
  const isSafe =
    (fate === "kept" || fate === "deleted") && (transaction ?? "committed") === "committed";
  return isSafe && (kind === "committed" || kind === "acknowledged") ? "good" : undefined;
}
