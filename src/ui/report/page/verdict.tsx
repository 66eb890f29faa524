/** The top of a trial's report: the headline, the story, the summary, the findings and the commands to paste. */
import { useState } from "preact/hooks";
import { formatControlPlane } from "../../../analysis/summary/format-cluster.ts";
import type { PublicFinding } from "../../../checks/finding.ts";
import { historicalRelease } from "../../../scenario/cluster/historical.ts";
import { failsRun, type TrialFinding } from "../../../trial/failure/trial-finding.ts";
import { colorStatus } from "../../../trial/status.ts";
import type { Recording } from "../recording/format.ts";
import type { JumpProps } from "./event-list.tsx";
import { Fold } from "./fold.tsx";
import { grouped, plural, seconds } from "./format.ts";
import { Steps } from "./steps.tsx";
import { Story } from "./story.tsx";
import { mainPartition } from "./subject.ts";
import { SummaryRows } from "./summary.tsx";
import type { Timeline } from "./timeline.ts";

export interface VerdictProps extends JumpProps {
  readonly timeline: Timeline;
}

export function Verdict({ timeline, view, onJump }: VerdictProps) {
  const { recording } = timeline;
  const { finding, partitions } = recording;
  const { headline, rows } = recording.summary;
  const main = partitions[mainPartition(recording)] ?? null;
  const jump = { view, onJump: (at: number) => onJump(at, { partition: main }) };
  const onFinding = ({ at, topic, partition: index, offset = -1 }: PublicFinding): void => {
    const partition = `${topic}-${index}`;
    onJump(
      at,
      partitions.includes(partition) ? { partition, offset: offset < 0 ? null : offset } : {},
    );
  };
  return (
    <section class={`verdict ${colorStatus(recording.summary)}`} aria-labelledby="claim">
      <div class="claim">
        <h1 id="claim">{headline}</h1>
        {recording.stepTable && <Steps table={recording.stepTable} {...jump} />}
        {finding !== null && isOwnRequirement(finding) && (
          <Evidence finding={finding} onFinding={onFinding} />
        )}
        <Story recording={recording} {...jump} />
        <SummaryRows rows={rows.filter(({ role }) => role !== "story")} />
        <Findings view={view} recording={recording} onFinding={onFinding} />
      </div>
      <Facts recording={recording} />
    </section>
  );
}

/** The trial's own story and findings do not show what the user required of it. */
function isOwnRequirement(finding: TrialFinding): boolean {
  return failsRun(finding) && finding.kind !== "violation";
}

interface EvidenceProps {
  readonly finding: PublicFinding;
  readonly onFinding: (finding: PublicFinding) => void;
}

function Evidence({ finding, onFinding }: EvidenceProps) {
  return (
    <p class="evidence">
      <button type="button" class="at" onClick={() => onFinding(finding)}>
        {seconds(finding.at, 3)}
      </button>{" "}
      {finding.observed} <span class="check">{finding.check}</span>
    </p>
  );
}

function Findings({
  recording,
  view,
  onFinding,
}: { readonly recording: Recording } & Pick<JumpProps, "view"> & Pick<EvidenceProps, "onFinding">) {
  const { violations, outside } = recording.trial;
  const all = [...violations, ...outside];
  if (all.length === 0) return null;
  return (
    <Fold state={view.state} name="findings" class="further">
      <summary>{all.length === 1 ? "1 finding" : `${all.length} findings`}</summary>
      <ul>
        {all.map((finding) => (
          <li key={`${finding.check} ${finding.at} ${finding.observed}`}>
            <Evidence finding={finding} onFinding={onFinding} />
          </li>
        ))}
      </ul>
    </Fold>
  );
}

function Facts({ recording }: { readonly recording: Recording }) {
  const { trial, tool, commands } = recording;
  const { counts } = trial;
  const { cluster } = trial.scenario;
  const historical = trial.real === undefined ? historicalRelease(trial.scenario) : null;
  return (
    <div class="facts">
      <dl>
        <dt>scenario</dt>
        <dd title={trial.scenario.description}>{trial.scenario.name}</dd>
        <dt>cluster</dt>
        <dd>
          {formatControlPlane(cluster)}, {plural(cluster.brokers, "broker")}
        </dd>
        {historical !== null && <dt>behaves like</dt>}
        {historical !== null && <dd>{historical}</dd>}
        <dt>seed</dt>
        <dd class="mono">{trial.seed}</dd>
        {trial.variant !== null && <dt>variant</dt>}
        {trial.variant !== null && <dd class="mono">{trial.variant}</dd>}
        <dt>fingerprint</dt>
        <dd class="mono" id="fingerprint">
          {trial.fingerprint}
        </dd>
        <dt>run</dt>
        <dd>
          {grouped(trial.events)} events in {seconds(trial.virtualMicros, 1)} of virtual time
        </dd>
        <dt>records</dt>
        <dd>
          {grouped(counts.acknowledged)} acknowledged, {grouped(counts.failed)} failed,{" "}
          {grouped(counts.indeterminate)} indeterminate, {grouped(counts.polled)} polled
        </dd>
        <dt>tool</dt>
        <dd class="mono">
          {tool.version} ({tool.build})
        </dd>
      </dl>
      <ul class="commands" aria-label="Commands to paste">
        {commands.map(([label, command]) => (
          <Command key={label} label={label} command={command} />
        ))}
      </ul>
    </div>
  );
}

export function Command({ label, command }: { readonly label: string; readonly command: string }) {
  const [copied, setCopied] = useState(false);
  return (
    <li>
      <span class="label">{label}</span>
      <code>
        {/* Lines break between arguments, and not at the dashes of a flag. */}
        {command.split(/( )/).map((part, i) => (part === " " ? part : <span key={i}>{part}</span>))}
      </code>
      <button
        type="button"
        aria-label={`Copy the command: ${label}`}
        onClick={() => {
          copyText(command);
          setCopied(true);
          setTimeout(() => setCopied(false), 1500);
        }}
      >
        {copied ? "copied" : "copy"}
      </button>
    </li>
  );
}

/** Copies through a selection, because pages opened from disk may lack the clipboard API. */
export function copyText(text: string): void {
  const focused = document.activeElement as HTMLElement | null;
  const area = document.createElement("textarea");
  area.value = text;
  // At the end of the page, its selection would scroll there.
  area.style.cssText = "position: fixed; top: 0; opacity: 0";
  document.body.append(area);
  area.select();
  document.execCommand("copy");
  area.remove();
  focused?.focus({ preventScroll: true });
}
