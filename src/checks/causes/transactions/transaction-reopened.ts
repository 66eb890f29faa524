/**
 * A truncation restores the newest producer snapshot, but replays the batches after it only if the log
 * knew a producer. A transaction that ended after the snapshot is then open again, and one whose
 * marker was truncated is not [PID-11, PID-12].
 */
import { trackExpiry } from "../../invariants/producers/expiry.ts";
import type { ReplicaLog } from "../../invariants/shadow/replica-log.ts";
import type { Micros, Occurrence, PartitionShadow, RecordBatch, Watch } from "../cause.ts";
import {
  commits,
  defineCause,
  endOf,
  GONE,
  MISSED,
  nextMarker,
  SKIPS,
  STALLED,
  time,
  transactionOf,
} from "../cause.ts";

const EXPOSED = ["OpenTransactionsHidden", "AbortedNotRead", "G1a"] as const;

interface Reopening {
  readonly partition: PartitionShadow;
  readonly log: ReplicaLog;
  readonly producerId: number;
  /** The first offset of the transaction. */
  readonly from: number;
  /** The log end offset after the truncation. */
  readonly end: number;
  readonly at: Micros;
  readonly because: string;
}

export const TRANSACTION_REOPENED = defineCause({
  name: "transaction-reopened",
  clause: "C-55",
  reason: "a truncation left a replica with the wrong state of a transaction",
  fact: "a replica whose producers had all expired truncated its log, and took the state of its transactions from an older snapshot",
  reach:
    "the partition's stalls until the producer's next marker and, if that is an abort, the producer's records from that transaction on; or the records of a transaction whose marker was truncated, which `read_committed` consumers can receive, and, if it aborts, the earlier values of its keys, which that replica can compact away",
  remedies: ["longer-producer-memory"],
  waives: [
    ...new Set([
      ...STALLED,
      ...GONE,
      ...SKIPS,
      ...MISSED,
      ...EXPOSED,
      "ProducerStateMatchesLog" as const,
      "CompactionKeepsLatest" as const,
    ]),
  ],
  bug: {
    summary:
      "A replica whose producers have all expired does not replay its log after a truncation, so it can take an ended transaction for open, or an open one for ended.",
    versions: { on: ["4.4"] },
    harm: "blocks read_committed consumers, and can lose committed records",
    evidence: "real",
    command: "trial compare transaction-reopened --kafka 4.4",
    needs: { replicas: 2, has: ["transactions"] },
  },
  watch(context) {
    const { observers, shadow } = context;
    const mayHaveExpired = trackExpiry(context);
    /** Where each log was truncated. A real broker may fetch again before its log is inspected. */
    const truncations = new Map<ReplicaLog, number>();
    observers.on("LogTruncated", (o) => {
      truncations.set(shadow.partition(o.topic, o.partition).replica(o.broker).log, o.to);
    });
    observers.onStep("LogInspected", (step, _node, at) => {
      const { broker, logEndOffset: end } = step;
      const partition = shadow.partition(step.topic, step.partition);
      const { log } = partition.replica(broker);
      const truncatedTo = truncations.get(log) ?? end;
      truncations.delete(log);
      if (step.after !== "truncation") return;
      const isKept = ({ producerId, baseOffset }: RecordBatch): boolean =>
        producerId >= 0 && baseOffset < truncatedTo;
      const isExpired = (batch: RecordBatch): boolean => mayHaveExpired(broker, batch, at);
      const newest = log.batches.findLast(isKept);
      if (newest === undefined || !isExpired(newest)) return;
      const last = lastBatches(log.batches.filter(isKept));
      if (!last.every(isExpired)) return;
      const cause = `broker ${broker} truncated ${partition.name} at ${time(at)} after its producers had expired`;
      const open = step.producers.filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0);
      for (const { producerId, currentTxnStartOffset: from } of open) {
        const marker = nextMarker(log, producerId, from);
        if (marker === null) continue;
        const because = `${cause}, and reopened the transaction at offset ${from}, which had ended at ${marker.baseOffset}`;
        waiveReopened(context, { partition, log, producerId, from, end, at, because });
      }
      for (const batch of last) {
        if (batch.isControl || !batch.isTransactional) continue;
        if (open.some(({ producerId }) => producerId === batch.producerId)) continue;
        // If the marker is back already, only an abort that the index lacks shows the bug.
        const marker = nextMarker(log, batch.producerId, batch.baseOffset);
        const isIndexed = step.aborted.some(({ lastOffset }) => lastOffset === marker?.baseOffset);
        if (marker !== null && (commits(marker) || isIndexed)) continue;
        const because = `${cause}, and did not notice that the transaction at offset ${batch.baseOffset} was open again`;
        waiveUnnoticed(context, { at, because }, partition, broker, batch);
      }
    });
  },
});

