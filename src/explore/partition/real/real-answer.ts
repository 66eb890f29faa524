/** What real Kafka has shown on paths of the search. It is plain data, which `--json` prints as `real`. */
import type { UntestedRequirement } from "../../../scenario/requirement.ts";
import type { ChangeCoverage } from "../../../trial/judge/change-coverage.ts";
import type { Verdict } from "../../../trial/result.ts";
import type { Picture } from "../../../trial/steps/pictures.ts";
import type { CounterexampleStep } from "../../engine/answer.ts";

/** The first state in which real Kafka and the search differ. */
export interface StateDifference {
  /** The number of steps before it, which is 0 after the setup. */
  readonly afterSteps: number;
  readonly search: string;
  readonly kafka: string;
  /** The search's counterpart of the `after` of that step. */
  readonly expected: Picture;
}

/** A path on which real Kafka has violated a check, has differed from the search, or could not be checked. */
export interface RealFinding {
  readonly description: string;
  /** With real Kafka's states. They end at the `difference`, if there is one. */
  readonly steps: readonly CounterexampleStep[];
  readonly difference: StateDifference | null;
  /** The path of its failure file, or null if none could be written. */
  readonly file: string | null;
}

export interface RealAnswer {
  /** `held` means that every path that was taken agreed. The paths are a sample. */
  readonly verdict: Verdict;
  /** A release, or the folder of its jars. */
  readonly kafka: string;
  /** Why the verdict is not `held`, or null. */
  readonly reason: string | null;
  /** Why the verdict is `unknown`, with the change that would let the paths be tested. */
  readonly untested: readonly UntestedRequirement[];
  readonly finding: RealFinding | null;
  readonly paths: { readonly taken: number; readonly agreed: number };
  readonly agreedSteps: number;
  /** The pairs of a kind of step and a decision's outcome: on agreed steps, and on all candidate paths. */
  readonly outcomes: { readonly covered: number; readonly known: number };
  /** By name, the number of paths that ended early because a known bug made a server exit. */
  readonly endedByBugs: { readonly [bug: string]: number };
  /** Null without a patch or a base. */
  readonly changeCoverage: ChangeCoverage | null;
}
