/**
 * One shrinking attempt: runs a case and reports whether the target finding occurs.
 *
 * The trial stops at the first matching finding. This is sound because findings are classified when
 * they are made, so running the case to completion yields the same finding. A failure that is not
 * the finding of a check needs the whole trial.
 */

import type { PublicFinding } from "../../checks/finding.ts";
import { requestsIn } from "../../checks/znodes/counts.ts";
import type { FaultPlan } from "../../faults/plan.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import type { Micros } from "../../sim/index.ts";
import { ofCheck, type TrialFinding } from "../../trial/failure/findings.ts";
import { findSought, isSoughtCheck } from "../../trial/failure/sought.ts";
import { publicFieldsOf } from "../../trial/failure/trial-finding.ts";
import type { ReviewOption } from "../../trial/options.ts";
import type { TrialPhase, TrialResult } from "../../trial/result.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import { mayBeViolatedOnReview } from "../../trial/variant/participant.ts";
import { applyTiming } from "../twins/twin.ts";
import type { Case } from "./case.ts";
import { type Leads, leadsOf } from "./leads.ts";
import { watchPlacement } from "./placement.ts";
import { type Kept, needsWholeTrial, type ShrinkTarget, soughtByTarget } from "./target.ts";

export interface Outcome {
  readonly trial: Trial;
  /** With the `duration` that its load had. */
  readonly scenario: Scenario;
  readonly finding: PublicFinding;
  /** Identifies the failure in other trials. */
  readonly sought: Kept;
  /** When the trial ended: at the finding, or at completion for checks that run at the end. */
  readonly endedAt: Micros;
  /** The phase in which the finding was made, or null if it came from the final checks. */
  readonly phase: TrialPhase["name"] | null;
  /** When the load started. A case's times are relative to this. */
  readonly loadFrom: Micros;
  /** Records sent plus nonempty polls before the finding, excluding the final reads. */
  readonly operations: number;
  /** The initial replica assignment of each partition, by topic. */
  readonly placement: ReadonlyMap<string, readonly number[][]>;
  /** Writes the finding's story, which takes time. */
  readonly leads: () => Leads;
}

export interface AttemptOptions {
  readonly variant: string | null;
  readonly backend?: Pick<TrialOptions, "cluster" | "startDate" | "extensions" | "own">;
  readonly target: ShrinkTarget;
  /** The failure that the trial must have. Without one, the worst finding of the target counts. */
  readonly sought?: Kept;
  readonly maxEvents: number;
  readonly lastPhase: "chaos" | "final reads";
}

export interface Attempted {
  /** Null if the finding did not occur. */
  readonly outcome: Outcome | null;
  readonly events: number;
}

export interface Finished extends Pick<Outcome, "trial" | "placement"> {
  readonly result: TrialResult;
}

interface Input {
  readonly scenario: ResolvedScenario;
  readonly seed: string;
  /** Explicit faults at absolute times, or null to use the scenario's. */
  readonly plan: FaultPlan | null;
}

export function attemptCase({ scenario, seed, timing }: Case, options: AttemptOptions): Attempted {
  return attemptInput(
    { scenario: { scenario, drawn: [] }, seed, plan: null },
    options,
    ({ world }) => applyTiming(world, timing),
  );
}

/** `watch` is called before the trial starts. */
export function attemptInput(
  input: Input,
  options: AttemptOptions,
  watch?: (trial: Trial) => void,
): Attempted {
  const { target } = options;
  const isWhole = needsWholeTrial(target);
  let first: PublicFinding | undefined;
  let ended = false;
  let placement: Outcome["placement"] = new Map();
  const review: ReviewOption = {
    needsReview: (found) => isWhole || mayBeViolatedOnReview(target.check, found),
  };
  const trial: Trial = new Trial({
    ...options.backend,
    ...review,
    scenario: input.scenario,
    seed: input.seed,
    plan: input.plan,
    variant: options.variant,
    lastPhase: options.lastPhase,
    limits: { maxEvents: options.maxEvents },
    stopAt(finding, clause, name) {
      if (isWhole || finding.check !== target.check || clause !== target.clause) return false;
      if (options.sought && !isSoughtCheck(options.sought, finding, name ?? null)) return false;
      first ??= finding;
      return !ended;
    },
    onWorld: (started) => {
      placement = watchPlacement(started.view);
      watch?.(started);
    },
  });
  const result = trial.run();
  ended = true;
  return judged({ trial, result, placement }, options, first);
}

/** `first` is the finding at which the trial stopped, if the target does not need all of it. */
export function judged(
  { trial, result, placement }: Finished,
  options: AttemptOptions,
  first?: PublicFinding,
): Attempted {
  const { target } = options;
  const isWhole = needsWholeTrial(target);
  const sought = options.sought ?? soughtByTarget(target, result);
  const atEnd = sought && isWhole ? findAtEnd(sought, target, result) : undefined;
  const finding = isWhole ? atEnd && labeled(atEnd, target) : first;
  if (sought === undefined || finding === undefined)
    return { outcome: null, events: result.events };
  const last = trial.phases[trial.phases.length - 1];
  const online = !isWhole && finding.at >= (last?.from ?? 0) && finding.at === trial.world.now;
  const phase = online && last !== undefined && last.name !== "final reads" ? last.name : null;
  const boot = trial.phases[0];
  const outcome: Outcome = {
    trial,
    scenario: result.scenario,
    finding,
    sought,
    endedAt: trial.world.now,
    phase,
    loadFrom: boot?.to ?? 0,
    operations: operationsOf(trial) + (result.znodes ? requestsIn(result.znodes) : 0),
    placement,
    leads: () => leadsOf(result, atEnd ?? ofCheck(finding)),
  };
  return { outcome, events: result.events };
}

/** A trial that was cut short cannot replace one that settled, and a waiver must still show. */
function findAtEnd(
  sought: Kept,
  target: ShrinkTarget,
  result: TrialResult,
): TrialFinding | undefined {
  const { clause, predicate } = target;
  const hasClause = clause === null || result.outside.some((waived) => waived.clause === clause);
  const found =
    result.verdict === sought.verdict && hasClause && findSought(sought, result, predicate);
  return found || undefined;
}

function labeled(found: TrialFinding, { check, clause }: ShrinkTarget): PublicFinding {
  return { ...publicFieldsOf(clause === null ? found : (found.waived ?? found)), check };
}

function operationsOf(trial: Trial): number {
  let count = 0;
  for (const { f, type, final } of trial.recorder.ops) {
    if (f === "poll" ? type === "ok" && final !== true : type === "invoke" && f !== "assign") {
      count++;
    }
  }
  return count;
}
