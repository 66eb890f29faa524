/**
 * Messages between a campaign and its workers: batches of seeds, and trial summaries.
 *
 * Summaries omit the history, so they stay small.
 */

import type { KnownBug } from "../../checks/bugs/catalog.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import type { GroupAccount } from "../../checks/group-accounts.ts";
import type { ZnodeCounts } from "../../checks/znodes/counts.ts";
import type { JvmStart, KafkaChanges } from "../../cluster/backend.ts";
import type { Requirement } from "../../scenario/requirement.ts";
import type { Micros } from "../../sim/index.ts";
import type { Followed } from "../../trial/applications/followed.ts";
import type { ApplicationWork } from "../../trial/applications/work.ts";
import type { Coverage } from "../../trial/judge/coverage.ts";
import type { Loss } from "../../trial/judge/lost-records.ts";
import type { RecordFigure } from "../../trial/outcome/harm-names.ts";
import type { Outcome } from "../../trial/outcome/outcome.ts";
import type { OutsideFinding, OverlapResult, Verdict } from "../../trial/result.ts";
import type { Status } from "../../trial/status.ts";
import type { PatchDifference } from "../results/patch-difference.ts";
import type { Remark } from "../results/remarks.ts";
import type { TrialRequest } from "../trial-request.ts";
import type { ComparedTrial } from "../variants/comparison.ts";
import type { Cut, CutTask } from "./shrink-job.ts";

export interface SeedTask {
  readonly seed: string;
  /** Run it twice and compare the fingerprints. */
  readonly verify: boolean;
  /** True if this seed failed in an earlier campaign. */
  readonly known: boolean;
  /** The stored failures of this seed, which run before its present trial. */
  readonly stored?: readonly StoredTrial[];
  /** Leave out the present trial, because the seed is outside the campaign's range. */
  readonly storedOnly?: boolean;
}

/** A failure file with its text, since a queue's workers cannot read the store. */
export interface StoredTrial {
  readonly file: string;
  readonly seed: string;
  readonly text: string;
}

/** What became of a stored failure. */
export interface Rerun {
  readonly file: string;
  readonly failedAgain: boolean;
  /** Whether it ran as it was recorded. */
  readonly sameFingerprint: boolean;
  /** False if it is also the present trial of a seed in the range. Otherwise only its file repeats it. */
  readonly isExtra: boolean;
  /** Set if only the model has changed since its recording, and neither it nor a variation fails. */
  readonly isUnrepeatable?: true;
}

export interface Batch extends TrialRequest, KafkaChanges {
  /** Position of the scenario in the campaign. */
  readonly scenario: number;
  readonly variant: string | null;
  readonly seeds: readonly SeedTask[];
  /** Batches with the same key belong to one campaign, so their crashes may share their twins. */
  readonly twinKey?: string;
  /** The values of `--fail-on`. A trial that meets one gets a failure file. */
  readonly failOn?: readonly string[];
  readonly allowKnownBugs?: boolean;
  /** End each trial at its first violation, without an outcome or a failure file. */
  readonly verdictOnly?: boolean;
  /** Also run each trial without the patch, and find the first difference. */
  readonly firstDifference?: boolean;
  /** Note the active controller at the first fault that starts this long after the load, or later. */
  readonly controllerAfter?: Micros;
  /** The real Kafka to run on: a release, or a folder of jars. */
  readonly real?: string;
  /** How real Kafka's JVMs must start. The default is `cold`. */
  readonly jvmStart?: JvmStart;
}

/** The records that one cause harmed in one way, for one reason. */
export interface HarmShare extends Loss {
  readonly figure: RecordFigure;
}

