/**
 * A truncation restores the newest producer snapshot, but replays the batches after it only if the log
 * knew a producer. A transaction that ended after the snapshot is then open again [PID-11, PID-12].
 */
import { trackExpiry } from "../../invariants/producers/expiry.ts";
import type { ReplicaLog } from "../../invariants/shadow/replica-log.ts";
import type { Micros, PartitionShadow, RecordBatch, Watch } from "../cause.ts";
import { commits, defineCause, GONE, MISSED, nextMarker, SKIPS, STALLED, time } from "../cause.ts";

const UNREAD = [...GONE, ...SKIPS] as const;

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
  reason: "a truncation reopened a transaction that had ended",
  fact: "a replica whose producers had all expired truncated its log, and restored an ended transaction from a snapshot as open",
  reach:
    "the partition's stalls until the producer's next marker and, if that is an abort, the producer's records from that transaction on",
  remedies: ["longer-producer-memory"],
  waives: [...new Set([...STALLED, ...UNREAD, ...MISSED])],
  bug: {
    summary:
      "A replica whose producers have all expired does not replay its log after a truncation, so an ended transaction can be open again.",
    versions: { on: ["4.4"] },
    harm: "blocks read_committed consumers, and can lose committed records",
    evidence: "real",
    command: "trial compare transaction-reopened --kafka 4.4",
  },
  watch(context) {
    const { observers, shadow } = context;
    const mayHaveExpired = trackExpiry(context);
    observers.onStep("LogInspected", (step, _node, at) => {
      if (step.after !== "truncation") return;
      const { broker, logEndOffset: end } = step;
      const partition = shadow.partition(step.topic, step.partition);
      const { log } = partition.replica(broker);
      for (const { producerId, currentTxnStartOffset: from } of step.producers) {
        const marker = from < 0 ? null : nextMarker(log, producerId, from);
        if (marker === null) continue;
        if (!lastBatches(log).every((batch) => mayHaveExpired(broker, batch, at))) return;
        const because =
          `broker ${broker} truncated ${partition.name} at ${time(at)} after its producers had expired, and reopened ` +
          `the transaction at offset ${from}, which had ended at ${marker.baseOffset}`;
        waiveReopened(context, { partition, log, producerId, from, end, at, because });
      }
    });
  },
});

/** The last batch of each idempotent or transactional producer. */
function lastBatches({ batches }: ReplicaLog): RecordBatch[] {
  const known = batches.filter(({ producerId }) => producerId >= 0);
  return [...new Map(known.map((batch) => [batch.producerId, batch])).values()];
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
  const records = new Set(
    own.flatMap((batch) => batch.records.flatMap(({ value }) => value ?? [])),
  );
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

function isAbort(marker: RecordBatch | null): boolean {
  return marker !== null && !commits(marker);
}
