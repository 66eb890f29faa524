/** What a campaign must reach before its pass counts. The extension that sets a target keeps its tally. */
import type { Crash } from "../../scenario/applications/crashes.ts";
import type { ChangeCoverage } from "../../trial/judge/change-coverage.ts";
import type { CellOutcome } from "../overlaps/grid-results.ts";
import type { TrialSummary } from "../workers/task.ts";

/** The changed code of a patch. */
export interface ChangeTally {
  /** Returns false if the trial ran another version of the code, whose probes do not count. */
  add(executed: TrialSummary["executed"]): boolean;
  coverage(): ChangeCoverage;
}

/** The crashes that are enumerated for a scenario's steps. */
export interface CrashTally {
  readonly cells: readonly CrashResult[];
  /** The crashes that did not run, or missed their step. */
  readonly untested: readonly CrashResult[];
  readonly hasReachedTooFew: boolean;
  add(trial: TrialSummary): void;
}

export const NO_CRASHES: CrashTally = {
  cells: [],
  untested: [],
  hasReachedTooFew: false,
  add() {},
};

export interface CrashResult extends CellOutcome, Omit<Crash, "step"> {
  readonly scenario: string;
  readonly application: string;
  readonly step: string;
}
