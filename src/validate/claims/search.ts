/**
 * Searches for counterexamples over seeds 1 to N of several scenarios, on any batch runner.
 *
 * The result is independent of the number of workers, because the smallest failing seed is reported
 * and later trials are not counted.
 */
import type { ScenarioSource } from "../../campaign/library.ts";
import { OutcomeSum, type OutcomeSummary } from "../../campaign/results/outcome-sum.ts";
import type { BatchRunner, TrialSummary } from "../../campaign/workers/task.ts";
import type { Override } from "../../scenario/overrides.ts";

export interface SearchJob<Found> {
  readonly source: ScenarioSource;
  readonly overrides: readonly Override[];
  /** Returns how a trial contradicts the claim, or null. */
  readonly judge: (trial: TrialSummary) => Found | null;
}

export interface SearchOutcome<Found> {
  /** Trials up to and including the counterexample, or all of them if there was none. */
  readonly trials: number;
  /** How many of those ended without a verdict. */
  readonly unknown: number;
  /** The message of the first internal error, if any. */
  readonly error: string | null;
  readonly found: { readonly seed: string; readonly what: Found } | null;
  /** The effect on the data in these trials. */
  readonly outcome: OutcomeSummary;
}

export interface SearchOptions {
  readonly seeds: number;
  readonly runner: BatchRunner;
  readonly onTrial?: () => void;
  /** Polled before each batch. Returning true ends the search with the results so far. */
  readonly stopped?: () => boolean;
}

/** Seeds per worker message. Kept small because most counterexamples appear early. */
const BATCH = 2;

interface Running<Found> {
  readonly job: SearchJob<Found>;
  next: number;
  inFlight: number;
  /** Index of the smallest failing seed, or Infinity if there is none. */
  best: number;
  what: Found | null;
  readonly ended: Map<number, TrialSummary>;
}

export async function runSearches<Found>(
  jobs: readonly SearchJob<Found>[],
  options: SearchOptions,
): Promise<SearchOutcome<Found>[]> {
  const { seeds, runner, onTrial, stopped } = options;
  const running: Running<Found>[] = jobs.map((job) => ({
    job,
    next: 1,
    inFlight: 0,
    best: Number.POSITIVE_INFINITY,
    what: null,
    ended: new Map(),
  }));
  const lane = async (): Promise<void> => {
    for (;;) {
      if (stopped?.() === true) return;
      const at = running.findIndex(({ next, best }) => next <= seeds && next < best);
      if (at < 0) return;
      const search = running[at] as Running<Found>;
      const from = search.next;
      const count = Math.min(BATCH, seeds - from + 1);
      search.next += count;
      const trials = await runner.run({
        scenario: at,
        source: search.job.source,
        overrides: search.job.overrides,
        variant: null,
        seeds: Array.from({ length: count }, (_, i) => ({
          seed: String(from + i),
          verify: false,
          known: false,
        })),
      });
      for (const [i, trial] of trials.entries()) {
        take(search, from + i, trial);
        onTrial?.();
      }
    }
  };
  await Promise.all(Array.from({ length: runner.concurrency }, lane));
  return running.map(outcomeOf);
}

function take<Found>(search: Running<Found>, position: number, trial: TrialSummary): void {
  search.ended.set(position, trial);
  if (position >= search.best) return;
  const what = search.job.judge(trial);
  if (what === null) return;
  search.best = position;
  search.what = what;
}

function outcomeOf<Found>({ ended, best, what }: Running<Found>): SearchOutcome<Found> {
  let trials = 0;
  let unknown = 0;
  let error: string | null = null;
  const sum = new OutcomeSum();
  for (const [position, trial] of [...ended].sort(([a], [b]) => a - b)) {
    if (position > best) continue;
    trials++;
    if (trial.outcome !== null) sum.add(trial.outcome);
    if (trial.verdict === "unknown") unknown++;
    error ??= trial.error;
  }
  const found = what === null ? null : { seed: String(best), what };
  return { trials, unknown, error, found, outcome: sum.summary() };
}
