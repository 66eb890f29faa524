/** What each part of the owed outcome is judged on, and what it returns. */
import type { Finding } from "../../checks/finding.ts";
import type { ClusterFacts } from "../../checks/invariants/facts.ts";
import type { AppliedFault } from "../../faults/injector.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { ClientProcesses } from "../../workloads/history-recorder.ts";
import type { FinishedTrial } from "../judge/guarantee-findings.ts";
import type { OutsideFinding, TimelineEvent, TrialPhase } from "../result.ts";

export interface Evidence extends FinishedTrial {
  readonly scenario: Scenario;
  readonly facts: ClusterFacts;
  readonly clients: readonly ClientProcesses[];
  readonly faults: readonly AppliedFault[];
  /** The nodes that have had a SIGKILL, which also ends a shutdown that takes too long. */
  readonly killed: readonly string[];
  readonly operations: readonly TimelineEvent[];
  readonly phases: readonly TrialPhase[];
  readonly waived: readonly OutsideFinding[];
  isWaived(breach: Breach): boolean;
}

export type Breach = Omit<Finding, "check" | "description" | "detail">;

/** Returns the breaches of one promise, and calls `except` for each part that it cannot judge. */
export type Promised = (trial: Evidence, except: (part: string) => void) => Breach[];
