/** Selects the events of a narrative that fit a budget, and formats them. */
import { formatTime } from "../../sim/index.ts";
import { plural } from "../../util/numbers.ts";
import type { NarratedEvent, TrialPhase } from "../result.ts";

/** Returns at most `budget` events in time order, plus the marks of the user's own code. */
export function mostImportant(events: readonly NarratedEvent[], budget: number): NarratedEvent[] {
  const notable = events.filter(({ isMinor }) => !isMinor);
  const best = notable
    .filter(({ kind }) => kind !== "custom")
    .sort((a, b) => a.rank - b.rank)
    .slice(0, budget);
  return notable.filter((event) => event.kind === "custom" || best.includes(event));
}

/** Counts what a selection leaves out, so that it cannot be taken for everything that happened. */
export function omissionLines(
  events: readonly NarratedEvent[],
  shown: readonly NarratedEvent[],
): string[] {
  const told = new Set(shown);
  const omitted = events.filter((event) => !told.has(event));
  if (omitted.every(({ isMinor }) => isMinor)) return [];
  const counts = (["fault", "operation", "rejection"] as const).flatMap((kind) => {
    const { length } = omitted.filter((event) => event.kind === kind);
    return length === 0 ? [] : plural(length, kind);
  });
  const among = counts.length === 0 ? "" : `, including ${counts.slice(0, 2).join(" and ")}`;
  return [`(${plural(omitted.length, "event")} not shown${among})`];
}

/**
 * Times count from the boot, but a scenario's `at` counts from the `load`, so a story with faults says so.
 */
export function eventLines(events: readonly NarratedEvent[], load?: TrialPhase): string[] {
  const hasInput = events.some(({ kind }) => kind === "fault" || kind === "operation");
  const start =
    load && hasInput
      ? [{ at: load.from, description: "the load starts, which is 0s in the scenario" }]
      : [];
  const all = [...start, ...events].sort((a, b) => a.at - b.at);
  const width = formatTime(all.at(-1)?.at ?? 0).length;
  return all.map(
    ({ at, description }) => `${formatTime(at).padStart(width, "\u00a0")}\u00a0 ${description}`,
  );
}
