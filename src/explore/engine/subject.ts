/** What the explorer needs from the system that it searches. */

import type { RandomStream } from "../../sim/index.ts";
import type { TrialExtension } from "../../trial/options.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { TrialOptions } from "../../trial/trial.ts";
import type { DecisionCount } from "../../trial/variant/report.ts";
import type { Counterexample, Damage } from "./answer.ts";
import type { Doubt } from "./doubts.ts";
import type { Harmful, Progress } from "./search.ts";

/** The options with which a subject runs a trial on the full model. */
export interface Host {
  /** The path of the variant's file, or else its value. */
  readonly variant: TrialOptions["variant"];
  readonly extensions: readonly TrialExtension[];
}

/** The search of one row with one number of faults. */
export interface BoundSearch<Step> {
  readonly states: number;
  readonly isComplete: boolean;
  run(): Iterable<Progress | Harmful<Step, string>>;
}

export interface Explanation {
  /** Paths with the same harm and key have the same cause. The key is never shown. */
  readonly key: string;
  /** True if there is a variant, and Kafka has the same harm for the same reason. */
  readonly isKafkas: boolean;
}

/** A trial on the full model that has shown the harm of a path. */
export interface Confirmed<Kind = string, State = unknown>
  extends Omit<Counterexample<Kind, State>, "file"> {
  readonly result: TrialResult;
  /** True for a known bug, after which the search looks for other causes of the same harm. */
  readonly isBug: boolean;
  /** The conditions on which its failure file fails, besides a violation. */
  readonly failOn: readonly string[];
  /** Names the folder of its failure file. */
  readonly label: string;
}

/** When a row's search ends, once it has a counterexample that is not a known bug. */
export type Ending = "at-once" | "after-bound" | "never";

/** Each method may throw VariantError. */
export interface Subject<Step> {
  /** False if the system does not work even without a fault. One of its doubts then says so. */
  readonly isSearchable: boolean;
  /** Worst first. */
  readonly harms: readonly string[];
  /** Once a bound has more states than this, the deeper ones are scouted. Without it, they never are. */
  readonly largeBound?: number | undefined;
  /** A subject with a `largeBound` gives up after `mostStates`. */
  search(damage: Damage, faults: number, mostStates?: number): BoundSearch<Step>;
  explain(harmful: Harmful<Step, string>, damage: Damage): Generator<Progress, Explanation>;
  /** Returns null if the full model does not show the harm. */
  confirm(harmful: Harmful<Step, string>): Confirmed | null;
  /** Like `confirm`, under timeouts that are never in the way, if that uses others. */
  confirmUntimed?(harmful: Harmful<Step, string>): Confirmed | null;
  /** Returns the steps as a scenario lists them. */
  format(harmful: Harmful<Step, string>): string[];
  endingAfter(harm: string): Ending;
  /** Returns null if the full model agrees after every step. */
  compareRandomPath(random: RandomStream): Doubt | null;
  /** Calls the variant's decisions again, to see whether they are deterministic. */
  repeatEarlyCalls(): void;
  decisions(): DecisionCount[];
  doubts(): Doubt[];
  notes(): string[];
  /** The conditions under which a pass holds, as far as they depend on what the variant has read. */
  provisos?(): string[];
}
