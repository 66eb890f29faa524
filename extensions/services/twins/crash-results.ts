/** What each enumerated crash of a campaign gave. */

import { cellOutcome } from "../../../src/campaign/overlaps/grid-results.ts";
import type { CrashResult, CrashTally } from "../../../src/campaign/results/targets.ts";
import type { TrialSummary } from "../../../src/campaign/workers/task.ts";
import { type Crash, formatStep } from "../../../src/scenario/applications/crashes.ts";

export class CrashResults implements CrashTally {
  readonly cells: CrashResult[] = [];

  plan(scenario: string, crashes: readonly Crash[]): void {
    for (const { seed, step, kind } of crashes) {
      const cell = { scenario, seed, application: step.application, step: formatStep(step), kind };
      this.cells.push({ ...cell, result: "not-run", reached: null });
    }
  }

  add(trial: TrialSummary): void {
    const index = this.cells.findIndex(
      ({ scenario, seed }) => scenario === trial.scenario && seed === trial.seed,
    );
    const cell = this.cells[index];
    if (cell !== undefined && !trial.rerun?.isExtra)
      this.cells[index] = { ...cell, ...cellOutcome(trial) };
  }

  get untested(): CrashResult[] {
    return this.cells.filter(({ result }) => result === "not-run" || result === "not-reached");
  }

  get hasReachedTooFew(): boolean {
    return this.untested.length > 0;
  }
}
