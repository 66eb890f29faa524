/** Runs one twin in a worker, and reduces its result to what the experiments read. */

import { type FailureFile, failureFile } from "../../analysis/replay/failure-file.ts";
import { whyDecisionUnreached } from "../../analysis/replay/recorded-situation.ts";
import { headlineOf } from "../../analysis/summary/headline.ts";
import { type Twin, twinOptions } from "../../analysis/twins/twin.ts";
import type { RealKafka } from "../../cluster/backend.ts";
import { namesIn, parseTarget } from "../../faults/targets.ts";
import { type FailedRequirement, failed } from "../../scenario/requirement.ts";
import { amountOf, type Work, workOf } from "../../trial/failure/amounts.ts";
import { unmetDemands } from "../../trial/failure/requirements.ts";
import { findSought, type Sought } from "../../trial/failure/sought.ts";
import {
  demandsOn,
  failedApartFromBugs,
  forbiddenLossToBugs,
  type Question,
  withUnmet,
} from "../../trial/gate/question.ts";
import { firedFaults } from "../../trial/judge/warnings.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import { proceduresIn } from "../../trial/procedures/procedures.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import { runTrial, Trial } from "../../trial/trial.ts";
import { loadProperty, type PropertyFile } from "../files/property-file.ts";
import { TOOL } from "../version.ts";
import { type RecordedProperty, recheckProperty } from "./property-recheck.ts";

/** What makes a variation fail, apart from a violation. */
export interface Conditions extends Question {
  /** The waivers of known Kafka bugs. */
  readonly bugs: readonly string[];
  /** The checks that fail even if a waiver covers their finding. */
  readonly checks?: readonly string[];
  readonly property?: RecordedProperty | undefined;
  /** The decisions of a variant that a variation must reach to count. */
  readonly decisions?: readonly string[] | undefined;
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
  /** The nodes that they hit. Absent for a variation. */
  readonly targets?: readonly string[];
  /** True if a procedure gave up, or was cut short by the end of the load. Absent for a variation. */
  readonly isUnfinished?: boolean;
  /** Present if a variation failed. */
  readonly failure?: {
    readonly headline: string;
    readonly file: FailureFile;
    /** True if it only shows the recorded known bug again, with no harm that fails a command. */
    readonly isAllowed: boolean;
  };
}

export function runTwinTask(
  { twin, sought, code }: TwinTask,
  backend: Pick<TrialOptions, "cluster" | "extensions">,
): TwinResult {
  const property = code && loadProperty(code);
  const options = twinOptions(twin, backend);
  const trial = new Trial({ ...options, ...(property && { own: property.own }) });
  const result = trial.run();
  const outcome = { ...result.outcome, partitions: [], outages: [] };
  const fired = firedFaults(result);
  const common = { outcome, work: workOf(result), faults: fired.length };
  if ("kind" in sought) {
    const found = findSought(sought, result, property?.predicate);
    const amount = amountOf(sought, result, Boolean(found));
    const targets = [...new Set(fired.flatMap(({ target }) => namesIn(parseTarget(target))))];
    const isUnfinished = (proceduresIn(trial.world)?.unfinished.length ?? 0) > 0;
    return { ...common, isHarmed: found && true, amount, targets, isUnfinished };
  }
  return { ...common, ...judgeVariation(sought, options, result) };
}

function judgeVariation(
  conditions: Conditions,
  options: TrialOptions,
  result: TrialResult,
): Pick<TwinResult, "isHarmed" | "failure"> {
  const { property, decisions = [] } = conditions;
  const isHeld = result.verdict === "held";
  // A replay has admitted the property's copy before it tries any variation.
  const recheck =
    property && isHeld
      ? recheckProperty(
          property,
          result,
          (own) => runTrial({ ...options, own }),
          () => true,
        )
      : null;
  const headline = failureUnder(conditions, result) ?? recheck?.failure?.message;
  if (headline === undefined) {
    const isReached = whyDecisionUnreached(decisions, result) === null;
    return { isHarmed: isHeld && isReached && !recheck?.isUnknown ? false : null };
  }
  const file = {
    ...failureFile(result, TOOL, [], process.cwd()),
    ...(recheck?.failure && { property: recheck.failure }),
  };
  const isAllowed =
    isHeld && !recheck?.failure && failedConditions(conditions, result).length === 0;
  return { isHarmed: true, failure: { headline, file, isAllowed } };
}

/** Describes how the trial fails, or returns null if it does not. */
export function failureUnder(
  { bugs, ...conditions }: Conditions,
  result: TrialResult,
): string | null {
  const hasBug = result.outside.some(({ waiver }) => bugs.includes(waiver));
  if (result.verdict === "violated" || hasBug) return headlineOf(result);
  return failedConditions(conditions, result)[0]?.reason ?? null;
}

/** Returns the unmet demands, or else the first finding of the conditions' checks, and any loss to a bug. */
export function failedConditions(
  conditions: Omit<Conditions, "bugs">,
  result: TrialResult,
): FailedRequirement[] {
  const unmet = withUnmet(
    unmetDemands(demandsOn(conditions, result), result),
    failedApartFromBugs(conditions, result),
  );
  const finding = result.outside.find(
    ({ check, bug }) => conditions.checks?.includes(check) && !(bug && conditions.allowKnownBugs),
  );
  const ofCheck =
    unmet.length > 0 || finding === undefined
      ? []
      : [failed({ kind: "check", name: finding.check }, `${finding.check}: ${finding.observed}`)];
  return [...unmet, ...ofCheck, ...forbiddenLossToBugs(conditions, result)];
}
