/** The one function that decides a result. Commands, files and pages show its decision, and derive none. */
import {
  BOOT,
  type FailedRequirement,
  type Requirement,
  type UntestedRequirement,
} from "../../scenario/requirement.ts";
import { PATIENCE } from "../conditions/kind.ts";
import type { Status } from "../status.ts";

/** The requirement that no known bug loses a record. It is a part of every question. */
export const NO_LOSS_TO_BUGS: string = "no loss to a known bug";

/** What a trial measured for one condition, or the worst that any trial of a campaign did. */
export interface ConditionFigure {
  /** As the user wrote it, such as `disk>85%`. */
  readonly condition: string;
  /** In a few words, such as `41.5%` or `none`. */
  readonly figure: string;
  /** Records, microseconds, a count, or a share from 0 to 1, depending on the condition. */
  readonly amount: number;
  /** True if it is above the condition's limit. */
  readonly isExceeded: boolean;
}

/** The name of a condition among the requirements. */
export function conditionName(condition: string): string {
  return condition === PATIENCE ? condition : `--fail-on ${condition}`;
}

/** Leaves out the figures of the conditions that were not tested, which would be too low. */
export function testedFigures(
  figures: readonly ConditionFigure[],
  requirements: readonly Requirement[],
): ConditionFigure[] {
  if (requirements.some(({ name }) => name === BOOT)) return [];
  const isUntested = ({ condition }: ConditionFigure): boolean =>
    requirements.some(
      ({ state, name }) => state === "untested" && name === conditionName(condition),
    );
  return figures.filter((figure) => figure.isExceeded || !isUntested(figure));
}

export interface Evidence {
  /** What the checks found. For several trials, it is their worst status. */
  readonly status: Status;
  readonly requirements: readonly Requirement[];
  /** True if the scenario's `expect:` asks for that violation, or for that inconclusive result. */
  readonly isExpected?: boolean;
  /** They are only passed on, and decide nothing. */
  readonly figures?: readonly ConditionFigure[];
}

/** The answer to the user's question. */
export interface Decision {
  /** `failed` if only one of the user's requirements failed. Otherwise, it means what a trial's status means. */
  readonly status: Status | "failed";
  readonly exitCode: 0 | 1 | 2;
  readonly failed: readonly FailedRequirement[];
  readonly untested: readonly UntestedRequirement[];
  /** The figures of the conditions that were tested. Absent if there are none. */
  readonly figures?: readonly ConditionFigure[];
}

/** Only what was shown fails, and only what was tested passes. */
export function decide(evidence: Evidence): Decision {
  const { status, requirements, isExpected = false } = evidence;
  const failed = requirements.filter((requirement) => requirement.state === "failed");
  const untested = requirements.filter((requirement) => requirement.state === "untested");
  const figures = testedFigures(evidence.figures ?? [], requirements);
  const lists = { failed, untested, ...(figures.length > 0 && { figures }) };
  if (status === "violated" && (!isExpected || failed.length > 0))
    return { status, exitCode: 1, ...lists };
  if (failed.length > 0) {
    const isOfBug = failed.every(({ name }) => name === NO_LOSS_TO_BUGS);
    return { status: isOfBug ? "known-bug" : "failed", exitCode: 1, ...lists };
  }
  if (untested.length > 0 || (status === "inconclusive" && !isExpected))
    return { status: "inconclusive", exitCode: 2, ...lists };
  return { status, exitCode: 0, ...lists };
}
