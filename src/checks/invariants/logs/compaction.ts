/**
 * Invariants for what the log cleaner may remove [C-44, LOG-53, LOG-54], checked at each removal.
 *
 * A record may be removed only if it was aborted, or if a later record with its key was below the
 * high watermark when cleaning started [LOG-50]. A marker may be removed only after all records of
 * its transaction. A producer's last batch stays, even if empty. Only the model's assertions cover
 * tombstone retention [LOG-52] and the removal of records without a key.
 */

import type {
  HighWatermarkMoved,
  LogCleaned,
  LogLoaded,
  LogTruncated,
} from "../../../model/kafka/observations.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { type Micros, type Observers, SECOND } from "../../../sim/index.ts";
import { failure } from "../../problem.ts";
import { quoted } from "../../record-text.ts";
import type { Check, CheckContext, Invariants } from "../invariant.ts";
import { UNKNOWN_SETTINGS } from "../lost-metadata.ts";
import { ALWAYS } from "../premises.ts";
import { trackExpiry } from "../producers/expiry.ts";
import type { KafkaShadow } from "../shadow/kafka-shadow.ts";
import type { ReplicaShadow } from "../shadow/partition-shadow.ts";
import { watchSlowDisks } from "../slow-disks.ts";
import { commits, markerAfter, transactionOf } from "../transactions/transactions.ts";

export const COMPACTION = {
  guarantees: {
    CompactionKeepsLatest: {
      description:
        "Compaction removes a record with a value only if a later, committed one has its key, and only in a topic for which it has been configured.",
      source: "C-44, [LOG-50, LOG-51], KAFKA-13194",
      promisedWhen: ALWAYS,
      clauses: ["C-44"],
    },
    CompactionKeepsSequences: {
      description:
        "Compaction keeps the last batch of each producer that has not expired, even if empty, to preserve its sequence number.",
      source: "[LOG-54], KAFKA-5490",
      promisedWhen: ALWAYS,
      clauses: [],
    },
    MarkersOutliveRecords: {
      description: "Compaction removes a marker only when no record of its transaction is left.",
      source: "[LOG-53], KAFKA-8351, KAFKA-14055",
      promisedWhen: ALWAYS,
      clauses: ["C-55"],
    },
  },
  watch: watchCompaction,
} satisfies Invariants;

/** The longest time that cleaning one group of segments takes on a healthy disk. */
const CLEANING = SECOND;

function watchCompaction(context: CheckContext): void {
  const { kafka, observers } = context;
  const check = context.check("CompactionKeepsLatest");
  const sequences = context.check("CompactionKeepsSequences");
  const markers = context.check("MarkersOutliveRecords");
  const fallen = watchFalls(observers, kafka);
  const wasOvertaken = watchOvertaking(context);
  const mayHaveExpired = trackExpiry(context);

  observers.on("LogCleaned", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    const replica = partition.replica(o.broker);
    // A log without a role may be left over from a deleted topic.
    if (!replica.stray && replica.role !== "none" && !mayCompact(kafka, o, check)) {
      const observed = `broker ${o.broker} compacted ${partition.name}, although no committed cleanup.policy asks for that`;
      const subject = { partition, brokers: [o.broker], excusedAs: "wrong-settings" } as const;
      check.fail(at, failure("not-compacted", observed), subject);
    }
    const highWatermark = Math.max(replica.highWatermark, fallen.get(replica) ?? 0);
    const latest = latestBelow(highWatermark, replica);
    const isOvertaken = wasOvertaken(o, at);
    for (const { batch, positions, whole, aborted = false } of o.removed) {
      if (batch.producerId >= 0) {
        sequences.evaluated++;
        const isLast = replica.sequences.last(batch.producerId)?.baseOffset === batch.baseOffset;
        const isActive = isLast && !mayHaveExpired(o.broker, batch, at);
        if (whole && isActive && !isOvertaken && !isFenced(replica, batch)) {
          const observed =
            `broker ${o.broker} removed the batch at offset ${batch.baseOffset} of ` +
            `${partition.name}, the last one of producer ${batch.producerId}`;
          sequences.fail(at, observed, {
            partition,
            offset: batch.baseOffset,
            brokers: [o.broker],
          });
        }
      }
      if (batch.isControl) {
        markers.evaluated++;
        const left = transactionOf(replica.log, batch).find((one) => !isGone(replica, one));
        if (positions.length === 0 || left === undefined) continue;
        const observed =
          `broker ${o.broker} removed the marker at offset ${batch.baseOffset} of ${partition.name}, and ` +
          `records of its transaction remain at offset ${left.baseOffset}`;
        markers.fail(at, observed, { partition, offset: batch.baseOffset, brokers: [o.broker] });
        continue;
      }
      // Aborted records are not part of their key's history.
      if (aborted && !isCommitted(replica, batch)) continue;
      for (const position of positions) {
        const record = batch.records[position];
        if (record === undefined || record.key === null || record.value === null) continue;
        check.evaluated++;
        const offset = batch.baseOffset + position;
        const newer = latest.get(record.key) ?? -1;
        if (newer > offset) continue;
        const observed =
          `broker ${o.broker} removed ${quoted(record.value)} of key ${quoted(record.key)} at offset ${offset} ` +
          `of ${partition.name}, and no record of that key follows below its high watermark ` +
          `${highWatermark}`;
        check.fail(at, observed, { partition, offset, brokers: [o.broker], record: record.value });
      }
    }
  });
}

