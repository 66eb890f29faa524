/** A list of events, each of which moves the cursor to its time. */
import type { JSX } from "preact";
import type { Moment } from "../recording/format.ts";
import { Fold } from "./fold.tsx";
import { plural, seconds } from "./format.ts";
import { useView } from "./use-view.ts";
import type { Selection, ViewModel } from "./view-model.ts";

export interface ListedEvent extends Moment {
  readonly tone?: "fault" | "harm" | undefined;
}

export interface JumpProps {
  readonly view: ViewModel;
  readonly onJump: (at: number, selection?: Selection) => void;
}

interface EventListProps extends JumpProps {
  readonly events: readonly ListedEvent[];
  /** If there are more events, the earlier ones are folded away. */
  readonly limit?: number;
}

export function EventList({ events, limit = Infinity, view, onJump }: EventListProps): JSX.Element {
  useView(view, () => String(events.find(({ at }) => at === view.cursor)?.at));
  if (events.length > limit) {
    return (
      <>
        <Fold state={view.state} name={`before-${events.at(-1)?.at}`} class="further">
          <summary>{plural(events.length - limit, "earlier event")}</summary>
          <EventList events={events.slice(0, -limit)} view={view} onJump={onJump} />
        </Fold>
        <EventList events={events.slice(-limit)} view={view} onJump={onJump} />
      </>
    );
  }
  return (
    <ol class="events">
      {events.map(({ at, description, tone }, i) => (
        <li key={i} class={tone}>
          <button type="button" aria-current={at === view.cursor} onClick={() => onJump(at)}>
            <span class="time">{seconds(at, 3)}</span> <span>{description}</span>
          </button>
        </li>
      ))}
    </ol>
  );
}
