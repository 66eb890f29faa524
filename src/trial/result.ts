/** What a trial says: verdict, findings, fingerprint, and what is needed to run it again. */

import type { HttpSeen } from "../apps/host/neighbors/neighbors.ts";
import type { Finding } from "../checks/finding.ts";
import type { GroupAccount } from "../checks/group-accounts.ts";
import type { StreamAccount } from "../checks/stream-account.ts";
import type { TransferAccount } from "../checks/transfer-account.ts";
import type { Outside } from "../checks/waivers/waivers.ts";
import type { FaultPlan } from "../faults/plan.ts";
import type { Op } from "../observe/history/history.ts";
import type { Drawn } from "../scenario/draw.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { Micros } from "../sim/index.ts";
import type { WithFormerNames } from "../util/former-names.ts";
import type { Outcome } from "./outcome/outcome.ts";
import type { OutsideInput } from "./outside-clients.ts";

export type Verdict = "held" | "violated" | "unknown";

/** A finding as it is handed out. */
export type ReportedFinding = WithFormerNames<Finding>;

/** A finding that Kafka does not promise against, with the clause and what enabled it. */
export interface OutsideFinding extends ReportedFinding, Outside {}

export interface TrialPhase {
  readonly name: "boot" | "chaos" | "heal" | "converge" | "final reads";
  readonly from: Micros;
  readonly to: Micros;
}

export interface TrialCounts {
  readonly acknowledged: number;
  readonly failed: number;
  readonly indeterminate: number;
  readonly polled: number;
}

export interface TrialResult {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly variant: string | null;
  readonly drawn: readonly Drawn[];
  readonly verdict: Verdict;
  /** Why the verdict is `unknown`; null otherwise. */
  readonly why: string | null;
  /** What readers should know besides; absent without anything. */
  readonly notes?: readonly string[];
  readonly violations: readonly ReportedFinding[];
  readonly outside: readonly OutsideFinding[];
  /** How many findings there were of each check, those not listed included. */
  readonly findings: { readonly [check: string]: number };
  readonly fingerprint: string;
  readonly events: number;
  readonly virtualMicros: Micros;
  /** Goals reached: interesting situations that occurred. */
  readonly goals: readonly string[];
  /** The faults as they happened, explicit: names and times. */
  readonly plan: FaultPlan;
  readonly phases: readonly TrialPhase[];
  /** What clients from outside sent; absent in results of earlier releases. */
  readonly inputs?: readonly OutsideInput[];
  /** What wall clocks showed at the beginning, in milliseconds since 1970; absent: 0. */
  readonly startDate?: number;
  /** Kafka's own code on which it ran: a release, or the folder of its jars; absent: the model. */
  readonly real?: string;
  readonly counts: TrialCounts;
  /** Requests to applications, and theirs to the world outside; absent without any. */
  readonly http?: HttpSeen;
  /** What it did to the user's data. */
  readonly outcome: Outcome;
  /** What consumer groups did with their records; absent without groups. */
  readonly groups?: readonly GroupAccount[];
  /** What a stream application made of its input; absent without one. */
  readonly streams?: StreamAccount;
  /** What became of transfers between accounts; absent without any. */
  readonly transfers?: TransferAccount;
  readonly history: readonly Op[];
}
