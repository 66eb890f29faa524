/** What a trial is made of: enough to make it again. */
import type { Finding } from "../checks/finding.ts";
import type { ClusterBackend } from "../cluster/backend.ts";
import type { FaultPlan } from "../faults/plan.ts";
import type { ReplacedByVariant } from "../model/variants/registry.ts";
import type { ResolvedScenario, Scenario } from "../scenario/scenario.ts";
import type { Limits, World } from "../sim/index.ts";
import type { OwnParts } from "./extensions.ts";
import type { OutsideClients } from "./outside-clients.ts";

export interface OptionsOf<Trial> {
  readonly scenario: ResolvedScenario;
  readonly seed: string;
  readonly variant?: string | null;
  /** Explicit faults at absolute times instead of the scenario's faults and nemesis: a replay. */
  readonly plan?: FaultPlan | null;
  readonly checked?: boolean;
  readonly limits?: Partial<Limits>;
  /** What wall clocks show when the trial begins, in milliseconds since 1970; absent: 0. */
  readonly startDate?: number;
  /** Off only in benchmarks that measure what the invariants cost. */
  readonly invariants?: boolean;
  /** Asked about each finding with its clause (null: a violation); true ends the trial there, unjudged. */
  readonly stopAt?: (finding: Finding, clause: string | null) => boolean;
  /** Only the verdict is wanted: the first violation ends the trial, and nothing else is judged. */
  readonly verdictOnly?: boolean;
  /** With `stopAt`: no phase after this one. */
  readonly lastPhase?: "chaos" | "final reads";
  /** Adds the machines of the cluster in the place of the model's. */
  readonly cluster?: (
    world: World,
    scenario: Scenario,
    replaced: ReplacedByVariant,
  ) => ClusterBackend;
  /** Whether a check can judge here; absent: all can. */
  readonly judges?: (check: string) => boolean;
  /** Workloads, checks and faults written in TypeScript. */
  readonly own?: OwnParts;
  /** Makes clients from outside, who send when they want, or as recorded. */
  readonly outside?: (trial: Trial) => OutsideClients;
  /** Called when the world is built and nothing has started: logs and traces attach here. */
  readonly onWorld?: (trial: Trial) => void;
}
