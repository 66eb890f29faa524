/** Finds out whether a finished trial fails a property, and whether that refutes its claim. */

import * as fc from "fast-check";
import type { Requirement } from "../../scenario/requirement.ts";
import { hasWaits } from "../../scenario/validation/waits.ts";
import { PATIENCE } from "../../trial/failure/conditions.ts";
import { harmFindings, ofCheck, type TrialFinding } from "../../trial/failure/findings.ts";
import { formatLost, HARMS } from "../../trial/failure/harms.ts";
import {
  FailedCheck,
  failedInvariant,
  type PropertyFailure,
  RETURNED_FALSE,
  thrownByPredicate,
} from "../../trial/failure/property.ts";
import { predicateSignature } from "../../trial/failure/property-code.ts";
import { signatureOf } from "../../trial/failure/signature.ts";
import { isLoss } from "../../trial/judge/losses.ts";
import { firedFaults } from "../../trial/judge/warnings.ts";
import { mainFigureOf } from "../../trial/outcome/harm-names.ts";
import type { TrialResult } from "../../trial/result.ts";
import { NOT_COMPARED } from "../../trial/variant/report.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { messageShape } from "../../util/message-shape.ts";
import { UnevaluatedCheck, unevaluatedWith } from "../assert-checks.ts";
import { DAMAGE, damageOf, ruledOutBy } from "../ruled-out-damage.ts";
import type { FailedCode } from "./counterexample.ts";
import type { Attempt, Effectiveness } from "./effectiveness.ts";
import { bugsIn, withoutBugs } from "./known-bugs.ts";
import { isMistake } from "./mistakes.ts";
import { isPass } from "./options.ts";
import { harmReadBy, type ReadHarm } from "./predicate-reads.ts";
import type { TrialPredicate, TrialPropertyOptions } from "./property-options.ts";
import {
  describeUnmet,
  missedActionsOfFile,
  missedAttempts,
  missedOwnFaults,
  missingLayer,
  PredicateQuestions,
} from "./property-requirements.ts";
import { brokenConditions, unmeasuredConditions } from "./scenario/file-conditions.ts";
import type { Run, TrialRunner } from "./trial-runner.ts";

export interface Failure {
  /** Shrinking only accepts failures with the same signature. */
  readonly signature: string;
  readonly error: unknown;
  /** What the failure file must record. Null if a replay shows the failure by itself. */
  readonly property: PropertyFailure | null;
  /** The user's function that failed, unless a built-in check shows the failure too. */
  readonly code?: FailedCode | undefined;
  /** Set if no fault fired, no write succeeded, or a known bug kept the records from being read. */
  readonly isMiss?: true;
  /** Set if the user wrote the faults, and none took effect. They may in another run. */
  readonly isWrittenMiss?: true;
  /** Set if no record was damaged, but another run might show that. */
  readonly mayYield?: true;
  /** The known Kafka bug that left a replica without records, if no record was lost in the end. */
  readonly harmlessBug?: string | undefined;
  /** Set if these known bugs of Kafka are the only reason for the failure. */
  readonly knownBugs?: readonly string[];
}

/** What a predicate is called with. */
type Judged = Pick<Run, "result" | "generated">;

const NO_FAULT = "No fault fired, so the trial tested nothing. To accept that, set allowNoFaults.";
const NO_WRITE = "No write was acknowledged, so the trial tested nothing.";

export class FailureFinder {
  readonly #predicate: TrialPredicate;
  readonly #options: TrialPropertyOptions;
  readonly #runner: TrialRunner;
  readonly #effectiveness: Effectiveness;
  readonly questions = new PredicateQuestions();
  readonly #allowed = new WeakMap<TrialResult, Failure>();

  constructor(
    predicate: TrialPredicate,
    options: TrialPropertyOptions,
    runner: TrialRunner,
    effectiveness: Effectiveness,
  ) {
    this.#predicate = predicate;
    this.#options = options;
    this.#runner = runner;
    this.#effectiveness = effectiveness;
  }

