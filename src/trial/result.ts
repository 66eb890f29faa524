/** The result of a trial: its status, findings and fingerprint, and the data needed to repeat it. */

import type { PublicFinding } from "../checks/finding.ts";
import type { GroupAccount } from "../checks/group-accounts.ts";
import type { StreamAccount } from "../checks/stream-account.ts";
import type { TransferAccount } from "../checks/transfer-account.ts";
import type { Outside } from "../checks/waivers/waivers.ts";
import type { ZnodeCounts } from "../checks/znodes/counts.ts";
import type { JvmStart, KafkaChanges } from "../cluster/backend.ts";
import type { RealEvidence } from "../cluster/real-evidence.ts";
import type { Runbook } from "../cluster/runbook.ts";
import type { FaultPlan } from "../faults/plan.ts";
import type { Op } from "../observe/history/history.ts";
import type { Drawn } from "../scenario/random/draw.ts";
import type { Requirement } from "../scenario/requirement.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { Micros } from "../sim/index.ts";
import type { Followed } from "./applications/followed.ts";
import type { Dependencies, HttpSeen, ServiceEngine } from "./applications/records.ts";
import type { ApplicationWork } from "./applications/work.ts";
import type { NarratedEvent, StoryLine, TimelineEvent } from "./events.ts";
import type { Coverage } from "./judge/coverage.ts";
import type { HarmedRecords } from "./judge/lost-records.ts";
import type { ActionResult } from "./outcome/actions/action-result.ts";
import type { StepResult } from "./outcome/health/rollout-steps.ts";
import type { Outcome } from "./outcome/outcome.ts";
import type { FaultEffect } from "./outcome/traffic/fault-effects.ts";
import type { ClientWork } from "./outcome/work.ts";
import type { OutsideInput } from "./outside-clients.ts";
import type { Status, Verdict } from "./status.ts";
import type { VariantReport } from "./variant/report.ts";

export type { NarratedEvent, StoryLine, TimelineEvent, Verdict };

/** The fields of a result that tell its events. */
export type Narration = Pick<TrialResult, "narrative" | "story" | "timeline">;

/** A finding that a waiver covers, with the waiver and the event that opened it. */
export interface OutsideFinding extends PublicFinding, Outside {}

/** One phase of a trial, with its start and end. The load and the faults run during `chaos`. */
export interface TrialPhase {
  readonly name: "boot" | "chaos" | "heal" | "converge" | "final reads";
  readonly from: Micros;
  readonly to: Micros;
}

/** How many records the clients sent and polled, by result. */
export interface TrialCounts {
  readonly acknowledged: number;
  readonly failed: number;
  readonly indeterminate: number;
  readonly polled: number;
}

/** Whether a cell of the grid reached the overlap that it is named after. */
export interface OverlapResult {
  /** True if the operation and the fault took effect, and the fault began at the named point. */
  readonly reached: boolean;
  /** Why it did not. */
  readonly reason?: string;
}

