/** Runs the trials of a variant's sample, and adds up their cost. */

import { applyTiming, type Timing } from "../../analysis/twins/twin.ts";
import type { Host } from "../../explore/engine/subject.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { ReviewOption } from "../../trial/options.ts";
import type { TrialResult } from "../../trial/result.ts";
import { Trial, type TrialOptions } from "../../trial/trial.ts";
import type { Strike } from "../../trial/variant/bold-moments.ts";
import { onKafkaInsteadOf, type RerunEnding } from "../../trial/variant/report.ts";

/** Yields the share of the sample that is done, after each trial. */
export type Sampling<Result> = Generator<number, Result, undefined>;

type RunOptions = Partial<TrialOptions> & ReviewOption & RerunEnding;

/** The cost of a sample, in events. A limit on time would make its result depend on the machine. */
const BUDGET = 120_000;
/** Building and checking a trial costs about as much as this many events. */
const TRIAL_COST = 2_000;
/** A trial with more events is mostly waiting, and heartbeats are cheap. */
const BUSY_EVENTS = 5_000;
const IDLE_WEIGHT = 0.25;
/** A variant can make the brokers loop. Such a trial must not use up the whole budget. */
const MAX_EVENTS = 50_000;

export class SampleRunner {
  readonly #host: Host;
  readonly #strikes = new WeakMap<TrialResult, readonly Strike[]>();
  #cost = 0;

  constructor(host: Host) {
    this.#host = host;
  }

  /** The share of the budget that has been used. Shrinking can take it above 1. */
  get spent(): number {
    return this.#cost / BUDGET;
  }

  /** Leaves out the trial's own comparison with Kafka, which can take 16 more trials. */
  run(scenario: Scenario, seed: string): Sampling<TrialResult> {
    return this.#run(scenario, seed, { needsReview: () => false });
  }

  /** The failures of a leader that would test where the variant was bolder than Kafka in a trial. */
  strikesIn(result: TrialResult): readonly Strike[] {
    return this.#strikes.get(result) ?? [];
  }

  /** Gives the result that a replay has. */
  runInFull({ scenario, seed }: TrialResult): Sampling<TrialResult> {
    return this.#run(scenario, seed, { limits: {} });
  }

  runOnKafka(
    { scenario, seed, variantReport }: TrialResult,
    timing?: Timing,
  ): Sampling<TrialResult> {
    return this.#run(scenario, seed, {
      ...onKafkaInsteadOf(variantReport),
      limits: {},
      onWorld: ({ world }) => applyTiming(world, timing),
    });
  }

  *#run(scenario: Scenario, seed: string, options: RunOptions): Sampling<TrialResult> {
    const { variant = null, extensions } = this.#host;
    const trial = new Trial({
      scenario: { scenario, drawn: [] },
      seed,
      variant,
      extensions,
      allowUnchanged: true,
      limits: { maxEvents: MAX_EVENTS },
      ...options,
    });
    const result = trial.run();
    this.#strikes.set(result, trial.strikes);
    this.#cost +=
      TRIAL_COST +
      Math.min(result.events, BUSY_EVENTS) +
      Math.max(0, result.events - BUSY_EVENTS) * IDLE_WEIGHT;
    yield Math.min(1, this.spent);
    return result;
  }
}