/**
 * Returns a function that tells whether a truncation may have overtaken the cleaning that has just ended.
 * Kafka looks up the producers' last batches once per group of segments. Truncating the active segment in
 * the meantime changes them but does not stop the cleaner [LOG-54].
 */
function watchOvertaking(context: CheckContext): (cleaned: LogCleaned, at: Micros) => boolean {
  const { observers, kafka } = context;
  const lastPrompt = watchSlowDisks(context, CLEANING);
  /** Time of each log's last truncation, if it has not been cleaned since. */
  const cut = new Map<ReplicaShadow, Micros>();
  observers.on("LogTruncated", (o, _node, at) => {
    cut.set(kafka.partition(o.topic, o.partition).replica(o.broker), at);
  });
  return ({ topic, partition, broker }, at) => {
    const replica = kafka.partition(topic, partition).replica(broker);
    const cutAt = cut.get(replica) ?? Number.NEGATIVE_INFINITY;
    cut.delete(replica);
    return lastPrompt(broker, at) - cutAt < CLEANING;
  };
}

/** True also if the committed settings are unknown. */
function mayCompact({ view }: KafkaShadow, { broker, topic }: LogCleaned, check: Check): boolean {
  if (!view.nodeMetadata.isComparable) check.suspend(UNKNOWN_SETTINGS);
  const configs = view.nodeMetadata.isComparable ? view.settings.everCommitted(broker, topic) : [];
  return configs.length === 0 || configs.some((one) => one["cleanup.policy"].includes("compact"));
}

/** A batch below the log start offset may have been deleted with its segment. */
function isGone(replica: ReplicaShadow, batch: RecordBatch): boolean {
  return (
    replica.emptied.has(batch) || batch.baseOffset + batch.lastOffsetDelta < replica.logStartOffset
  );
}

function isCommitted({ log }: ReplicaShadow, batch: RecordBatch): boolean {
  const marker = markerAfter(log, batch);
  return marker !== null && commits(marker);
}

/**
 * A marker with a higher epoch resets the producer's sequence, and the cleaner keeps the marker
 * instead [LOG-54].
 */
function isFenced({ log }: ReplicaShadow, { producerId, producerEpoch }: RecordBatch): boolean {
  return log.batches.some(
    (one) => one.isControl && one.producerId === producerId && one.producerEpoch > producerEpoch,
  );
}

/**
 * Tracks high watermarks that dropped without a truncation. A follower adopts its new leader's
 * lower value while a cleaning in progress continues.
 */
function watchFalls(observers: Observers, kafka: KafkaShadow): ReadonlyMap<ReplicaShadow, number> {
  const fallen = new Map<ReplicaShadow, number>();
  const replicaOf = (o: HighWatermarkMoved | LogTruncated | LogLoaded) =>
    kafka.partition(o.topic, o.partition).replica(o.broker);
  observers.on("HighWatermarkMoved", (o) => {
    if (o.to >= o.from) return;
    const replica = replicaOf(o);
    fallen.set(replica, Math.max(o.from, fallen.get(replica) ?? 0));
  });
  observers.on("LogTruncated", (o) => {
    const replica = replicaOf(o);
    const highest = fallen.get(replica);
    if (highest !== undefined && highest > o.to) fallen.set(replica, o.to);
  });
  observers.on("LogLoaded", (o) => {
    fallen.delete(replicaOf(o));
  });
  return fallen;
}

/** The highest offset of each key below the high watermark. An aborted record supersedes nothing. */
function latestBelow(highWatermark: number, { log }: ReplicaShadow): ReadonlyMap<string, number> {
  const latest = new Map<string, number>();
  /** The producers whose next marker is an abort. */
  const aborting = new Set<number>();
  for (const batch of [...log.batches].reverse()) {
    const { baseOffset, records, producerId } = batch;
    if (batch.isControl) {
      if (records.length === 0 || commits(batch)) aborting.delete(producerId);
      else aborting.add(producerId);
    } else if (!batch.isTransactional || !aborting.has(producerId)) {
      for (let i = Math.min(records.length, highWatermark - baseOffset) - 1; i >= 0; i--) {
        const key = records[i]?.key ?? null;
        if (key !== null && !latest.has(key)) latest.set(key, baseOffset + i);
      }
    }
  }
  return latest;
}