/** Everything that one trial found. Times are virtual microseconds since the cluster started booting. */
export interface TrialResult extends KafkaChanges, Partial<RealEvidence> {
  /** The scenario, with its defaults and random choices filled in, and the `duration` that its load needed. */
  readonly scenario: Scenario;
  /** The seed, from which all random choices follow. */
  readonly seed: string;
  /** The name of the bug that was planted, the path or else the name of your variant, or null. */
  readonly variant: string | null;
  /** What your variant did. Absent without one, and for a planted bug. */
  readonly variantReport?: VariantReport;
  /** The custom faults that were applied during the load. Absent if the trial has none. */
  readonly ownFaults?: readonly { readonly name: string; readonly at: Micros }[];
  /** Set if the load went on after healing for one kind of client, or after listed faults. */
  readonly lateLoad?: true;
  /** The values that the seed chose for the scenario. */
  readonly drawn: readonly Drawn[];
  /** The result in one word. Prefer it to `verdict`, which does not distinguish a known bug from a pass. */
  readonly status: Status;
  /**
   * `violated` if a check failed and no waiver covers it, `unknown` if the trial proves nothing, or
   * else `held`.
   */
  readonly verdict: Verdict;
  /** Which checks were evaluated, and how much of the run was exempt from them. */
  readonly coverage: Coverage;
  /** The written faults, actions and settings, and whether each was tested. A pass needs them all. */
  readonly requirements: readonly Requirement[];
  /** Warnings about cost or the host. None of them qualifies a pass. */
  readonly warnings: readonly string[];
  /**
   * The faults, operations, elections, expired sessions and rejected requests, in time order. `timeline`,
   * `story` and the screen select from it.
   */
  readonly narrative: readonly NarratedEvent[];
  /** Faults, operator actions, and elections on the partition that was affected most. */
  readonly timeline: readonly TimelineEvent[];
  /**
   * How the first violation, or else the main loss, came about, in at most six lines in time order. It is
   * empty if there was neither.
   * Your own variant, faults and workloads add further lines.
   */
  readonly story: readonly StoryLine[];
  /** Absent unless the trial is a cell of the grid, or a crash at a step, that ran to its end. */
  readonly overlap?: OverlapResult;
  /** The reason for an `unknown` verdict, otherwise null. */
  readonly why: string | null;
  /** What a pass does not cover in your services, or tolerates in them. Absent if there is nothing. */
  readonly limits?: readonly string[];
  /** Remarks that cannot change the result, which `--verbose` shows. Absent if there are none. */
  readonly notes?: readonly string[];
  /** The findings that no waiver covers. */
  readonly violations: readonly PublicFinding[];
  /** The findings that a waiver covers, because Kafka documents that behavior or has a known bug. */
  readonly outside: readonly OutsideFinding[];
  /** Total number of findings per check, including those that are not listed. */
  readonly findings: { readonly [check: string]: number };
  /** A digest of every event. Two runs with the same fingerprint were identical. */
  readonly fingerprint: string;
  /** The number of events that were simulated. */
  readonly events: number;
  /** The virtual time at which the trial ended. */
  readonly virtualMicros: Micros;
  /** Names of the coverage goals that the trial reached. */
  readonly goals: readonly string[];
  /** The faults that were injected, with resolved targets and absolute times. */
  readonly plan: FaultPlan;
  /** What each fault of the network or of syncs was seen to do. */
  readonly faultEffects: readonly FaultEffect[];
  /** When the written faults were in force, and when each writer had work. */
  readonly clientWork: ClientWork;
  /** How long each action of the operator took, and what it waited for. */
  readonly actions: readonly ActionResult[];
  /** When each phase of the trial started and ended. */
  readonly phases: readonly TrialPhase[];
  /** The input from external clients. */
  readonly inputs: readonly OutsideInput[];
  /** Wall-clock time at the start, in milliseconds since 1970. Absent if 0. */
  readonly startDate?: number;
  /** The real Kafka that the trial ran on (a release or a folder of jars), or `zookeeper`. Absent for the model. */
  readonly real?: string;
  /** How real Kafka's JVMs started. Absent for the model. */
  readonly jvmStart?: JvmStart;
  /** The engine that ran each of the scenario's services. Absent if it has none. */
  readonly services?: readonly ServiceEngine[];
  /** What the trial needed of its host, such as the JDK and libraries. Absent if only the model ran. */
  readonly dependencies?: Dependencies;
  /** How many records the clients sent and polled, by result. */
  readonly counts: TrialCounts;
  /** HTTP requests to and from applications. Absent if there were none. */
  readonly http?: HttpSeen;
  /** The inputs that `effects` followed to all of their effects. Absent if there were none. */
  readonly followed?: Followed;
  /** What the `zookeeperClients` did. Absent if there are none. */
  readonly znodes?: ZnodeCounts;
  /** What each application read and wrote. Absent unless the scenario has `effects`. */
  readonly applications?: readonly ApplicationWork[];
  /** The effect on the user's data: losses, duplicates, outages and latencies. */
  readonly outcome: Outcome;
  /** All harmed records by figure, partition and cause. */
  readonly harmedRecords: readonly HarmedRecords[];
  /** The steps of the rollout, each with what the clients noticed. Absent if there is none. */
  readonly steps?: readonly StepResult[];
  /** The rollout's edits to the user's files, and what it did not rehearse. Absent if there is none. */
  readonly runbook?: Runbook;
  /** Processing accounts of the consumer groups. Absent if there are none. */
  readonly groups?: readonly GroupAccount[];
  /** The account of the stream application. Absent if there is none. */
  readonly streams?: StreamAccount;
  /** The account of the transfers workload. Absent if there is none. */
  readonly transfers?: TransferAccount;
  /** Every operation of Kafka's clients, in order. */
  readonly history: readonly Op[];
}
