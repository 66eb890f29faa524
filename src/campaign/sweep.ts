/**
 * Runs the same seeds under several settings (`--with`). A seed counts only once it has run under
 * all of them, so that every column covers the same seeds.
 */

import type { Override } from "../scenario/overrides.ts";
import type { Question } from "../trial/gate/question.ts";
import type { Outage } from "../trial/outcome/outcome.ts";
import { noStatuses, type StatusCounts } from "../trial/status.ts";
import type { ScenarioSource } from "./library.ts";
import type { CampaignScenario } from "./planning/schedule.ts";
import type { SeedRange } from "./planning/seeds.ts";
import { OutcomeSum } from "./results/outcome-sum.ts";
import { compareSeeds } from "./results/summary.ts";
import type { Batch, BatchRunner, TrialSummary } from "./workers/task.ts";

/** A scenario under one combination of settings. */
export interface Alternative extends CampaignScenario {
  /** Unique within the sweep, such as `leader-crash acks=1`. */
  readonly name: string;
  /** The name of the underlying scenario. */
  readonly scenario: string;
  readonly source: ScenarioSource;
  /** The settings that distinguish this alternative. */
  readonly settings: readonly Override[];
  /** `settings` plus the overrides that all alternatives share. */
  readonly overrides: readonly Override[];
}

/** Schedules one seed at a time under every alternative. */
export class SweepSchedule {
  readonly #alternatives: readonly Alternative[];
  readonly #range: SeedRange;
  readonly #variant: string | null;
  readonly #question: Pick<Batch, "failOn" | "allowKnownBugs">;
  #handedOut = 0;

  constructor(
    alternatives: readonly Alternative[],
    range: SeedRange,
    variant: string | null,
    { failOn = [], allowKnownBugs = false }: Question = {},
  ) {
    this.#question = { failOn, allowKnownBugs };
    this.#alternatives = alternatives;
    this.#range = range;
    this.#variant = variant;
  }

  /** Total number of trials, or null if the range is open. */
  get total(): number | null {
    const { from, to } = this.#range;
    return to === Number.POSITIVE_INFINITY ? null : (to - from + 1) * this.#alternatives.length;
  }

  next(): Batch | null {
    const { length } = this.#alternatives;
    const scenario = this.#handedOut % length;
    const seed = this.#range.from + (this.#handedOut - scenario) / length;
    if (seed > this.#range.to) return null;
    this.#handedOut++;
    const { source, overrides, notes = [] } = this.#alternatives[scenario] as Alternative;
    const seeds = [{ seed: String(seed), verify: false, known: false }];
    return { scenario, source, variant: this.#variant, overrides, notes, seeds, ...this.#question };
  }

  /** This schedule ignores trial costs. */
  learn(): void {}
}

/** Wraps a runner so that each result is named after its alternative. */
export function namedRunner(
  runner: BatchRunner,
  alternatives: readonly Alternative[],
): BatchRunner {
  return {
    concurrency: runner.concurrency,
    close: () => runner.close(),
    async run(batch) {
      const { name } = alternatives[batch.scenario] as Alternative;
      const trials = await runner.run(batch);
      return trials.map((trial) => ({ ...trial, scenario: name }));
    },
  };
}

/** Totals per alternative, over the seeds that ran under all alternatives. */
export class SweepSums {
  /** Number of completed seeds per scenario. */
  readonly seeds = new Map<string, number>();
  readonly #alternatives: ReadonlyMap<string, Alternative>;
  readonly #sums = new Map<string, AlternativeSum>();
  readonly #open = new Map<string, TrialSummary[]>();

  constructor(alternatives: readonly Alternative[]) {
    this.#alternatives = new Map(alternatives.map((one) => [one.name, one]));
    for (const { name } of alternatives) {
      this.#sums.set(name, {
        outcomes: new OutcomeSum(),
        statuses: noStatuses(),
        longestOutages: new Map(),
        lossSeed: null,
      });
    }
  }

  of(alternative: Alternative): AlternativeSum {
    return this.#sums.get(alternative.name) as AlternativeSum;
  }

  add(trial: TrialSummary): void {
    const { scenario } = this.#alternatives.get(trial.scenario) as Alternative;
    const key = `${scenario} ${trial.seed}`;
    const round = [...(this.#open.get(key) ?? []), trial];
    this.#open.set(key, round);
    const all = [...this.#alternatives.values()].filter((one) => one.scenario === scenario);
    if (round.length < all.length) return;
    this.#open.delete(key);
    this.seeds.set(scenario, (this.seeds.get(scenario) ?? 0) + 1);
    for (const one of round) this.#count(one);
  }

  #count({ scenario: name, outcome, seed, status, fingerprint }: TrialSummary): void {
    const sum = this.#sums.get(name) as AlternativeSum;
    sum.statuses[status]++;
    if (outcome === null) return;
    sum.outcomes.add(outcome);
    for (const { of, from, to } of outcome.outages)
      sum.longestOutages.set(of, Math.max(sum.longestOutages.get(of) ?? 0, to - from));
    const isFirst = sum.lossSeed === null || compareSeeds(seed, sum.lossSeed) < 0;
    if (outcome.lost > 0 && isFirst)
      Object.assign(sum, { lossSeed: seed, lossFingerprint: fingerprint });
  }
}

export interface AlternativeSum {
  readonly outcomes: OutcomeSum;
  readonly statuses: StatusCounts;
  readonly longestOutages: Map<Outage["of"], number>;
  /** The lowest seed that lost a record. */
  lossSeed: string | null;
  lossFingerprint?: string;
}
