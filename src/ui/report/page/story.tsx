/** The story with which a trial's report opens. It is the one that the terminal tells. */
import type { JSX } from "preact";
import type { NarratedEvent } from "../../../trial/events.ts";
import { omissionLines } from "../../../trial/story/budget.ts";
import { inBrief, STORY_EVENTS, shortStory } from "../../../trial/story/short-story.ts";
import type { Recording } from "../recording/format.ts";
import { EventList, type JumpProps, type ListedEvent } from "./event-list.tsx";
import { seconds } from "./format.ts";

interface StoryProps extends JumpProps {
  readonly recording: Recording;
}

/** Returns every event of the story, as `--verbose` tells it. */
export function narrativeOf({ summary, trial }: Recording): readonly NarratedEvent[] {
  return summary.rows.find(({ role }) => role === "story")?.narrative ?? trial.narrative;
}

export function listed({ at, description, kind, lost }: NarratedEvent): ListedEvent {
  if (lost !== undefined || kind === "finding") return { at, description, tone: "harm" };
  return { at, description, tone: kind === "fault" ? "fault" : undefined };
}

export function Story({ recording, ...jump }: StoryProps): JSX.Element | null {
  const narrative = narrativeOf(recording);
  const shown = shortStory(narrative, STORY_EVENTS);
  if (shown.length === 0) return null;
  const load = recording.trial.phases.find(({ name }) => name === "chaos");
  return (
    <nav class="story panel" aria-label="Story">
      <EventList events={shown.map(inBrief).map(listed)} {...jump} />
      <p class="note">
        {omissionLines(narrative, shown).map((line) => `${line} `)}
        Select a line to see it in the timeline. The tab Cause has the whole story.
        {load &&
          ` A scenario's times count from the start of the load, at ${seconds(load.from, 3)}.`}
      </p>
    </nav>
  );
}
