/** The one function that decides a result. Commands, files and pages show its decision, and derive none. */
import type {
  FailedRequirement,
  Requirement,
  UntestedRequirement,
} from "../../scenario/requirement.ts";
import type { Status } from "../status.ts";

/** The requirement that no known bug loses a record. It is a part of every question. */
export const NO_LOSS_TO_BUGS: string = "no loss to a known bug";

export interface Evidence {
  /** What the checks found. For several trials, it is their worst status. */
  readonly status: Status;
  readonly requirements: readonly Requirement[];
  /** True if the scenario's `expect:` asks for that violation, or for that inconclusive result. */
  readonly isExpected?: boolean;
}

/** The answer to the user's question. */
export interface Decision {
  /** `failed` if only one of the user's requirements failed. Otherwise, it means what a trial's status means. */
  readonly status: Status | "failed";
  readonly exitCode: 0 | 1 | 2;
  readonly failed: readonly FailedRequirement[];
  readonly untested: readonly UntestedRequirement[];
}

/** Only what was shown fails, and only what was tested passes. */
export function decide({ status, requirements, isExpected = false }: Evidence): Decision {
  const failed = requirements.filter((requirement) => requirement.state === "failed");
  const untested = requirements.filter((requirement) => requirement.state === "untested");
  const lists = { failed, untested };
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
