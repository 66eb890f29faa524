/** Lists the whole story, and the spans of each outage. */

import type { JSX } from "preact";
import {
  groupedOutages,
  type OutageGroup,
  shownSpans,
} from "../../../analysis/summary/format-outages.ts";
import { causesOf } from "../../../trial/outcome/outages/outages.ts";
import { briefly } from "../../../trial/phrases.ts";
import { EventList, type JumpProps, type ListedEvent } from "./event-list.tsx";
import { Fold } from "./fold.tsx";
import { plural } from "./format.ts";
import { listed, narrativeOf } from "./story.tsx";
import type { Timeline } from "./timeline.ts";

interface CauseProps extends JumpProps {
  readonly timeline: Timeline;
}

export function CausePanel({ timeline, view, onJump }: CauseProps): JSX.Element {
  const { recording } = timeline;
  const { finding, trial, partitions } = recording;
  const outages = groupedOutages(trial.outcome);
  const narrative = narrativeOf(recording);
  const partitionOf = ({ members, partition }: OutageGroup): string => {
    const selected = partitions[view.partition];
    return members.find((member) => member.partition === selected)?.partition ?? partition;
  };
  return (
    <div class="cause">
      {outages.map((outage, i) => (
        <Fold
          key={i}
          state={view.state}
          name={`outage-${i}`}
          class="outage-cause"
          startsOpen={i === 0}
        >
          <summary>
            No {outage.of} for {briefly(outage.to - outage.from)}{" "}
            <span class="muted">
              {namesIn(outage, "client")} on {namesIn(outage, "partition")}
            </span>
          </summary>
          <EventList
            events={outageSteps(outage)}
            view={view}
            onJump={(at) => onJump(at, { partition: partitionOf(outage) })}
          />
        </Fold>
      ))}
      {narrative.length > 0 && (
        <Fold
          state={view.state}
          name="story"
          class="whole-story"
          startsOpen={finding?.outage === undefined}
        >
          <summary>
            The whole story <span class="muted">{plural(narrative.length, "event")}</span>
          </summary>
          <EventList events={narrative.map(listed)} view={view} onJump={onJump} />
        </Fold>
      )}
      {finding === null && <p class="note">This trial has no failure or harm to explain.</p>}
    </div>
  );
}

function namesIn({ members }: OutageGroup, field: "client" | "partition"): string {
  return [...new Set(members.map((member) => member[field]))].join(", ");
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
