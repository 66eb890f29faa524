/** Works out the causes of lost records for journals that have only a trial's findings. */
import type { PublicFinding } from "../../checks/finding.ts";
import { causeOf, isLoss, type Loss, releasedCause, sumByCause } from "../../trial/judge/losses.ts";
import { existingRecords } from "../../trial/outcome/existing-counts.ts";
import { STATUSES } from "../../trial/status.ts";
import type { TrialSummary } from "../workers/task.ts";

type Stored = Pick<TrialSummary, "violations" | "outside" | "outcome">;

/** Adds the causes of lost existing data to a list that has only those of the load's records. */
export function withExistingLosses(losses: readonly Loss[], outcome: Stored["outcome"]): Loss[] {
  if (outcome?.existing === undefined || losses.some(({ volume }) => volume?.existing))
    return [...losses];
  const lost = existingRecords(outcome.existing).filter(({ figure }) => figure === "lost");
  const shares = lost.map(({ cause, records, volume }) => ({
    ...releasedCause(cause),
    records,
    volume,
  }));
  return sumByCause([...losses, ...shares]);
}

export function formerLosses(trial: Stored): Loss[] {
  const { outcome } = trial;
  if (outcome === null) return [];
  // The oldest journals have no details per partition.
  const whole = { partition: "", lost: outcome.lost, lostOffsets: null };
  const parts = (outcome.partitions.length > 0 ? outcome.partitions : [whole])
    .filter(({ lost }) => lost > 0)
    .map(({ partition, lost, lostOffsets }) => ({
      ...recordedCause(trial, partition, lostOffsets?.[0] ?? 0),
      records: lost,
    }));
  return sumByCause(parts);
}

/** If a partition's findings have several causes, this names all of them. */
function recordedCause(
  { violations, outside }: Stored,
  name: string,
  lostOffset: number,
): Omit<Loss, "records"> {
  const isLocal = (finding: PublicFinding): boolean =>
    isLoss(finding) && (name === "" || `${finding.topic}-${finding.partition}` === name);
  // A finding that starts at an earlier offset than the one that reports this loss is about other records.
  const starts = outside.filter(isLocal).flatMap(({ offset }) => offset ?? []);
  const from = Math.max(0, ...starts.filter((offset) => offset <= lostOffset));
  const isOwn = (finding: PublicFinding): boolean =>
    isLocal(finding) && (finding.offset ?? from) >= from;
  const causes = [...violations.filter(isOwn).slice(0, 1), ...outside.filter(isOwn)].map(causeOf);
  const names = [...new Set(causes.map((cause) => cause.name))];
  if (names.length <= 1) return releasedCause(causes[0] ?? null);
  const status = STATUSES.find((worst) => causes.some((cause) => cause.status === worst));
  const reason = "the release that ran this trial did not record which";
  return { cause: names.join(" or "), status: status as Loss["status"], reason };
}
