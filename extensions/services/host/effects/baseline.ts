/** A run without faults, and which application may have caused what in it. */
import type { EffectRules } from "../../../../src/scenario/applications/effects-schema.ts";
import type { Scenario } from "../../../../src/scenario/scenario.ts";
import type { ApplicationActivity } from "../application-activity.ts";
import type { KeyWrite } from "../neighbors/service-host.ts";
import type { Item } from "./items.ts";
import type { Printed } from "./printed.ts";
import type { Trail } from "./trails.ts";

export interface Baseline {
  readonly items: readonly Item[];
  /** Every line with an ID or an error, including those that are not among the `items`. */
  readonly output: readonly Printed[];
  /** Every write to Redis, including those that are not among the `items`. */
  readonly keyWrites: readonly KeyWrite[];
  readonly applications: readonly ApplicationActivity[];
  readonly readers: EffectRules["readers"];
  /** The applications that have written to a database since the first input. */
  readonly databaseWriters: readonly string[];
  readonly isComplete: (trail: Trail) => boolean;
  /** True if the inputs of each kind differ only in their IDs. */
  readonly isUniform: boolean;
}

export function hasUniformInputs({ apps, producers, http }: Scenario): boolean {
  const varies = /\{\{\s*(any|number)\b/.test(JSON.stringify([producers, http?.requests]));
  const isOwnLoad =
    producers.length + (http?.requests.length ?? 0) === 0 || apps.some(({ load }) => load);
  return !varies && !isOwnLoad && producers.every(({ value }) => value !== undefined);
}

/** Topics for inputs that could not be processed. */
export const DEAD_LETTERS = /^topic .*(\b|_)(dlt|dlq|dead.?letters?)([._-]|$)/i;
/** Topics for inputs that will be tried again. */
export const RETRIES = /^topic .*(\b|_)retry(\b|_)/i;
/** The topics that Kafka Streams keeps for itself. */
export const STATE = /-(changelog|repartition)$/;
/** The first and last inputs may differ from the rest. */
export const NEARLY_ALL = 0.9;

export const recordsIn = ({ items }: Baseline, topic: string): Item[] =>
  items.filter(({ position }) => position?.topic === topic);

/** Rows, calls and keys do not say who made them, so any application with a neighbor may have. */
export function mayCause({ name, kafka, neighbors }: ApplicationActivity, place: string): boolean {
  if (place.startsWith("output of ")) return place === `output of ${name}`;
  if (place.startsWith("topic ")) return kafka.written.has(place.slice("topic ".length));
  return neighbors.length > 0;
}

/** The places in a trail where a reader of the topic may have acted on its record. */
export function reactionsOf(
  { databaseWriters }: Baseline,
  reader: ApplicationActivity,
  topic: string,
  trail: Trail,
): string[] {
  const records = trail.at(`topic ${topic}`);
  const from = Math.min(...records.map(({ at }) => at ?? 0));
  const mayWriteRows = databaseWriters.length === 0 || databaseWriters.includes(reader.name);
  // A record's time is 0 if the application has given it a date in the past.
  const isReaction = ({ kind, at }: Item): boolean =>
    kind !== "request" && (at === null ? mayWriteRows : at === 0 || at >= from);
  return [...trail.items].flatMap(([place, items]) =>
    records.length > 0 && items !== records && mayCause(reader, place) && items.some(isReaction)
      ? place
      : [],
  );
}
