/**
 * What goes between the campaign and its workers: a batch of seeds out, summaries of trials back.
 *
 * Plain data without the history: a message stays small whatever the trial did.
 */
import type { GroupAccount } from "../checks/group-accounts.ts";
import type { Override } from "../scenario/overrides.ts";
import type { Outcome } from "../trial/outcome/outcome.ts";
import type { OutsideFinding, ReportedFinding, Verdict } from "../trial/result.ts";
import type { Cut, CutTask } from "./cut.ts";
import type { ScenarioSource } from "./library.ts";

export interface SeedTask {
  readonly seed: string;
  /** Run it twice and compare the fingerprints. */
  readonly verify: boolean;
  /** A seed that failed before. */
  readonly known: boolean;
}

export interface Batch {
  /** Position of the scenario in the campaign. */
  readonly scenario: number;
  readonly source: ScenarioSource;
  readonly variant: string | null;
  readonly seeds: readonly SeedTask[];
  /** `--set` on top of the file. */
  readonly overrides?: readonly Override[];
  /** Trials end at their first violation: what else would have come of them is not told. */
  readonly verdictOnly?: boolean;
  /** On Kafka's own code: a release, or a folder of its jars. */
  readonly real?: string;
}

export interface TrialSummary {
  readonly scenario: string;
  readonly seed: string;
  readonly known: boolean;
  readonly verdict: Verdict;
  readonly why: string | null;
  /** Without its lists of partitions, and with the longest outage only; null when the trial ended early. */
  readonly outcome: Outcome | null;
  /** Message and stack of a bug in the tool; the verdict is then `unknown`. */
  readonly error: string | null;
  readonly violations: readonly ReportedFinding[];
  readonly outside: readonly OutsideFinding[];
  readonly goals: readonly string[];
  /** What consumer groups did with their records; absent without groups. */
  readonly groups?: readonly GroupAccount[];
  readonly fingerprint: string;
  /** Of the second run; null when there was none. */
  readonly secondFingerprint: string | null;
  readonly events: number;
  readonly virtualMicros: number;
  readonly wallMs: number;
  /** Text of the failure file of a trial that did not hold; null also when only the verdict was wanted. */
  readonly failureFile: string | null;
}

/** Anything that can run batches: worker threads, this thread, or a test. */
export interface BatchRunner {
  /** Batches to keep in flight. */
  readonly concurrency: number;
  /** Of workers on other machines, now. */
  readonly threads?: number;
  run(batch: Batch): Promise<readonly TrialSummary[]>;
  /** Where there are threads for it. */
  readonly cut?: (task: CutTask) => Promise<Cut | null>;
  close(): Promise<void>;
}

export function isFailure(trial: TrialSummary): boolean {
  return trial.verdict !== "held" || isNondeterministic(trial);
}

export function isNondeterministic(trial: TrialSummary): boolean {
  return trial.secondFingerprint !== null && trial.secondFingerprint !== trial.fingerprint;
}
