/** Runs one twin in a worker, and reduces its result to what the experiments read. */

import type { RealKafka } from "../../cluster/backend.ts";
import { amountOf, type Work, workOf } from "../../trial/failure/amounts.ts";
import { type Demands, unmetDemands } from "../../trial/failure/requirements.ts";
import { findSought, type Sought } from "../../trial/failure/sought.ts";
import { firedFaults } from "../../trial/judge/warnings.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { type FailureFile, failureFile } from "../../trial/replay/failure-file.ts";
import type { TrialResult } from "../../trial/result.ts";
import { headlineOf } from "../../trial/summary/headline.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { runTrial } from "../../trial/trial.ts";
import { type Twin, twinOptions } from "../../trial/twins/twin.ts";
import { loadProperty, type PropertyFile } from "../files/property-file.ts";
import { TOOL } from "../version.ts";

/** What makes a variation fail, apart from a violation. */
export interface Conditions extends Demands {
  /** The waivers of known Kafka bugs. */
  readonly bugs: readonly string[];
}

export interface TwinTask {
  readonly twin: Twin;
  readonly kafka: RealKafka | null;
  readonly sought: Sought | Conditions;
  /** The predicate or invariant that `sought` is about. */
  readonly code?: PropertyFile | undefined;
}

export interface TwinResult {
  /** Null if the run was inconclusive. */
  readonly isHarmed: boolean | null;
  /** Without its lists of partitions and outages. */
  readonly outcome: Outcome;
  /** How much of the sought harm it had. Absent for a variation. */
  readonly amount?: number;
  readonly work: Work;
  /** The number of faults that were injected. */
  readonly faults: number;
  /** Present if a variation failed. */
  readonly failure?: { readonly headline: string; readonly file: FailureFile };
}

export function runTwinTask(
  { twin, sought, code }: TwinTask,
  backend: Pick<TrialOptions, "cluster" | "extensions">,
): TwinResult {
  const property = code && loadProperty(code);
  const result = runTrial({
    ...twinOptions(twin, backend),
    ...(property && { own: property.own }),
  });
  const outcome = { ...result.outcome, partitions: [], outages: [] };
  const common = { outcome, work: workOf(result), faults: firedFaults(result).length };
  if ("kind" in sought) {
    const found = findSought(sought, result, property?.predicate);
    return { ...common, isHarmed: found && true, amount: amountOf(sought, result, Boolean(found)) };
  }
  const headline = failureUnder(sought, result);
  if (headline === null) return { ...common, isHarmed: result.verdict === "held" ? false : null };
  const file = failureFile(result, TOOL, [], process.cwd());
  return { ...common, isHarmed: true, failure: { headline, file } };
}

/** Describes how the trial fails, or returns null if it does not. */
export function failureUnder({ bugs, ...demands }: Conditions, result: TrialResult): string | null {
  const hasBug = result.outside.some(({ waiver }) => bugs.includes(waiver));
  if (result.verdict === "violated" || hasBug) return headlineOf(result);
  return unmetDemands(demands, result)[0]?.observed ?? null;
}
