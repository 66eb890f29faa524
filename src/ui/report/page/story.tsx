/** The story of a loss or a violation, with which a trial's report opens. */
import type { JSX } from "preact";
import type { RecordedTrial } from "../recording/format.ts";
import { EventList, type JumpProps, type ListedEvent } from "./event-list.tsx";
import { seconds } from "./format.ts";

interface StoryProps extends JumpProps {
  readonly trial: RecordedTrial;
}

export function Story({ trial: { story, phases }, ...jump }: StoryProps): JSX.Element | null {
  if (story.length === 0) return null;
  const load = phases.find(({ name }) => name === "chaos");
  const events = story.map(({ at, description, faults, lost }): ListedEvent => {
    if (lost !== undefined) return { at, description, tone: "harm" };
    return { at, description, tone: faults.length > 0 ? "fault" : undefined };
  });
  return (
    <nav class="story panel" aria-label="Story">
      <EventList events={events} {...jump} />
      <p class="note">
        Select a line to see it in the timeline.
        {load &&
          ` A scenario's times count from the start of the load, at ${seconds(load.from, 3)}.`}
      </p>
    </nav>
  );
}
