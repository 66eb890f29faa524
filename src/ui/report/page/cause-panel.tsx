/** Lists the state changes that led to the finding, and the spans of each outage. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import {
  groupedOutages,
  type OutageGroup,
  shownSpans,
} from "../../../analysis/summary/format-outages.ts";
import type { PublicFinding } from "../../../checks/finding.ts";
import type { TrialFinding } from "../../../trial/failure/trial-finding.ts";
import { causesOf } from "../../../trial/outcome/outages/outages.ts";
import { briefly } from "../../../trial/phrases.ts";
import { causalPast, causes, nodesOfFinding } from "./causality.ts";
import { EventList, type JumpProps, type ListedEvent } from "./event-list.tsx";
import { plural } from "./format.ts";
import type { Timeline } from "./timeline.ts";

const STEPS_SHOWN = 12;

interface CauseProps extends JumpProps {
  readonly timeline: Timeline;
}

export function CausePanel({ timeline, ...jump }: CauseProps): JSX.Element {
  const { finding, trial } = timeline.recording;
  const outages = groupedOutages(trial.outcome);
  return (
    <div class="cause">
      {finding !== null && finding.outage === undefined && (
        <FindingSteps timeline={timeline} finding={finding} {...jump} />
      )}
      {outages.map((outage, i) => (
        <details key={i} class="outage-cause" open={i === 0}>
          <summary>
            No {outage.of} for {briefly(outage.to - outage.from)}{" "}
            <span class="muted">
              {namesIn(outage, "client")} on {namesIn(outage, "partition")}
            </span>
          </summary>
          <EventList events={outageSteps(outage)} {...jump} />
        </details>
      ))}
      {finding === null && <p class="note">This trial has no failure or harm to explain.</p>}
    </div>
  );
}

function namesIn({ members }: OutageGroup, field: "client" | "partition"): string {
  return [...new Set(members.map((member) => member[field]))].join(", ");
}

function FindingSteps({
  timeline,
  finding,
  ...jump
}: CauseProps & { readonly finding: TrialFinding }): JSX.Element {
  const partition = timeline.recording.partitions[jump.view.partition] ?? "";
  const { reported } = finding;
  const steps = useMemo(
    () => findingSteps(timeline, reported ?? finding, partition),
    [timeline, partition],
  );
  return (
    <details class="finding-cause" open>
      <summary>
        Before{" "}
        {reported === undefined ? `the finding (${finding.check})` : `${reported.check} failed`}{" "}
        <span class="muted">the faults and changes to {partition} that may have led to it</span>
      </summary>
      <EventList events={steps} limit={STEPS_SHOWN} {...jump} />
    </details>
  );
}

function findingSteps(
  timeline: Timeline,
  finding: PublicFinding,
  partition: string,
): ListedEvent[] {
  const nodes = nodesOfFinding(timeline, finding);
  const past = causalPast(timeline, timeline.recording.window, nodes, finding.at);
  const steps = causes(timeline, past, partition).map(
    ([at, node, { kind }, , description = ""]): ListedEvent =>
      kind.startsWith("Fault")
        ? { at, description, tone: "fault" }
        : { at, description: `${timeline.nodes[node]?.name}: ${description}` },
  );
  return [...steps, { at: finding.at, description: finding.observed, tone: "harm" }];
}

function outageSteps(outage: OutageGroup): ListedEvent[] {
  const { rejected, reported } = outage;
  const origins = causesOf(outage).flatMap(({ root, operation }) => [
    ...(root?.faults ?? []).map(({ at, kind, target }) => ({
      at,
      description: `${kind} ${target}`,
    })),
    ...(operation === undefined ? [] : [operation]),
  ]);
  const steps: ListedEvent[] = [
    ...origins.map((origin): ListedEvent => ({ ...origin, tone: "fault" })),
    ...shownSpans(outage, true).map(({ from, to, description }) => ({
      at: from,
      description: `for ${briefly(to - from)}, ${description}`,
    })),
    ...[...rejected, ...reported].map(
      ({ from, request, error, count, message }): ListedEvent => ({
        at: from,
        description: `${request} failed ${plural(count, "time")} with ${error}${message === undefined ? "" : `: ${message}`}`,
        tone: "harm",
      }),
    ),
  ];
  const distinct = new Map(steps.map((step) => [`${step.at} ${step.description}`, step]));
  return [...distinct.values()].sort((a, b) => a.at - b.at);
}
