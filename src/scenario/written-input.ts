/** Tells the faults and actions that the user wrote from those that were generated. */

import type { Fault } from "../faults/plan.ts";
import type { Micros } from "../sim/index.ts";
import type { Fields } from "./fields.ts";
import type { Drawn } from "./random/draw.ts";
import type { Needed } from "./requirement.ts";
import type { ScenarioFile } from "./scenario-file.ts";
import type { AdminEntry } from "./schema/admin-schema.ts";
import { DEFAULT_DURATION, type ParsedScenario } from "./schema/scenario-schema.ts";

/** Undefined for a generated entry. */
type Place = string | null | undefined;

/** Where the input has its faults and actions, as in `shop.yaml:7`. An entry from a `pick` has null. */
export interface WrittenInput {
  readonly faults: readonly Place[];
  readonly admin: readonly Place[];
  /** Null if the input has no `duration`. */
  readonly duration: string | null;
  /** Where it gives disks their size, by the key in `capacity`. Absent if it gives none. */
  readonly diskSizes?: { readonly [key: string]: { file: string; line: number | null } };
}

export interface Written<Entry> {
  readonly needed: Needed;
  readonly entry: Entry;
  readonly index: number;
  readonly place: string;
}

type Planned<Entry> = Pick<Written<Entry>, "entry" | "index">;

/** The part of a resolved scenario that this file reads. */
export interface Input {
  readonly scenario: ParsedScenario;
  readonly written?: WrittenInput | undefined;
  readonly isShipped?: boolean | undefined;
}

const GENERATORS = ["focus", "situation", "cell"];

/** `scenario` is the file with its overrides, before anything is generated. `given` has no defaults. */
export function writtenInput(
  scenario: ParsedScenario,
  file: ScenarioFile,
  drawn: readonly Drawn[],
  given: Fields,
): WrittenInput | undefined {
  const isDrawn = (...paths: string[]): boolean => drawn.some(({ path }) => paths.includes(path));
  // A property mixes written and generated input, and tells them apart itself.
  if (file.isGenerated || isDrawn(...GENERATORS)) return undefined;
  const placeOf = (...path: [string] | [string, number]): string => {
    const line = path[0] in file.value ? file.lineOf(path) : null;
    return line === null ? file.file : `${file.file}:${line}`;
  };
  const placesIn = (list: "faults" | "admin"): (string | null)[] =>
    scenario[list].map((_, i) => (isDrawn(list, `${list}[${i}]`) ? null : placeOf(list, i)));
  const duration = "duration" in given ? placeOf("duration") : null;
  const sizes = Object.entries(scenario.capacity ?? {})
    .filter(([, { disk }]) => disk?.size !== undefined)
    .map(([key]) => [
      key,
      { file: file.file, line: file.lineOf(["capacity", key, "disk", "size"]) },
    ]);
  const disks = sizes.length > 0 && { diskSizes: Object.fromEntries(sizes) };
  return { faults: placesIn("faults"), admin: placesIn("admin"), duration, ...disks };
}

export function writtenFaults({ scenario, written }: Input): Written<Fault>[] {
  const all = entriesOf("fault", "faults", scenario.faults, written?.faults);
  return all.filter(({ entry }) => entry.target !== "none");
}

export function writtenActions({ scenario, written }: Input): Written<AdminEntry>[] {
  return entriesOf("action", "admin", scenario.admin, written?.admin);
}

/** The written faults, and those that the seed has picked from the user's lists. Only the latter may miss. */
export function plannedFaults(input: Input): Planned<Fault>[] {
  const all = plannedIn(input.scenario.faults, input.written?.faults, input);
  return all.filter(({ entry }) => entry.target !== "none");
}

export function plannedActions(input: Input): Planned<AdminEntry>[] {
  return plannedIn(input.scenario.admin, input.written?.admin, input);
}

function plannedIn<Entry>(
  entries: readonly Entry[],
  places: readonly Place[] = [],
  { isShipped }: Input,
): Planned<Entry>[] {
  return entries.flatMap((entry, index) =>
    places[index] || (places[index] === null && !isShipped) ? { entry, index } : [],
  );
}

function entriesOf<Entry>(
  kind: Needed["kind"],
  list: string,
  entries: readonly Entry[],
  places: readonly Place[] = [],
): Written<Entry>[] {
  return entries.flatMap((entry, index) => {
    const place = places[index];
    return place ? { needed: { kind, name: `${list}[${index}]` }, entry, index, place } : [];
  });
}

/** Steps and rollouts decide for themselves how long the load lasts. */
export function isPacedBySteps({ steps, quorumSteps, rollout }: ParsedScenario): boolean {
  return (steps ?? quorumSteps ?? rollout) !== undefined;
}

/** True if the load may last longer than the default `duration`. */
export function isOpenEnded({ scenario, written }: Input): boolean {
  const isDefault = written?.duration === null && scenario.duration === DEFAULT_DURATION;
  return isDefault && !isPacedBySteps(scenario);
}

/** True if the fault ends by itself, at a time that is known when it begins. */
export function hasEnd({ duration }: Fault): boolean {
  return duration !== null;
}

/** The remedy for a written `duration` that has cut the plan short. */
export function withoutDuration(place: string): string {
  return `Remove duration (${place}), so that the load lasts until the plan has ended`;
}

/** The remedy for input that needs the load to last until `time`. */
export function longerLoad({ written }: Input, time: Micros): string {
  const duration = `${Math.floor(time / 1e7) * 10 + 20}s`;
  return written?.duration
    ? `Raise duration to ${duration} (${written.duration})`
    : `Set duration to ${duration}`;
}

/** The remedy for a procedure that the end of the load has cut short, and that needs until about `time`. */
export function wholePlan(input: Input, time: Micros): string {
  const place = input.written?.duration;
  return place ? withoutDuration(place) : longerLoad(input, time);
}
