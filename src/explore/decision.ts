/** Decides the result of a whole search, for the command and for the test API. */
import type { UntestedRequirement } from "../scenario/requirement.ts";
import { type Decision, decide } from "../trial/gate/decide.ts";
import type { Verdict } from "../trial/result.ts";
import { distinctBy } from "../util/group-by.ts";

/** An answer, or the result of the paths on real Kafka. */
interface Part {
  readonly verdict: Verdict;
  readonly untested: readonly UntestedRequirement[];
}

/** The decision on the question of a search. */
export interface SearchDecision extends Pick<Decision, "status" | "exitCode" | "untested"> {
  /** `held` for the exit code 0, `violated` for 1, and `unknown` for 2. */
  readonly verdict: Verdict;
}

const VERDICTS = ["held", "violated", "unknown"] as const;

export function decideSearch(parts: readonly Part[]): SearchDecision {
  const { status, exitCode, untested } = decide({
    status: parts.some(({ verdict }) => verdict === "violated") ? "violated" : "passed",
    requirements: distinctBy(
      parts.flatMap((part) => part.untested),
      ({ reason }) => reason,
    ),
  });
  return { status, exitCode, untested, verdict: VERDICTS[exitCode] };
}
