/**
 * The status of a trial or campaign: its result in one word. It refines the verdict `held` into three
 * cases, because a run that lost records to a known Kafka bug must not look like a pass.
 */
import { STATUSES } from "../scenario/expected-status.ts";

/** The released three-way result. `held` covers the statuses `known-bug`, `expected` and `passed`. */
export type Verdict = "held" | "violated" | "unknown";

export { STATUSES };

/** A result in one word. `STATUS_DESCRIPTIONS` defines each. */
export type Status = (typeof STATUSES)[number];

export type StatusCounts = { [S in Status]: number };

export const STATUS_DESCRIPTIONS: { readonly [S in Status]: string } = {
  violated: "A check failed, and no waiver covers it.",
  inconclusive: "The trial could not be completed or checked, so it proves nothing.",
  "known-bug":
    "A check failed because of a known Kafka bug. If only the model has shown that bug, screens call it suspected.",
  expected:
    "Something was lost, duplicated or stalled, as Kafka documents for these settings and faults.",
  passed:
    "Every evaluated check held, every client recovered, and no record was lost, duplicated, reordered or skipped.",
};

/** How screens and reports show each status. */
export const STATUS_LABELS: { readonly [S in Status]: string } = {
  violated: "VIOLATED",
  inconclusive: "INCONCLUSIVE",
  "known-bug": "KNOWN KAFKA BUG",
  expected: "EXPECTED",
  passed: "PASSED",
};

/** A status as a summary presents it. */
export interface LabeledStatus {
  readonly status: Status;
  /** True if the status is `known-bug`, but only the model has shown that bug. */
  readonly isSuspected?: boolean | undefined;
  /** True if that bug is in ZooKeeper itself. */
  readonly isOfZooKeeper?: boolean | undefined;
  /** True for a campaign over all shipped scenarios, where a known bug is no news. */
  readonly isTour?: boolean | undefined;
  /** True for a trial that meets a `--fail-on` condition, or misses its `expect:`. */
  readonly hasFailed?: boolean | undefined;
  /** True for the answer of an exhaustive search. */
  readonly isSearch?: boolean | undefined;
}

export function statusLabel(labeled: LabeledStatus): string {
  const { status, isSuspected, isOfZooKeeper, isTour } = labeled;
  if (labeled.hasFailed) return "FAILED";
  if (labeled.isSearch && status === "passed") return "HOLDS";
  if (status !== "known-bug") return STATUS_LABELS[status];
  if (isTour) return "NO NEW VIOLATION";
  return `${isSuspected ? "SUSPECTED" : "KNOWN"} ${isOfZooKeeper ? "ZOOKEEPER" : "KAFKA"} BUG`;
}

/** The status whose color a label gets. */
export function colorStatus({ status, hasFailed }: LabeledStatus): Status {
  return hasFailed ? "violated" : status;
}

export function noStatuses(): StatusCounts {
  return { violated: 0, inconclusive: 0, "known-bug": 0, expected: 0, passed: 0 };
}

/** Returns the worst status that occurred. Without any trial, nothing was checked. */
export function worstStatus(counts: StatusCounts): Status {
  return STATUSES.find((status) => counts[status] > 0) ?? "inconclusive";
}
