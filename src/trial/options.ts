/** The inputs of a trial. The same options always produce the same trial. */

import type { PublicFinding } from "../checks/finding.ts";
import type { ClusterBackend } from "../cluster/backend.ts";
import type { FaultPlan } from "../faults/plan.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import type { ResolvedScenario, Scenario } from "../scenario/scenario.ts";
import type { Limits, World } from "../sim/index.ts";
import type { Additions, TrialParts } from "./extension.ts";
import type { OutsideClients } from "./outside-clients.ts";
import type { OwnParts } from "./own-parts.ts";
import type { NamedProperty } from "./steps/checks/snapshot.ts";
import type { LocatedVariant, Variant } from "./variant/variant.ts";

/** The options of a trial. Only the scenario and the seed are required. */
export interface OptionsOf<Trial> {
  /** The scenario to run, from `resolveScenario`. */
  readonly scenario: ResolvedScenario;
  /** The seed, from which all random choices follow. */
  readonly seed: string;
  /** Your change to Kafka, as a value or the path of its file, or the name of a bug to plant in the model. */
  readonly variant?: Variant | string | null;
  /** Accept a trial in which your variant never differs from Kafka. By default, it is inconclusive. */
  readonly allowUnchanged?: boolean;
  /** Faults at absolute times, replacing the scenario's faults and nemesis. Replays use this. */
  readonly plan?: FaultPlan | null;
  /** True if the user wrote all of these faults, so that a condition must be measured during each. */
  readonly isPlanWritten?: boolean;
  /** Freezes each message when it is sent, to catch code that changes it later. This is slower. */
  readonly checked?: boolean;
  /** Overrides the simulator's limits, such as the number of events. */
  readonly limits?: Partial<Limits>;
  /**
   * Wall-clock time at the start of the trial, in milliseconds since 1970. The default is 0, or a later
   * date if the trial runs real programs or can set a clock back. To repeat a failure file, pass its
   * `startDate ?? 0`.
   */
  readonly startDate?: number;
  /** Set to false only where the verdict does not matter, as in benchmarks. */
  readonly invariants?: boolean;
  /** Called with each finding, its clause (null for a violation) and its waiver. True ends the trial. */
  readonly stopAt?: (finding: PublicFinding, clause: string | null, waiver?: string) => boolean;
  /** End the trial at the first violation, skipping the remaining checks. */
  readonly verdictOnly?: boolean;
  /** With `stopAt`, the last phase to run. */
  readonly lastPhase?: "chaos" | "final reads";
  /** Idle time between settling and the final reads, in microseconds. It should change no count. */
  readonly idleBeforeFinalReads?: number;
  /** Replaces the model with another cluster backend. */
  readonly cluster?: (
    world: World,
    scenario: Scenario,
    replaced: ReplacedByVariant,
  ) => ClusterBackend;
  /** The extensions that may join the trial. The package passes in all of its own. */
  readonly extensions?: readonly TrialExtension[];
  /** Selects the checks that apply. By default all do. */
  readonly judges?: (check: string) => boolean;
  /** Custom workloads, checks and faults. */
  readonly own?: OwnParts;
  /** Creates external clients, either live or replayed from a recording. */
  readonly outside?: (trial: Trial) => OutsideClients;
  /** Called after the world is built and before anything starts. Attach logs and traces here. */
  readonly onWorld?: (trial: Trial) => void;
}

/** An internal option, for attempts at shrinking. */
export interface ReviewOption {
  /** If it returns false, the trial is not compared with its twins. */
  readonly needsReview?: (found: Findings) => boolean;
}

export interface Findings {
  readonly violations: readonly PublicFinding[];
  readonly outside: readonly PublicFinding[];
}

export interface TrialExtension {
  /** Called before anything is built. */
  planTrial?(options: OptionsOf<never>): PlannedTrial;
  /** Loads a user's variant from its path, or finds the file of a value. */
  locateVariant?(variant: Variant | string): LocatedVariant;
  /** Loads the property that a scenario's `stepCheck` names. Returns null if that is no path. */
  locateProperty?(name: string): NamedProperty | null;
}

export interface PlannedTrial {
  /** The options that it replaces, as when it aims the faults itself. */
  readonly changes?: Pick<OptionsOf<never>, "scenario" | "plan"> | undefined;
  join(parts: TrialParts): Additions;
}
