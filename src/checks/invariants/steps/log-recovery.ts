/** Step rules for flushing and log recovery [LOG-25, LOG-26, LOG-30]. */
import type { CheckpointsTruncated, SegmentsRecovered } from "../../../model/kafka/steps.ts";
import { failure, type Problem } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { DAMAGED_LOG, DiskDamage } from "../restarts/disk-damage.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { COMPACTED_END, CompactedEnds } from "./compacted-ends.ts";
import { replicaOf, replicaRule, stepRule } from "./step-rule.ts";

export const LOG_RECOVERY = {
  guarantees: {
    RecoveryPointSynced: {
      ...stepRule(
        "The recovery point never passes what has been synced, and recovery validates everything above it.",
        "[LOG-25], [LOG-26], [LOG-30], KAFKA-3330",
      ),
      modelOnly:
        "that recovery validates everything above the recovery point, and that a truncation lowers it",
    },
  },
  watch: watchLogRecovery,
} satisfies Invariants;

function watchLogRecovery({ observers, kafka, check }: CheckContext): void {
  const rule = replicaRule(kafka, check("RecoveryPointSynced"));
  /** The highest offset that each log has synced since its last truncation. */
  const synced = new Map<ReplicaShadow, number>();
  /**
   * How far a log had been synced before its disk lost some of that. Kafka leaves the old recovery point in
   * its checkpoint file for a while, so another restart applies it to the records that were fetched again.
   */
  const formerEnds = new Map<ReplicaShadow, number>();
  const damage = new DiskDamage(observers, () => {});
  const compactedEnds = new CompactedEnds(observers);

  observers.onStep("LogOpened", (step, node, at) => {
    const replica = replicaOf(kafka, step);
    const end = synced.get(replica) ?? 0;
    const directory = `${step.root}${step.topic}-${step.partition}/`;
    if (step.logEndOffset < end && damage.affects(node, directory)) formerEnds.set(replica, end);
    compactedEnds.opened(replica, { step, node, at, syncedEnd: end });
  });
  observers.onStep("RecoveryPointSet", (step, _node, at) => {
    const { recoveryPoint, syncedEnd } = step;
    const replica = replicaOf(kafka, step);
    synced.set(replica, Math.max(syncedEnd, synced.get(replica) ?? 0));
    if (recoveryPoint > syncedEnd && recoveryPoint <= (formerEnds.get(replica) ?? 0)) {
      check("RecoveryPointSynced").suspend(DAMAGED_LOG);
      return;
    }
    if (compactedEnds.explains(replica, step)) {
      check("RecoveryPointSynced").suspend(COMPACTED_END);
      return;
    }
    const problem =
      recoveryPoint > syncedEnd
        ? `treats its log as flushed up to offset ${recoveryPoint}, but has synced it only up to ${syncedEnd}`
        : null;
    rule(step, at, failure("not-synced", problem));
  });
  observers.onStep("CheckpointsTruncated", (step, _node, at) => {
    const replica = replicaOf(kafka, step);
    synced.set(replica, Math.min(step.logEndOffset, synced.get(replica) ?? 0));
    formerEnds.delete(replica);
    rule(step, at, staleCheckpoint(step));
  });
  observers.onStep("SegmentsRecovered", (step, _node, at) => {
    if (step.logEndOffset === 0) return;
    const known = synced.get(replicaOf(kafka, step));
    if (known !== undefined) rule(step, at, recoveryProblem(step, known));
  });
  observers.on("ReplicaStopped", (o) => {
    if (o.deleted) for (const ends of [synced, formerEnds]) ends.delete(replicaOf(kafka, o));
  });
}

function staleCheckpoint(step: CheckpointsTruncated): Problem | null {
  const { logEndOffset, recoveryPoint, cleanerOffset } = step;
  const [file, offset] =
    recoveryPoint > logEndOffset ? ["recovery point", recoveryPoint] : ["cleaner", cleanerOffset];
  if (offset <= logEndOffset) return null;
  const text = `truncated its log to offset ${logEndOffset} but left the ${file} checkpoint at ${offset}`;
  return failure("stale-checkpoint", text);
}

function recoveryProblem(step: SegmentsRecovered, synced: number): Problem | null {
  const { firstOffset, scannedFrom, validEnd, logEndOffset } = step;
  if (logEndOffset > validEnd) {
    const text = `found a corrupt batch at offset ${validEnd} during recovery but kept its log up to ${logEndOffset}`;
    return failure("kept-corrupt-batch", text);
  }
  const trustedEnd = Math.min(scannedFrom, logEndOffset);
  // Retention may have deleted the unsynced segments, and then nothing was skipped.
  if (trustedEnd <= Math.max(synced, firstOffset)) return null;
  const text = `skipped recovery up to offset ${trustedEnd}, but had synced its log only up to ${synced}`;
  return failure("skipped-recovery", text);
}
