/** Attributes lost records to their causes, so that the rows of a summary add up to its total. */

import { hasHarm } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import type { Outcome } from "../outcome/outcome.ts";
import type { OutsideFinding } from "../result.ts";
import { STATUSES } from "../status.ts";
import type { Loss, LostRecords } from "./lost-records.ts";

/** True if the finding reports missing records. */
export const isLoss = hasHarm("loss");

export type { Loss, LostRecords };

export interface Findings {
  readonly violations: readonly PublicFinding[];
  readonly outside: readonly OutsideFinding[];
}

interface LossInput extends Findings {
  readonly outcome: Outcome | null;
  readonly lostRecords?: readonly LostRecords[];
}

/** Returns the lost records by cause. */
export function lossesOf(trial: LossInput): Loss[] {
  const losses = new Map<string, Loss>();
  for (const { cause, status, reason, records } of lostRecordsOf(trial)) {
    losses.set(cause, {
      cause,
      status,
      reason,
      records: (losses.get(cause)?.records ?? 0) + records,
    });
  }
  return [...losses.values()];
}

/**
 * Returns the lost records by partition and cause. Results of earlier releases have only the findings.
 */
export function lostRecordsOf(trial: LossInput): readonly LostRecords[] {
  const { outcome, lostRecords } = trial;
  if (outcome === null || outcome.lost === 0) return [];
  if (lostRecords !== undefined) return lostRecords;
  // The oldest journals have no details per partition.
  const whole = { partition: "", lost: outcome.lost, lostOffsets: null, lostSpan: null };
  return (outcome.partitions.length > 0 ? outcome.partitions : [whole])
    .filter(({ lost }) => lost > 0)
    .map(({ partition, lost, lostOffsets, lostSpan }) => ({
      ...recordedCause(trial, partition, lostOffsets?.[0] ?? 0),
      ...{ partition, records: lost, offsets: lostOffsets, acknowledged: lostSpan },
    }));
}

/** The cause of a partition's losses in an old result. If its findings have several, it names all. */
function recordedCause(
  { violations, outside }: Findings,
  name: string,
  lostOffset: number,
): Omit<Loss, "records"> {
  const isLocal = (one: PublicFinding): boolean =>
    isLoss(one) && (name === "" || `${one.topic}-${one.partition}` === name);
  // A finding that starts at an earlier offset than the one that reports this loss is about other records.
  const starts = outside.filter(isLocal).flatMap(({ offset }) => offset ?? []);
  const from = Math.max(0, ...starts.filter((offset) => offset <= lostOffset));
  const isOwn = (one: PublicFinding): boolean => isLocal(one) && (one.offset ?? from) >= from;
  const [violation, waived] = [violations.find(isOwn), outside.filter(isOwn).map(causeOf)];
  const causes = violation === undefined ? waived : [causeOf(violation), ...waived];
  const [first = causeOf(undefined)] = causes;
  const names = [...new Set(causes.map(({ cause }) => cause))];
  if (names.length <= 1) return first;
  const status = STATUSES.find((one) => causes.some((cause) => cause.status === one));
  const reason = "the release that ran this trial did not record which";
  return { cause: names.join(" or "), status: status as Loss["status"], reason };
}

export function causeOf(finding: PublicFinding | Outside | undefined): Omit<Loss, "records"> {
  if (finding === undefined) {
    return { cause: "unexplained", status: "inconclusive", reason: "no check explains this loss" };
  }
  if (!("waiver" in finding)) {
    return { cause: finding.check, status: "violated", reason: "a guarantee was violated" };
  }
  const { bug, waiver, clause, reason } = finding;
  return bug === undefined
    ? { cause: waiver === "" ? clause : waiver, status: "expected", reason }
    : { cause: bug.name, status: "known-bug", reason };
}
