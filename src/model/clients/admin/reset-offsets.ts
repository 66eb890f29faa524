/**
 * Works like `kafka-consumer-groups --reset-offsets --execute`: checks that the group is inactive,
 * looks up the new offsets and commits them.
 */
import type { Flow } from "../../../sim/index.ts";
import { type Admin, KafkaClientError, type TopicPartition } from "../api.ts";

/** Where a group should resume. */
export type ResetTarget =
  | { readonly kind: "earliest" }
  | { readonly kind: "latest" }
  | { readonly kind: "offset"; readonly offset: number }
  /** Relative to the committed offset. Negative values move back. */
  | { readonly kind: "shift"; readonly by: number }
  /** The first record at or after this timestamp, in milliseconds. */
  | { readonly kind: "timestamp"; readonly timestamp: number };

/**
 * Throws NON_EMPTY_GROUP if the group has members. If `partitions` is null, resets all with a
 * committed offset.
 */
export function* resetOffsets(
  admin: Admin,
  group: string,
  partitions: readonly TopicPartition[] | null,
  target: ResetTarget,
): Flow<void> {
  const { state } = yield* admin.groups.describe(group);
  if (state !== "Empty" && state !== "Dead") {
    const message = `offsets can only be reset while a group has no members; ${group} is ${state}`;
    throw new KafkaClientError("NON_EMPTY_GROUP", message, true);
  }
  const committed = yield* admin.groups.committed(group);
  const offsets = [];
  for (const { topic, partition } of partitions ?? committed) {
    const known = committed.find((one) => one.topic === topic && one.partition === partition);
    const offset = yield* newOffset(admin, { topic, partition }, known?.offset ?? null, target);
    offsets.push({ topic, partition, offset, leaderEpoch: -1, metadata: "" });
  }
  if (offsets.length > 0) yield* admin.groups.commit(group, offsets);
}

/** An offset outside the log is clamped to the log's start or end. */
function* newOffset(
  admin: Admin,
  partition: TopicPartition,
  committed: number | null,
  target: ResetTarget,
): Flow<number> {
  const earliest = (yield* admin.listOffset(partition, "earliest"))?.offset ?? 0;
  const latest = (yield* admin.listOffset(partition, "latest"))?.offset ?? 0;
  if (target.kind === "earliest") return earliest;
  if (target.kind === "latest") return latest;
  if (target.kind === "timestamp") {
    return (yield* admin.listOffset(partition, target.timestamp))?.offset ?? latest;
  }
  if (target.kind === "shift" && committed === null) {
    const message = `${partition.topic}-${partition.partition}: there is no committed offset to shift`;
    throw new KafkaClientError("NO_OFFSET_FOR_PARTITION", message, true, partition);
  }
  const wanted = target.kind === "offset" ? target.offset : (committed ?? 0) + target.by;
  return Math.min(Math.max(wanted, earliest), latest);
}