/** The last batch of each producer. */
function lastBatches(batches: readonly RecordBatch[]): RecordBatch[] {
  return [...new Map(batches.map((batch) => [batch.producerId, batch])).values()];
}

/** The producer's next marker decides the transaction again, with all that the producer wrote since. */
function waiveReopened({ waive }: Watch, reopening: Reopening): void {
  const { partition, log, producerId, from, end, at, because } = reopening;
  const next = (): RecordBatch | null => nextMarker(log, producerId, end);
  waive({ at, because, partition, from, checks: STALLED, isReached: () => next() === null });

  const isReached = (): boolean => isAbort(next());
  const own = log.batches.filter(
    (batch) => batch.producerId === producerId && batch.baseOffset >= from && !batch.isControl,
  );
  const records = valuesOf(own);
  waive({ at, because, partition, records, checks: GONE, isReached });
  waive({ at, because, records, checks: MISSED, isReached });
  // A skip also spans the neighboring markers and aborted records, which no consumer would have got.
  const has = (offset: number): boolean => {
    const batch = log.batchAt(offset);
    if (batch === null || !batch.isTransactional) return false;
    if (batch.isControl || own.includes(batch)) return true;
    return isAbort(nextMarker(log, batch.producerId, offset));
  };
  waive({ at, because, partition, offsets: { has }, checks: SKIPS, isReached });
}

/** The replica does not hold consumers back at the transaction, and does not index its abort. */
function waiveUnnoticed(
  { waive }: Watch,
  cause: Occurrence,
  partition: PartitionShadow,
  broker: number,
  last: RecordBatch,
): void {
  const { log } = partition.replica(broker);
  const batches = [last, ...transactionOf(log, last)];
  const from = Math.min(...batches.map(({ baseOffset }) => baseOffset));
  const records = valuesOf(batches);
  waive({ ...cause, partition, from, to: endOf(last), records, checks: EXPOSED });
  waive({ ...cause, records, checks: MISSED });
  const isReached = (): boolean => log.has(last);
  waive({ ...cause, partition, brokers: [broker], checks: ["ProducerStateMatchesLog"], isReached });
  // The cleaner finds aborted records through the index, so it lets these supersede committed ones.
  waive({
    ...cause,
    partition,
    brokers: [broker],
    offsets: supersededBy(batches, log),
    checks: ["CompactionKeepsLatest"],
    isReached: (_, finding) =>
      finding?.record !== undefined &&
      log.has(last) &&
      isAbort(nextMarker(log, last.producerId, last.baseOffset)),
  });
}

/** The offsets of the log's records that precede a record of `batches` with the same key. */
function supersededBy(batches: readonly RecordBatch[], log: ReplicaLog): ReadonlySet<number> {
  const keysOf = ({ baseOffset, records }: RecordBatch) =>
    records.map(({ key }, position) => ({ key, offset: baseOffset + position }));
  const newer = batches.flatMap(keysOf);
  const superseded = log.batches
    .flatMap(keysOf)
    .filter(({ key, offset }) => newer.some((one) => one.key === key && one.offset > offset));
  return new Set(superseded.map(({ offset }) => offset));
}

function valuesOf(batches: readonly RecordBatch[]): ReadonlySet<string> {
  return new Set(batches.flatMap(({ records }) => records.flatMap(({ value }) => value ?? [])));
}

function isAbort(marker: RecordBatch | null): boolean {
  return marker !== null && !commits(marker);
}
