/** Lists everything that the user's question requires of one trial, and what became of it. */
import { isUnder } from "../../checks/waivers/table.ts";
import {
  ASPECTS,
  type Aspect,
  BOOT,
  bearingOn,
  type FailedRequirement,
  failed,
  GUARANTEED,
  met,
  type Requirement,
  untested,
} from "../../scenario/requirement.ts";
import {
  conditionsFor,
  conditionsIn,
  type Demands,
  expectationName,
  metCondition,
  type Unmet,
  unmetDemands,
} from "../failure/requirements.ts";
import type { TrialResult } from "../result.ts";
import { aspectsOf, cutPlan, untestedConditions } from "./conditions.ts";
import { conditionName, type Decision, decide } from "./decide.ts";
import { conditionFigures } from "./figures.ts";
import { lossToBugs, undividedConditions, withoutBugHarm } from "./known-bugs.ts";

/** What the command line and the scenario ask, beyond the scenario's own faults and settings. */
export interface Question extends Demands {
  /** `--allow-known-bugs`, which excuses their harm under conditions too. */
  readonly allowKnownBugs?: boolean | undefined;
  /** True if the scenario is one of ours. */
  readonly isShipped?: boolean | undefined;
}

type Result = Omit<TrialResult, "history">;

/** Every question has the conditions of the trial's own scenario too. */
export function conditionsOf(
  { failOn }: Question,
  { scenario }: Pick<Result, "scenario">,
): string[] {
  return conditionsFor(scenario, failOn);
}

/** Returns the conditions that the trial meets, but that do not fail it because of `--allow-known-bugs`. */
export function excusedConditions(question: Question, result: Result): string[] {
  if (question.allowKnownBugs !== true) return [];
  const failOn = conditionsOf(question, result);
  const excused = withoutBugHarm(result);
  return unmetDemands({ failOn }, result)
    .flatMap(({ condition }) => condition ?? [])
    .filter((condition) => metCondition(condition, excused) === null);
}

/** Returns the demands that can fail this trial. */
export function demandsOn(question: Question, result: Result): Demands {
  const excused = excusedConditions(question, result);
  const failOn = conditionsOf(question, result).filter((condition) => !excused.includes(condition));
  return { failOn, expected: question.expected };
}

/** The conditions that fail although known bugs are allowed. Their reasons have only the other harm. */
export function failedApartFromBugs(question: Question, result: Result): FailedRequirement[] {
  const rest = question.allowKnownBugs ? withoutBugHarm(result) : result;
  if (rest === result) return [];
  return conditionsIn(conditionsOf(question, result))
    .filter((condition) => metCondition(condition, result) !== null)
    .flatMap((condition) => metCondition(condition, rest) ?? [])
    .map(failedDemand);
}

/** Adds the unmet demands to the requirements. One that is among those as failed keeps its reason. */
export function withUnmet<Other extends Requirement>(
  unmet: readonly Unmet[],
  requirements: readonly Other[],
): (Other | FailedRequirement)[] {
  const demands = unmet.map(failedDemand);
  const reworded = (demand: FailedRequirement): Other | FailedRequirement =>
    requirements.find(({ name, state }) => name === demand.name && state === "failed") ?? demand;
  const others = requirements.filter(({ name }) => !demands.some((one) => one.name === name));
  return [...demands.map(reworded), ...others];
}

export function failedDemand({ check, observed }: Unmet): FailedRequirement {
  return failed({ kind: "condition", name: check }, observed);
}

/** What the question is about. An untested setting counts only if it bears on one of these. */
export function aspectsOfQuestion({ failOn = [] }: Question): Aspect[] {
  return [...GUARANTEED, ...aspectsOf(failOn)];
}

/**
 * The requirements that only the whole result shows, whatever they bear on. A campaign tests the demands
 * later, on its summary of the trial, so they are not among these.
 */
export function requirementsBesideDemands(question: Question, result: Result): Requirement[] {
  // Nothing else can be tested before the cluster boots, whatever the scenario's clients are.
  if (result.requirements.some(({ name }) => name === BOOT)) return [...result.requirements];
  return [
    ...forbiddenLossToBugs(question, result),
    ...failedApartFromBugs(question, result),
    ...(question.allowKnownBugs ? undividedConditions(result, question.failOn) : []),
    ...result.requirements,
    ...untestedConditions(conditionsOf(question, result), result),
    ...untestedExpectations(question, result),
  ];
}

/** Only the expectation that nothing goes wrong needs the whole plan. */
function untestedExpectations(
  { expected = {}, isShipped }: Question,
  result: Result,
): Requirement[] {
  const fields = [
    ...(expected.status === "passed" ? [expectationName("status")] : []),
    ...(expected.outside?.length === 0 ? [expectationName("outside")] : []),
  ];
  const lack = fields.length === 0 || isShipped ? null : cutPlan(ASPECTS, result);
  if (lack === null) return [];
  return fields.map((name) =>
    untested(
      { kind: "condition", name },
      { ...lack, reason: `${name} cannot be tested, because ${lack.reason}` },
    ),
  );
}

export function requirementsOf(question: Question, result: Result): Requirement[] {
  const others = bearingOn(
    aspectsOfQuestion({ failOn: conditionsOf(question, result) }),
    requirementsBesideDemands(question, result),
  );
  const listed = withUnmet(unmetDemands(demandsOn(question, result), result), others);
  if (listed.some(({ name }) => name === BOOT)) return listed;
  const held = conditionsOf(question, result)
    .map((condition) => met({ kind: "condition", name: conditionName(condition) }))
    .filter(({ name }) => !listed.some((other) => other.name === name));
  return [...listed, ...held];
}

/** `others` are the requirements that the command has tested itself. */
export function decideTrial(
  question: Question,
  result: Result,
  others: readonly Requirement[] = [],
): Decision {
  return decide({
    status: result.status,
    requirements: [...others, ...requirementsOf(question, result)],
    isExpected: question.expected?.verdict === result.verdict,
    figures: conditionFigures(conditionsOf(question, result), result),
  });
}

export function forbiddenLossToBugs(question: Question, result: Result): FailedRequirement[] {
  return allowsBugs(question, result) ? [] : lossToBugs(result, expectedBugs(question, result));
}

/** A shipped search is there to find new bugs, and a variant is judged only by the harm that it caused. */
function allowsBugs({ allowKnownBugs, isShipped, expected }: Question, result: Result): boolean {
  const isSearch = result.drawn.length > 0 || result.scenario.nemesis !== undefined;
  return (
    allowKnownBugs === true ||
    expected?.status === "known-bug" ||
    result.variant !== null ||
    (isShipped === true && isSearch)
  );
}

function expectedBugs({ expected }: Question, { outside, scenario }: Result): string[] {
  const codes = [...(expected?.outside ?? []), ...scenario.expect.outside];
  return outside
    .filter((finding) => codes.some((code) => isUnder(finding, code)))
    .flatMap(({ bug }) => bug?.name ?? []);
}
