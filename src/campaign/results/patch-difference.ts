/** What a journal records about the first difference between a patched and an unpatched trial. */

import type { Micros } from "../../sim/index.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";

/** An event of a trace, without its content. */
export interface EventHeader {
  readonly at: Micros;
  /** A message type such as `Fetch.response`, or the kind of an observation. */
  readonly name: string;
  readonly node: string;
  /** The receiver of a message. A state change has none. */
  readonly to?: string;
}

export interface FieldDifference {
  /** For example `responses[0].partitions[1].highWatermark`. */
  readonly path: string;
  readonly unpatched: unknown;
  readonly patched: unknown;
}

/** In order of rank. An `added` event is only in the patched run, and a `missing` one only in the other. */
export const EVENT_KINDS = ["content", "added", "missing", "timing"] as const;

export interface EventDifference extends EventHeader {
  readonly kind: (typeof EVENT_KINDS)[number];
  readonly fields: readonly FieldDifference[];
  /** The decoded event in each run, or null if that run lacks it. */
  readonly unpatched: { readonly at: Micros; readonly value: unknown } | null;
  readonly patched: EventDifference["unpatched"];
  /** When an earlier event differed in timing, which may be all that caused this difference. */
  readonly shiftedAt?: Micros;
}

export type PatchDifference =
  | EventDifference
  /** With `internal`, the fingerprints differ, but no message or state does. */
  | { readonly kind: "none" | "internal" }
  /** The runs parted before any changed method ran. */
  | { readonly kind: "unrelated"; readonly at: Micros }
  | { readonly kind: "incomparable"; readonly reason: string };

/** Runs a trial, and compares it with the same trial on another backend. */
export type RunCompared = (options: TrialOptions) => {
  readonly result: TrialResult;
  readonly firstDifference: PatchDifference;
};
