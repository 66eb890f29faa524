/** Test doubles: fake trial summaries, and a runner that returns them. */

import { statusOf } from "../../trial/judge/status-rules.ts";
import { formerLosses } from "../files/former-losses.ts";
import type { Batch, BatchRunner, SeedTask, TrialSummary } from "../workers/task.ts";

export function fakeTrial(
  scenario: string,
  task: Pick<SeedTask, "seed"> & Partial<SeedTask>,
  changes: Partial<TrialSummary> = {},
): TrialSummary {
  const trial = {
    scenario,
    seed: task.seed,
    known: task.known ?? false,
    verdict: "held" as const,
    coverage: null,
    requirements: [],
    warnings: [],
    why: null,
    outcome: null,
    error: null,
    violations: [],
    outside: [],
    goals: [],
    fingerprint: "0123456789abcdef",
    secondFingerprint: task.verify === true ? "0123456789abcdef" : null,
    events: 1000,
    virtualMicros: 2_000_000,
    wallMs: 2,
    failureFile: null,
    ...changes,
  };
  return { status: statusOf(trial), losses: formerLosses(trial), ...trial };
}

export class FakeRunner implements BatchRunner {
  readonly concurrency: number;
  readonly batches: Batch[] = [];
  readonly #run: (batch: Batch) => Promise<readonly TrialSummary[]>;

  constructor(concurrency: number, run: (batch: Batch) => Promise<readonly TrialSummary[]>) {
    this.concurrency = concurrency;
    this.#run = run;
  }

  run(batch: Batch): Promise<readonly TrialSummary[]> {
    this.batches.push(batch);
    return this.#run(batch);
  }

  async close(): Promise<void> {}
}