export interface TrialSummary {
  readonly scenario: string;
  readonly seed: string;
  readonly known: boolean;
  /** Present if the trial came from a failure file. */
  readonly rerun?: Rerun;
  readonly status: Status;
  readonly verdict: Verdict;
  /** Null if the trial crashed, or if it comes from the journal of an earlier release. */
  readonly coverage: Pick<Coverage, "evaluated" | "partial" | "exposure"> | null;
  /** The requirements that it failed or left untested, apart from its demands. */
  readonly requirements: readonly Requirement[];
  /** The conditions in its scenario's `failOn`. Absent if there are none. */
  readonly failOn?: readonly string[];
  /** The conditions that only harm broke which `--allow-known-bugs` excuses. Absent if there are none. */
  readonly excused?: readonly string[];
  readonly warnings: readonly string[];
  /** Absent if there are none. */
  readonly remarks?: readonly Remark[];
  /** Lost records by cause. */
  readonly losses: readonly Loss[];
  /** The other harm to records and sends, by cause. Absent if none has a cause, and in earlier journals. */
  readonly harms?: readonly HarmShare[];
  /** What was wrong with the results of a stream application or of transfers. Absent if nothing was. */
  readonly flaws?: readonly string[];
  /** Whether clients were harmed. Absent unless only internal rules of the unmodified model failed. */
  readonly modelCheck?: string;
  readonly why: string | null;
  /**
   * The outcome without per-partition details and with only the longest outage of each kind. Null
   * if the trial ended early.
   */
  readonly outcome: Outcome | null;
  /** Message and stack of an internal error. The verdict is then `unknown`. */
  readonly error: string | null;
  readonly violations: readonly PublicFinding[];
  readonly outside: readonly OutsideFinding[];
  readonly overlap?: OverlapResult;
  readonly goals: readonly string[];
  /** What consumer groups did with their records; absent without groups. */
  readonly groups?: readonly GroupAccount[];
  /** The inputs that `effects` followed; absent if there were none. */
  readonly followed?: Followed;
  readonly znodes?: ZnodeCounts;
  readonly applications?: readonly ApplicationWork[];
  /** The probes that ran, and the version of the changed code. Absent without a patch or a base. */
  readonly executed?: { readonly digest: string; readonly probes: readonly number[] };
  /** Absent without a user's variant. */
  readonly compared?: ComparedTrial;
  /** Absent unless the batch requested it. */
  readonly firstDifference?: PatchDifference;
  /** The node that was the active controller. Absent unless the batch requested it, and there was one. */
  readonly controller?: string;
  /** An unexpected exception in the log of a real node. Only a failed trial has it. */
  readonly logged?: string;
  /** The newest release with the same control plane, if an older one violated a check. */
  readonly newerRelease?: string;
  /** The same for ZooKeeper. */
  readonly newerZooKeeper?: string;
  /** The fixed bugs of the real releases that violate the same check. Absent if there are none. */
  readonly possibleBugs?: readonly KnownBug[];
  readonly fingerprint: string;
  /** Fingerprint of the verification run, or null if there was none. */
  readonly secondFingerprint: string | null;
  readonly events: number;
  readonly virtualMicros: number;
  readonly wallMs: number;
  /** Contents of the failure file. Null if the trial held and met all demands, or ended early. */
  readonly failureFile: string | null;
}

/** Runs batches in worker threads, in the current thread, or on remote workers. */
export interface BatchRunner {
  /** Batches to keep in flight. */
  readonly concurrency: number;
  /** Current number of threads on remote workers. */
  readonly threads?: number;
  run(batch: Batch): Promise<readonly TrialSummary[]>;
  /** Shrinks a failure. Only runners with worker threads support this. */
  readonly cut?: (task: CutTask) => Promise<Cut | null>;
  close(): Promise<void>;
}

export function isFailure(trial: TrialSummary): boolean {
  return trial.verdict !== "held" || isNondeterministic(trial);
}

/** True for a cell that would have passed, had it reached its overlap. */
export function isUnreached(trial: TrialSummary): boolean {
  return (
    trial.overlap?.reached === false && trial.verdict === "unknown" && !isNondeterministic(trial)
  );
}

export function isNondeterministic(
  trial: Pick<TrialSummary, "fingerprint" | "secondFingerprint">,
): boolean {
  return trial.secondFingerprint !== null && trial.secondFingerprint !== trial.fingerprint;
}
