/** Derives the model's steps for retention and flushing from two reports of a real log. */
import type { TopicSettingsUsed } from "../../../src/model/kafka/duty-steps.ts";
import type { RecoveryPointSet, SegmentExpired } from "../../../src/model/kafka/steps.ts";
import type { RecordBatch } from "../../../src/protocol/records.ts";
import { segmentPath, segmentsIn } from "../decode/log-file.ts";
import type { ReplicaLimits, ReplicaState } from "../decode/probe-reports.ts";

export interface LogChange {
  readonly broker: number;
  readonly before: ReplicaState;
  readonly state: ReplicaState;
}

/** Examines the segments that the recovery point has just passed. Those below the log start need no sync. */
export function recoveryPointStep(
  { broker, before, state }: LogChange,
  folder: string,
  isUnsynced: (path: string) => boolean,
): RecoveryPointSet | null {
  const { topic, partition, recoveryPoint, logStartOffset } = state;
  const bases = segmentsIn(folder);
  const passed = bases.filter((_, i) => {
    const end = bases[i + 1] ?? Number.POSITIVE_INFINITY;
    return Math.max(before.recoveryPoint, logStartOffset) < end && end <= recoveryPoint;
  });
  if (passed.length === 0) return null;
  const unsynced = passed.find((base) => isUnsynced(segmentPath(folder, base)));
  const syncedEnd =
    unsynced === undefined ? recoveryPoint : Math.max(unsynced, before.recoveryPoint);
  return { kind: "RecoveryPointSet", broker, topic, partition, recoveryPoint, syncedEnd };
}

/**
 * For a replica whose log start offset has risen without a request or response. `batches` are as they
 * were first written, so the age of the last deleted one is unknown if the log may have been compacted.
 */
export function retentionStep(
  { broker, before, state }: LogChange,
  limits: ReplicaLimits,
  batches: readonly RecordBatch[],
  wallMillis: number,
): SegmentExpired | null {
  const { topic, topicId, partition, logStartOffset: endOffset, highWatermark } = state;
  const last = batches.findLast(({ baseOffset }) => baseOffset < endOffset);
  if (last === undefined || last.baseOffset < before.logStartOffset) return null;
  const remaining = batches.filter(({ baseOffset }) => baseOffset >= endOffset);
  return {
    kind: "SegmentExpired",
    ...{ broker, topic, topicId, partition, endOffset, highWatermark },
    logStartOffset: before.logStartOffset,
    ageMs: wallMillis - last.maxTimestamp,
    remainingBytes: remaining.reduce((sum, { sizeInBytes }) => sum + sizeInBytes, 0),
    config: retentionOf(limits),
  };
}

export function settingsStep(
  broker: number,
  topic: string,
  limits: ReplicaLimits,
): TopicSettingsUsed {
  const config = { ...retentionOf(limits), "min.insync.replicas": limits.minInsyncReplicas };
  return { kind: "TopicSettingsUsed", broker, topic, config };
}

function retentionOf({
  deletes,
  retentionMs,
  retentionBytes,
}: ReplicaLimits): SegmentExpired["config"] {
  return {
    "cleanup.policy": deletes ? "delete" : "compact",
    "retention.ms": retentionMs,
    "retention.bytes": retentionBytes,
  };
}
