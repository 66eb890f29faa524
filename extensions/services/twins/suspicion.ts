/** What the searches for a second effect take, and what they return. */
import type { Difference } from "../host/comparison/differences.ts";
import type { Entry } from "../host/comparison/end-state.ts";
import { isPartOfTime } from "../host/comparison/quantities.ts";
import type { ServiceRun } from "./service-run.ts";
import type { Attempt, Witnesses } from "./witnesses.ts";

/** The suspicions that made a trial inconclusive in 1.1.0. The list is closed, so a new kind only warns. */
type ReleasedDoubt = "other-count" | "other-repeat" | "other-shape" | "further-place";

export interface Suspicion {
  /** `shown` if the twins leave no other explanation. Only that fails a trial. */
  readonly basis: "shown" | "suspected";
  /** Makes the trial inconclusive, although the second effect is only suspected. */
  readonly doubt?: ReleasedDoubt;
  readonly field: Difference;
  readonly text: string;
}

export function isWarning({ basis, doubt }: Suspicion): boolean {
  return basis === "suspected" && doubt === undefined;
}

export function asWarning({ field, text }: Pick<Suspicion, "field" | "text">): Suspicion {
  return { basis: "suspected", field, text };
}

/** The name that users see, and the function that hides their private values. */
export interface Wording {
  label(name: string): string;
  mask(text: string): string;
}

/** A trial, and a twin that explains its state apart from noise. */
export interface Evidence {
  readonly trial: ServiceRun;
  readonly actual: readonly Entry[];
  readonly witness: Attempt;
  readonly witnesses: Witnesses;
  readonly wording: Wording;
}

/** The differences of one field, by owner. */
export type NoisyField = readonly [Difference, ...Difference[]];

/** The trial's entries in which a field differs. */
export function entriesOf({ place, owner }: Difference, { actual }: Evidence): Entry[] {
  return actual.filter((entry) => entry.place === place && entry.owner === owner);
}

/** Those of them that replace no earlier message, and in which the field is no part of a time. */
export function addedMessagesOf(field: Difference, evidence: Evidence): Entry[] {
  return entriesOf(field, evidence).filter(
    (message) => message.address === undefined && !isPartOfTime(field.path, message),
  );
}
