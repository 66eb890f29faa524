/** What an inquiry asks of the ordinary trials that attack its answer, and what they return to it. */
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import type { Damage, Sample, SampledHarm } from "./answer.ts";
import type { Doubt } from "./doubts.ts";

/** A failure file that the calling thread has yet to write. */
export interface UnsavedFailure {
  readonly label: string;
  readonly variant: string | null;
  readonly text: string;
}

/** A part of a scenario that an answer is for. */
export interface AnsweredInput {
  readonly topic: string;
  /** Null for all partitions of the topic. */
  readonly partitions: readonly number[] | null;
  /** It is empty if no producer writes to the topic. */
  readonly producers: readonly string[];
}

/** One kind of harm that a question asks about. */
export interface Sought {
  readonly harm: string;
  /** A trial may have up to `faults`, and refutes the answer in any case with up to `requiredFaults`. */
  readonly limits: { readonly faults: number; readonly requiredFaults: number };
  /** The rows that decide the answer. */
  readonly damages: readonly Damage[];
  /** Null for a question about a quorum. */
  readonly inputs: readonly AnsweredInput[] | null;
}

export interface UnsavedHarm extends Omit<SampledHarm, "file" | "decides"> {
  readonly failure: UnsavedFailure;
}

/** The result of some ordinary trials for one inquiry. */
export interface SampleReport extends Pick<Sample, "trials" | "tried" | "reductions"> {
  readonly findings: readonly UnsavedHarm[];
  /** What the trials left undecided. */
  readonly doubts: readonly Doubt[];
}

/** What some ordinary trials showed of the conditions in the scenario's `failOn`. */
export interface SampledConditions {
  /** The inquiry whose answer reports the untested ones. */
  readonly inquiry: number;
  /** For each inquiry, the first trial that met one in its topics. */
  readonly broken: readonly (UnsavedHarm | null)[];
  /** Those that none of the trials measured. Null if no trial applied them. */
  readonly untested: readonly UntestedRequirement[] | null;
}

/** The result of one of the jobs that run the ordinary trials of the whole scenario. */
export interface SamplePart {
  /** For each inquiry. */
  readonly reports: readonly SampleReport[];
  /** True if no further trial could make an answer worse. */
  readonly refutesAll: boolean;
  readonly conditions: SampledConditions;
}
