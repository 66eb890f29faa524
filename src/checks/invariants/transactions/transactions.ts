/** Finds transactions in the logs, and checks what read_committed consumers may see. */

import type { readMarker as ReadMarker } from "../../../model/protocol/transaction-marker.ts";
import type { RecordBatch } from "../../../protocol/records.ts";
import { quoted } from "../../record-text.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { NO_DATA_LOSS } from "../premises.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";
import { endOf, type ReplicaLog } from "../shadow/replica-log.ts";

type Marker = NonNullable<ReturnType<typeof ReadMarker>>;

/** The marker that ends the batch's transaction, or null if the log has none yet. */
export function markerAfter(log: ReplicaLog, batch: RecordBatch): RecordBatch | null {
  return nextMarker(log, batch.producerId, endOf(batch));
}

/** A producer's first marker at or after an offset, or null if the log has none yet. */
export function nextMarker(log: ReplicaLog, producerId: number, from: number): RecordBatch | null {
  const { batches } = log;
  const isIts = (next: RecordBatch) => next.isControl && next.producerId === producerId;
  // A slow consumer may return records that every replica has since deleted.
  if (from < log.start) for (const next of log.foldedFrom(from)) if (isIts(next)) return next;
  for (let i = log.indexOf(from); i < batches.length; i++) {
    const next = batches[i] as RecordBatch;
    if (isIts(next)) return next;
  }
  return null;
}

/** The batches that a marker ends. */
export function transactionOf(log: ReplicaLog, marker: RecordBatch): RecordBatch[] {
  const found: RecordBatch[] = [];
  for (let i = log.indexOf(marker.baseOffset) - 1; i >= 0; i--) {
    const batch = log.batches[i] as RecordBatch;
    if (batch.producerId !== marker.producerId) continue;
    if (batch.isControl) break;
    if (batch.isTransactional) found.push(batch);
  }
  return found;
}

/** Decodes the key: a version, then 0 for abort or 1 for commit. */
export function commits(marker: RecordBatch): Marker["committed"] {
  return marker.records[0]?.key?.charCodeAt(3) === 1;
}

/** Decodes the value: a version, then the epoch. */
export function coordinatorEpochOf(marker: RecordBatch): Marker["coordinatorEpoch"] {
  const value = marker.records[0]?.value ?? "";
  return [2, 3, 4, 5].reduce((epoch, i) => epoch * 256 + value.charCodeAt(i), 0);
}

export const COMMITTED_READS = {
  guarantees: {
    OpenTransactionsHidden: {
      description:
        "A read_committed consumer gets no records of a transaction that is still open in the partition.",
      source: "[TXN-40]",
      promisedWhen: NO_DATA_LOSS,
      clauses: ["C-55", "C-56"],
    },
    AbortedNotRead: {
      description: "A read_committed consumer gets no records of an aborted transaction.",
      source: "[TXN-42]",
      promisedWhen: NO_DATA_LOSS,
      clauses: ["C-57"],
    },
  },
  watch: watchCommittedReads,
} satisfies Invariants;

/** A read_committed consumer gets no open or aborted records [TXN-40, TXN-42]. */
function watchCommittedReads(context: CheckContext): void {
  const { observers, kafka } = context;
  const hidden = context.check("OpenTransactionsHidden");
  const unread = context.check("AbortedNotRead");
  const transactional = new Set<PartitionShadow>();

  observers.on("LogAppended", ({ batch, topic, partition }) => {
    if (batch.isTransactional) transactional.add(kafka.partition(topic, partition));
  });

  observers.on("FetchServed", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    if (o.readCommitted !== true || !transactional.has(partition)) return;
    const { log } = partition.replica(o.broker);
    for (let i = log.indexOf(o.fetchOffset); i < log.batches.length; i++) {
      const batch = log.batches[i] as RecordBatch;
      if (batch.baseOffset > o.lastOffset) return;
      if (!batch.isTransactional || batch.isControl) continue;
      hidden.evaluated++;
      const marker = markerAfter(log, batch);
      if (marker !== null && marker.baseOffset < o.highWatermark) continue;
      // A follower may become leader with a lower high watermark. A marker that was ever committed
      // still counts.
      if (marker !== null && partition.committed.log.has(marker)) continue;
      const observed =
        `broker ${o.broker} served offset ${batch.baseOffset} of ${partition.name} to a read_committed ` +
        `consumer while the transaction of producer ${batch.producerId} was open`;
      hidden.fail(at, observed, { partition, offset: batch.baseOffset, brokers: [o.broker] });
      return;
    }
  });

  observers.on("RecordsPolled", (o, _node, at) => {
    const partition = kafka.partition(o.topic, o.partition);
    if (o.readCommitted !== true || !transactional.has(partition)) return;
    const log = longest(partition);
    for (let i = 0; i < o.offsets.length; i++) {
      const offset = o.offsets[i] as number;
      const batch = log?.batchAt(offset) ?? null;
      if (log === null || batch === null || !batch.isTransactional) continue;
      const record = o.records[i]?.value ?? null;
      // The consumer read a different log.
      if (batch.records[offset - batch.baseOffset]?.value !== record) continue;
      unread.evaluated++;
      const marker = markerAfter(log, batch);
      if (marker === null || commits(marker) || isCommittedIn(partition, batch)) continue;
      const observed =
        `${o.consumer} uses read_committed but got ${quoted(record)} at offset ${offset} of ` +
        `${partition.name}, whose transaction was aborted at offset ${marker.baseOffset}`;
      unread.fail(at, observed, { partition, offset, record });
    }
  });
}

/** The log of the replica with the highest high watermark, which has all committed records. */
function longest({ replicas }: PartitionShadow): ReplicaLog | null {
  let found: PartitionShadow["replicas"][number];
  for (const replica of replicas) {
    if (replica === undefined) continue;
    if (found === undefined || replica.highWatermark > found.highWatermark) found = replica;
  }
  return found?.log ?? null;
}

/**
 * A log that lost the commit marker in a failure would wrongly match the batch with the next
 * marker.
 */
function isCommittedIn({ replicas }: PartitionShadow, batch: RecordBatch): boolean {
  return replicas.some((replica) => {
    const own = replica?.log.batchAt(batch.baseOffset) ?? null;
    if (replica === undefined || own?.crc !== batch.crc) return false;
    const marker = markerAfter(replica.log, own);
    return marker !== null && commits(marker);
  });
}
