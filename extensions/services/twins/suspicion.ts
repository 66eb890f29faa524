/** What the searches for a second effect take, and what they return. */
import type { Difference } from "../host/comparison/differences.ts";
import type { Entry } from "../host/comparison/end-state.ts";
import { isPartOfTime } from "../host/comparison/quantities.ts";
import type { ServiceRun } from "./service-run.ts";
import type { Attempt, Witnesses } from "./witnesses.ts";

export interface Suspicion {
  /**
   * What the twins have shown, which alone decides the result.
   *
   * - `shown`: a second effect is the only explanation, so the trial fails.
   * - `undecided`: it may be a second effect or not, so the trial is inconclusive.
   * - `harmless`: the difference has another explanation, which `text` gives.
   */
  readonly basis: "shown" | "undecided" | "harmless";
  readonly field: Difference;
  readonly text: string;
}

export function isHarmless({ basis }: Suspicion): boolean {
  return basis === "harmless";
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
