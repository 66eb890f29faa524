/** One answer, and the independent searches that it needs. */
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import type { Damage } from "./answer.ts";
import type { Doubt, Stop } from "./doubts.ts";
import type { Report, UnsavedFailure } from "./report.ts";
import type { SampleReport, Sought } from "./sought.ts";

/** A search of one replica has no new states long before this, and no other search gets this far. */
export const MOST_FAULTS = 20;

/** The condition of `--fail-on` that asks whether clients recover. */
export const UNAVAILABLE = "unavailable";

/** What the user asks of every search. */
export interface Demand {
  /** Null for the default, or with a budget for as many as it allows. */
  readonly faults: number | null;
  readonly hasBudget: boolean;
  /** The rows besides the first. */
  readonly also: readonly Damage[];
  /** The flags that choose or limit the kinds of fault, as the user wrote them. */
  readonly premiseFlags: readonly string[];
  /** The most servers that stay down, in a question about availability. */
  readonly down: number;
  /** The conditions of `--fail-on`, one in each string. */
  readonly failOn: readonly string[];
  readonly allowKnownBugs?: boolean | undefined;
}

export interface Limits {
  /** The search stops after this many faults. */
  readonly faults: number;
  /** An answer holds only if it has exhausted this many. */
  readonly requiredFaults: number;
  /** Beyond this many, a search with a violation only looks for what a known bug might hide. */
  readonly usualFaults: number;
}

export function limitsOf({ faults, hasBudget }: Demand, usualFaults: number): Limits {
  return {
    faults: faults ?? (hasBudget ? MOST_FAULTS : usualFaults),
    requiredFaults: faults ?? usualFaults,
    usualFaults,
  };
}

export interface JobProgress {
  readonly kind: "progress";
  /** The bound that the job is searching. It announces each one before it starts on it. */
  readonly faults: number;
  /** The place of that bound in the order of all jobs' work, if it is not `faults`. */
  readonly turn?: number;
  readonly states: number;
  /** An estimate for the whole job, from 0 to 1. */
  readonly done: number;
}

export function turnOf({ faults, turn = faults }: JobProgress): number {
  return turn;
}

export type JobEvent = JobProgress | { readonly kind: "report"; readonly report: Report };

/** Its events depend on nothing that another job does, so any thread can run it. */
export interface Job {
  /** Stands for the job until its first report. */
  readonly initial: Report;
  /**
   * Beyond this many faults, a bound takes about as long as the other jobs' next one, and has its turn after
   * that. Only a pass needs it.
   */
  readonly cheapFaults?: number | undefined;
  /** Throws VariantError. */
  run(): Generator<JobEvent, void, void>;
}

/** What the jobs of an inquiry have found, and what limits every answer. */
export interface Results extends Pick<Demand, "allowKnownBugs"> {
  /** One for each job. */
  readonly reports: readonly Report[];
  /** The ordinary trials of the whole scenario. Null if they were stopped, and absent if there are none. */
  readonly fileSample?: SampleReport | null | undefined;
  readonly stop: Stop | null;
  readonly doubts: readonly Doubt[];
  /** The settings that bear on the question, and that are not simulated. */
  readonly untested: readonly UntestedRequirement[];
  readonly notes: readonly string[];
  readonly warnings: readonly string[];
  /** Returns the path of the file, or null if it cannot be written. */
  save(failure: UnsavedFailure): string | null;
}

export interface Inquiry<Answer> {
  /** If several refute a variant at one bound, the first of them gives the answer. */
  readonly jobs: readonly Job[];
  /** The harms for which the ordinary trials of the whole scenario look, worst first. */
  readonly sought: readonly Sought[];
  /** True if a job's report rules out a pass, although it does not end the other jobs. */
  isViolatedBy?(job: number, report: Report): boolean;
  answer(results: Results): Answer;
}
