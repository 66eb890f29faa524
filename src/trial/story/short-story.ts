/** Selects the events of a story on a screen: the faults that matter, and the steps that led to the harm. */
import type { NarratedEvent } from "../events.ts";
import { mostImportant } from "./budget.ts";

/** The most events that a story has without `--verbose`. */
export const STORY_EVENTS = 8;

/** A trial with more faults than this has many. */
const FEW_FAULTS = 3;

/** A short story has all of the operator's actions if there are at most this many. */
const FEW_OPERATIONS = 5;

/** Further events would be an arbitrary sample of a trial with more faults. */
const AMONG_MANY_FAULTS = 5;

/** The steps that explain a harm may exceed a smaller budget, up to this number. */
const MOST_ESSENTIAL = 6;

/** Returns the selected events in time order. */
export function shortStory(narrative: readonly NarratedEvent[], budget: number): NarratedEvent[] {
  const events = narrative.filter(({ brief }) => brief !== "");
  const faults = events.filter(({ kind }) => kind === "fault");
  const essential = events.filter(({ isEssential }) => isEssential);
  const operations = events.filter(({ kind, isMinor }) => kind === "operation" && !isMinor);
  const kept = new Set([
    ...(operations.length <= FEW_OPERATIONS ? operations : []),
    ...events.filter(({ isRelevant }) => isRelevant),
    ...mostImportant(essential, Math.max(budget, MOST_ESSENTIAL)),
  ]);
  const room = faults.length <= FEW_FAULTS ? budget : Math.min(budget, AMONG_MANY_FAULTS);
  const others = events.filter(isContextOf(essential, events)).filter((event) => !kept.has(event));
  for (const event of mostImportant(others, Math.max(0, room - kept.size))) kept.add(event);
  return events.filter((event) => kept.has(event));
}

/** Once the faults behind a harm are known, other faults add nothing to its story. */
function isContextOf(
  essential: readonly NarratedEvent[],
  events: readonly NarratedEvent[],
): (event: NarratedEvent) => boolean {
  const [first] = essential;
  if (first === undefined || !essential.some(({ kind }) => kind === "fault")) return () => true;
  const isOfLoss = essential.some(({ lost }) => lost !== undefined);
  const hasMany = events.filter(({ kind }) => kind === "fault").length > FEW_FAULTS;
  const ends = [...essential, ...events.filter(({ kind }) => kind === "harm")];
  const end = Math.max(...ends.map(({ at }) => at));
  return ({ kind, at }) => {
    if (kind === "fault" || (kind === "rejection" && isOfLoss)) return false;
    return !hasMany || (first.at <= at && at <= end);
  };
}

export function inBrief(event: NarratedEvent): NarratedEvent {
  return { ...event, description: event.brief ?? event.description };
}
