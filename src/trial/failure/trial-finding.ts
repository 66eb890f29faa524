/** The one form in which screens, reports, shrinking and experiments get a failure of any kind. */

import type { PublicFinding } from "../../checks/finding.ts";
import type { Micros } from "../../sim/index.ts";
import type { HarmCause, HarmedRecords } from "../judge/lost-records.ts";
import type { HarmName, RecordFigure } from "../outcome/harm-names.ts";
import type { Outage, StuckClient } from "../outcome/outcome.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";

/**
 * - `violation`: a check failed, and no waiver covers it.
 * - `condition`, `expect`: the trial met a `--fail-on` condition, or did not meet its scenario's `expect:`.
 * - `invariant`, `predicate`: that part of a property failed.
 * - `harm`: clients or their records suffered, whatever Kafka guarantees.
 * - `waived`: a check failed, and a waiver covers it.
 */
export const FINDING_KINDS = [
  "violation",
  "condition",
  "expect",
  "invariant",
  "predicate",
  "harm",
  "waived",
] as const;

/**
 * `check` names the check, the harm, the condition (`--fail-on loss`) or the field (`expect.verdict`). For
 * a finding about a harm, `at` is when that began. A finding without a time has that of the trial's end.
 */
export interface TrialFinding extends PublicFinding {
  readonly kind: (typeof FINDING_KINDS)[number];
  /** No event after this time led to the finding. */
  readonly until: Micros;
  /** The harm that it is about. */
  readonly harm?: HarmName;
  /** The figure of the outcome that it counts toward, if it is about records. */
  readonly figure?: RecordFigure;
  /** Its records, or its microseconds of an outage. */
  readonly amount?: number;
  /** What explains that amount, or else the waiver or violation. Absent if nothing that was observed does. */
  readonly cause?: HarmCause;
  /** The records that it is about. */
  readonly records?: HarmedRecords;
  /** The affected client or group. */
  readonly client?: string;
  /** The longest outage that has this cause. */
  readonly outage?: Outage;
  /** The client that it is about, if that never recovered. */
  readonly stuck?: StuckClient;
  /** The entry of `violations` or `outside` that it stands for, or that reports its harm. */
  readonly reported?: PublicFinding;
  /** The same entry, if a waiver covers it. */
  readonly waived?: OutsideFinding;
  /** For an invariant that is not run again, the recorded sentence about its observation. */
  readonly failedAt?: string | undefined;
  /** For a condition, its text in the syntax of `--fail-on`. */
  readonly condition?: string;
}

const SUBJECT_FIELDS: readonly (keyof PublicFinding)[] = [
  "detail",
  "isCustom",
  "topic",
  "partition",
  "group",
  "offset",
  "writtenIn",
  "brokers",
  "record",
  "others",
  "wentOnAt",
  "excusedAs",
  "life",
];

/** Returns a finding with only the fields that results have. */
export function publicFieldsOf(finding: PublicFinding): PublicFinding {
  const { check, at, description, observed } = finding;
  const subject = SUBJECT_FIELDS.filter((name) => name in finding).map((name) => [
    name,
    finding[name],
  ]);
  return { check, at, description, observed, ...Object.fromEntries(subject) };
}

export type FindingsInput = Pick<
  TrialResult,
  | "status"
  | "verdict"
  | "violations"
  | "outside"
  | "outcome"
  | "harmedRecords"
  | "followed"
  | "znodes"
  | "variantReport"
  | "phases"
  | "virtualMicros"
>;

/** True if the finding makes a command exit with 1. */
export function failsRun({ kind }: TrialFinding): boolean {
  return kind !== "harm" && kind !== "waived";
}
