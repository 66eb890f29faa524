/** What one search has found so far. It is plain data, so that it can pass between threads. */

import { failureFile, formatFailureFile } from "../../analysis/replay/failure-file.ts";
import { withTestedConditions } from "../../analysis/replay/untested-file.ts";
import { TOOL } from "../../campaign/version.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { DecisionCount } from "../../trial/variant/report.ts";
import type { AnswerRow, Counterexample } from "./answer.ts";
import type { Doubt } from "./doubts.ts";
import type { SamplePart, SampleReport, UnsavedFailure } from "./sought.ts";

export type { UnsavedFailure };

export interface Found extends Omit<Counterexample<string, unknown>, "file"> {
  /** Null for harm that a variant shares with Kafka. */
  readonly failure: UnsavedFailure | null;
}

/** A harmful path whose harm the full model has not shown. */
export interface Unconfirmed {
  readonly harm: string;
  readonly faults: number;
  readonly steps: readonly string[];
  /** The same path under timeouts that are never in the way, if the full model shows its harm then. */
  readonly untimed: Found | null;
}

export type RowPlan = Pick<AnswerRow, "damage" | "decides">;

export interface RowReport extends AnswerRow<Found> {
  readonly unconfirmed: readonly Unconfirmed[];
}

export interface Report {
  readonly rows: readonly RowReport[];
  /** The ordinary trials that are aimed at a variant. */
  readonly sample?: SampleReport;
  /** Some of the ordinary trials of the whole scenario. */
  readonly samplePart?: SamplePart;
  /** The turn of the bound at which the search refuted a variant, or null. */
  readonly refutedAt: number | null;
  /** Present just after a round of scouting, in a search that `endsLargeOthers`. */
  readonly round?: { readonly index: number; readonly refutes: boolean };
  /** True once the search has done all that a pass needs. */
  readonly isSufficient: boolean;
  readonly states: number;
  readonly comparedPaths: number;
  readonly decisions: readonly DecisionCount[];
  readonly doubts: readonly Doubt[];
  readonly notes: readonly string[];
  readonly provisos?: readonly string[];
}

/** The report of a search that has not started. */
export function emptyReport(rows: readonly RowPlan[], exhausted: number = -1): Report {
  return {
    rows: rows.map(({ damage, decides }) => ({
      damage,
      decides,
      exhausted,
      isComplete: false,
      counterexamples: [],
      ofKafka: [],
      unconfirmed: [],
    })),
    refutedAt: null,
    isSufficient: false,
    states: 0,
    comparedPaths: 0,
    decisions: [],
    doubts: [],
    notes: [],
  };
}

export function unsavedFailure(
  result: TrialResult,
  failOn: readonly string[],
  label: string,
): UnsavedFailure {
  const file = failureFile(result, TOOL, [], undefined, failOn);
  const text = formatFailureFile(withTestedConditions(file, result));
  return { label, variant: result.variant, text };
}