  failureOf(run: Run): Failure | null {
    return this.claimFailure(run) ?? this.#accident(run);
  }

  /** Leaves out whether the trial tested what the user wrote. */
  claimFailure(run: Judged): Failure | null {
    const violation = this.#checkFailure(run.result);
    if (violation !== null) return violation;
    const failure = this.#predicateFailure(run);
    return failure && this.#apartFromKnownBugs(run, failure);
  }

  /** True if a run fails in this way, whether or not because of a known bug that is allowed. */
  hasFailure(run: Judged, { signature }: Failure): boolean {
    const first = this.#checkFailure(run.result) ?? this.#predicateFailure(run);
    if (first === null || first.signature === signature) return first !== null;
    const allowed = bugsIn(run.result, this.#options.allowKnownBugs);
    return allowed.length > 0 && this.#failureWithout(run, allowed)?.signature === signature;
  }

  /** The failure that a passing run would have had without the option `allowKnownBugs`. */
  allowedFailureOf({ result }: Judged): Failure | undefined {
    return this.#allowed.get(result);
  }

  /** Returns the failure that remains without the allowed bugs, and says if other known bugs explain it. */
  #apartFromKnownBugs(run: Judged, failure: Failure): Failure | null {
    const all = bugsIn(run.result, true);
    if (all.length === 0 || !this.#isKafkasToo(run, failure, all)) return failure;
    const allowed = bugsIn(run.result, this.#options.allowKnownBugs);
    const rest = allowed.length === 0 ? failure : this.#failureWithout(run, allowed);
    if (rest === null) {
      this.#allowed.set(run.result, { ...failure, knownBugs: allowed });
      return null;
    }
    const others = all.filter((bug) => !allowed.includes(bug));
    const isExplained = others.length > 0 && this.#failureWithout(run, all) === null;
    return isExplained ? { ...rest, knownBugs: others } : rest;
  }

  #failureWithout({ result, generated }: Judged, bugs: readonly string[]): Failure | null {
    return this.#predicateFailure({ result: withoutBugs(result, bugs), generated });
  }

  /** A variant can cause a known bug's harm where Kafka does not. */
  #isKafkasToo({ result, generated }: Judged, failure: Failure, bugs: readonly string[]): boolean {
    if (result.variant === null) return true;
    if (!this.#options.allowKnownBugs) return false;
    const onKafka = this.#runner.run(generated, { isOnKafka: true, twinOf: result });
    return bugsIn(onKafka.result, bugs).length === bugs.length && this.hasFailure(onKafka, failure);
  }

  /** The harm whose figures a failed predicate read, if the trial has exactly one such harm. */
  harmOf({ result, generated }: Run, { code, property }: Failure): ReadHarm {
    if (code !== this.#predicate) return property?.harm ? { harm: property.harm } : {};
    return harmReadBy((watched) => this.#predicate(watched, generated), result);
  }

  /** The earliest finding that a failure is about, or undefined if the predicate does not show which. */
  findingOf(run: Run, failure: Failure): TrialFinding | undefined {
    const { result } = run;
    const reported =
      result.violations[0] ?? result.outside.find(({ check }) => check === failure.property?.check);
    // The final checks see a loss long after it happened.
    if (reported !== undefined && !isLoss(reported)) return ofCheck(reported);
    const harm = reported === undefined ? this.harmOf(run, failure).harm : "loss";
    const findings = harm === undefined ? [] : harmFindings(harm, result);
    // A claim about outages usually has a limit, which the longest one exceeds.
    const [first] = harm === "outage" ? findings : findings.toSorted((a, b) => a.at - b.at);
    return first ?? (reported && ofCheck(reported));
  }

  #checkFailure(result: TrialResult): Failure | null {
    const [violation] = result.violations;
    if (violation !== undefined) {
      const own = this.#options.invariants?.find(({ name }) => name === violation.check);
      const property = own === undefined ? null : failedInvariant(violation);
      const owner = violation.isCustom ? "Your" : "The built-in";
      const message = property?.message ?? `${owner} check ${violation.check} failed.`;
      // Shrinking must not trade the harm of a variant for one whose cause is unknown.
      const cause = own === undefined ? (result.variantReport?.attributions[0]?.cause ?? "") : "";
      return {
        signature: signatureOf(violation, null) + cause,
        error: new Error(message),
        property:
          property && this.#runner.mistakes.has(violation.observed)
            ? { ...property, isInconclusive: true }
            : property,
        code: own?.attach,
      };
    }
    const hasPlan = this.#runner.hasScenarioFile || hasWaits(result.scenario);
    const [stuck] = hasPlan ? (result.outcome.stuckProcedures ?? []) : [];
    if (stuck !== undefined)
      return { signature: PATIENCE, error: new Error(stuck.description), property: null };
    const [broken] = brokenConditions(result, this.#options.allowKnownBugs);
    if (broken !== undefined) {
      const message = `The trial meets ${broken.condition}, which is in the scenario's failOn: ${broken.observed}`;
      return { signature: broken.check, error: new Error(message), property: null };
    }
    if (result.verdict !== "unknown") return null;
    const failure = { ...unproven(`The trial is inconclusive: ${result.why}`), property: null };
    return result.why === NOT_COMPARED ? { ...failure, mayYield: true } : failure;
  }

  #predicateFailure({ result, generated }: Judged): Failure | null {
    let verdict: unknown;
    try {
      verdict = this.#predicate(this.questions.watch(result, generated), generated);
    } catch (error) {
      if (fc.PreconditionFailure.isFailure(error)) throw error;
      return this.#thrown(error, result);
    }
    if (verdict instanceof Promise) {
      verdict.catch(() => {});
      throw new TypeError(
        "trialProperty: the predicate must be synchronous, but it returned a promise",
      );
    }
    return isPass(verdict, "trialProperty: the predicate")
      ? null
      : { ...refuted(RETURNED_FALSE), code: this.#predicate };
  }

  #thrown(error: unknown, result: TrialResult): Failure {
    const property = thrownByPredicate(firstLineOf(error));
    const causes = causesOf(error);
    const failed = causes.find((one) => one instanceof FailedCheck);
    if (failed !== undefined) {
      const { check } = failed.failure;
      // Shrinking must not trade real damage for a finding that harmed no record.
      const signature = `${check} ${damageOf(check, result)}`;
      const others = unevaluatedWith(failed);
      const recorded = { ...property, check, ...(others.length > 0 && { unevaluated: others }) };
      const failure = { signature, error, property: recorded };
      // A later leader can bring back the records that an earlier one lacked.
      const isHarmless = DAMAGE.every((harm) => result.outcome[mainFigureOf(harm)] === 0);
      if (!isHarmless || !ruledOutBy(check).includes("loss")) return failure;
      const bugs = result.outside.flatMap((one) => (one.check === check ? [one.bug?.name] : []));
      const harmlessBug = bugs.includes(undefined) ? undefined : bugs[0];
      return { ...failure, mayYield: true, harmlessBug };
    }
    const skipped = causes.find((one) => one instanceof UnevaluatedCheck);
    if (skipped !== undefined) return unevaluated(skipped, result);
    return {
      signature: predicateSignature(property),
      error,
      property: isMistake(error) ? { ...property, isInconclusive: true } : property,
      code: this.#predicate,
    };
  }

  /** What a run that passed had to test, and what became of that. Call it once for each run. */
  requirementsOf({ generated, result, attempts }: Run): Requirement[] {
    const { allowNoFaults, allowMisses } = this.#options;
    const required = this.#required(attempts);
    return [
      ...this.questions.requirementsOf(result, generated),
      ...unmeasuredConditions(result),
      ...this.#effectiveness.impossibleObservations(generated, this.#runner.observed),
      ...this.#effectiveness.futileOptions(required),
      ...missedAttempts(required),
      ...(allowMisses ? [] : missedActionsOfFile(generated, result)),
      ...(allowMisses || allowNoFaults ? [] : missedOwnFaults(generated, result)),
      ...missingLayer(generated, result),
    ];
  }

  #required(attempts: readonly Attempt[]): Attempt[] {
    const { allowNoFaults, allowMisses } = this.#options;
    return attempts.filter(({ type }) => !allowMisses && !(allowNoFaults && type === "fault"));
  }

  /** Returns a failure if the trial had no fault or no load. */
  #accident({ result, attempts }: Run): Failure | null {
    const faults = attempts.filter(({ type }) => type === "fault");
    const missed = missedAttempts(this.#required(faults));
    // A generated fault that was armed may miss by chance.
    const isTested =
      Boolean(result.ownFaults?.length) ||
      faults.some(({ origin, problem, isApplied }) =>
        origin === undefined ? problem === null : isApplied,
      );
    const idleness = this.idleness(result);
    if (isTested || missed.length === 0) return idleness;
    return { ...(idleness ?? unproven(describeUnmet(missed))), isWrittenMiss: true };
  }

  /** Returns a failure if the generated faults were armed, but none found anything to act on. */
  unfiredPlan({ attempts, result }: Run): Failure | null {
    const faults = attempts.filter(({ type }) => type === "fault");
    const isUnfired =
      faults.length > 0 &&
      faults.every(({ origin, hasFired }) => origin !== undefined && !hasFired);
    return isUnfired && !this.#options.allowNoFaults && !result.ownFaults?.length
      ? { ...unproven(NO_FAULT), isMiss: true }
      : null;
  }

  idleness(result: TrialResult): Failure | null {
    const { producers, transfers } = result.scenario;
    if ((producers.length > 0 || transfers !== undefined) && result.counts.acknowledged === 0)
      return { ...unproven(NO_WRITE), isMiss: true };
    if (
      !this.#options.allowNoFaults &&
      firedFaults(result).length === 0 &&
      !result.ownFaults?.length
    )
      return { ...unproven(NO_FAULT), isMiss: true };
    return null;
  }
}

/** The error and all that it wraps, since a predicate may rethrow an error with more context. */
function causesOf(error: unknown): readonly unknown[] {
  const causes = new Set([error]);
  for (const one of causes) {
    if (one instanceof Error && "cause" in one) causes.add(one.cause);
    if (one instanceof AggregateError) for (const part of one.errors) causes.add(part);
  }
  return [...causes];
}

export function refuted(message: string): Failure {
  return { signature: messageShape(message), error: new Error(message), property: { message } };
}

/** A failure that refutes nothing. */
export function unproven(message: string): Failure {
  return { ...refuted(message), property: { message, isInconclusive: true } };
}

/** The claim is refuted if the trial has the very damage that the check would have ruled out. */
function unevaluated(error: UnevaluatedCheck, result: TrialResult): Failure {
  const { check, message } = error;
  const checks = unevaluatedWith(error);
  const harm = damageOf(check, result);
  if (harm === undefined) {
    const failure = unproven(message);
    return {
      ...failure,
      property: { message, isInconclusive: true, unevaluated: checks },
      ...(ruledOutBy(check).length > 0 && { mayYield: true }),
      // A known bug can keep the cluster down, so that its logs cannot be read.
      ...(result.status === "known-bug" && result.outcome.unreadable > 0 && { isMiss: true }),
    };
  }
  const what = harm === "loss" ? formatLost(result.outcome) : HARMS[harm].observe(result, 0);
  const text = `The trial ended with ${what}. ${message}`;
  return {
    signature: `${check} ${harm}`,
    error: new Error(text),
    property: { message: text, unevaluated: checks, harm },
  };
}
