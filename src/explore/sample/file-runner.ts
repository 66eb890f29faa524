/** Runs the ordinary trials of a user's scenario, and adds up their cost. */

import { applyTiming } from "../../analysis/twins/twin.ts";
import type { Fault } from "../../faults/plan.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { WrittenInput } from "../../scenario/written-input.ts";
import { sizeOf } from "../../trial/assemble/size.ts";
import type { ReviewOption, TrialExtension } from "../../trial/options.ts";
import type { TrialResult } from "../../trial/result.ts";
import { evaluate, type NamedProperty } from "../../trial/steps/checks/snapshot.ts";
import { runTrial, type TrialOptions } from "../../trial/trial.ts";
import { onKafkaInsteadOf, type RerunEnding } from "../../trial/variant/report.ts";
import { VariantError } from "../../trial/variant/variant.ts";
import type { Host } from "../engine/subject.ts";

/** Yields after each trial, so that the caller can report progress or stop. */
export type Running<Result> = Generator<void, Result, undefined>;

export interface TrialInput {
  readonly scenario: Scenario;
  readonly seed: string;
  /** Set if the trial should report the written faults and actions that it misses. */
  readonly written?: WrittenInput | undefined;
}

type RunOptions = Partial<TrialOptions> & ReviewOption & RerunEnding;

/** Building and checking a trial costs about as much as this many events, and each partition adds to that. */
const TRIAL_COST = 2_000;
const PARTITION_COST = 100;
/** Groups and transactions each bring an internal topic with many partitions. */
const COORDINATOR_COST = 2_000;
/** A trial that loops ends after this many events, and a multiple of those that its load needs. */
const MAX_EVENTS = 1_000_000;
const LOAD_MARGIN = 10;

/** The trial with other faults, and without those that a nemesis would add. */
export function withFaults({ scenario, seed }: TrialInput, faults: readonly Fault[]): TrialInput {
  const { nemesis: _, ...rest } = scenario;
  return { scenario: { ...rest, faults: [...faults] } as Scenario, seed };
}

function overheadOf(scenario: Scenario): number {
  const { consumers, transfers, streams } = scenario;
  const group = consumers.find((entry) => entry.group !== undefined);
  const internalTopics = [group ?? streams, transfers ?? streams].filter(Boolean).length;
  return (
    TRIAL_COST + PARTITION_COST * sizeOf(scenario).partitions + COORDINATOR_COST * internalTopics
  );
}

export class FileRunner {
  /** In events. A limit on time would make the result depend on the machine. */
  cost = 0;
  /** By the file of the user's code, its first mistake. */
  readonly mistakes = new Map<string, string>();
  readonly #host: Host;
  /** Several questions often examine one trial in the same way. */
  readonly #results = new Map<string, TrialResult | null>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** Returns null if the variant has thrown. It leaves out the trial's own comparison with Kafka. */
  *run(input: TrialInput, maxEvents: number = MAX_EVENTS): Running<TrialResult | null> {
    const limits = {
      maxEvents: maxEvents + LOAD_MARGIN * Math.ceil(sizeOf(input.scenario).events),
    };
    const key = JSON.stringify([input.scenario, input.seed]);
    if (!this.#results.has(key))
      this.#results.set(key, yield* this.#run(input, { needsReview: () => false, limits }));
    return this.#results.get(key) ?? null;
  }

  /** Gives the result that a replay has. */
  *inFull(result: TrialResult): Running<TrialResult> {
    if (this.#host.variant == null) return result;
    return (yield* this.#run(result, {})) ?? result;
  }

  /** Timing 0 is the trial's own. */
  runOnKafka(result: TrialResult, number: number): Running<TrialResult | null> {
    const timing = number === 0 ? undefined : { from: result.phases[0]?.to ?? 0, number };
    return this.#run(result, {
      ...onKafkaInsteadOf(result.variantReport),
      onWorld: ({ world }) => applyTiming(world, timing),
    });
  }

  *#run({ scenario, seed, written }: TrialInput, options: RunOptions): Running<TrialResult | null> {
    let result: TrialResult | null = null;
    try {
      result = runTrial({
        scenario: { scenario, drawn: [], ...(written && { written }) },
        seed,
        variant: this.#host.variant ?? null,
        extensions: this.#host.extensions.map((extension) => this.#lenient(extension)),
        allowUnchanged: true,
        ...options,
      });
    } catch (error) {
      this.#note(error);
    }
    this.cost += overheadOf(scenario) + (result?.events ?? TRIAL_COST);
    yield;
    return result;
  }

  /** A property that throws is not called again in that trial, which continues for the other questions. */
  #lenient(extension: TrialExtension): TrialExtension {
    const guarded = (property: NamedProperty): NamedProperty => {
      let hasThrown = false;
      const holds: NamedProperty["holds"] = (now, before) => {
        try {
          return hasThrown || evaluate(property, now, before);
        } catch (error) {
          this.#note(error);
          hasThrown = true;
          return true;
        }
      };
      return { name: property.name, holds };
    };
    const locateProperty = (name: string): NamedProperty | null => {
      const property = extension.locateProperty?.(name) ?? null;
      return property && guarded(property);
    };
    return { ...extension, locateProperty };
  }

  #note(error: unknown): void {
    if (!(error instanceof VariantError)) throw error;
    const [problem = ""] = error.message.split("\n");
    if (!this.mistakes.has(error.file)) this.mistakes.set(error.file, problem.replace(/\.$/, ""));
  }
}
