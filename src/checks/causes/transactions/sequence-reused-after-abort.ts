/**
 * A producer whose batch fails during a commit does not bump its epoch, and gives the batch's sequence numbers
 * to its next records. If the leader has the failed batch, it takes those for duplicates [TXN-61].
 */
import { defineCause, GONE, quoted, time } from "../cause.ts";

interface Writer {
  isCommitting: boolean;
  /** By value: the partition, producer ID, epoch and sequence number of the current transaction's records. */
  readonly slots: Map<string, string>;
  /** The slots of records that failed during a commit, and that the leader may have. */
  readonly abandoned: Set<string>;
}

export const SEQUENCE_REUSED_AFTER_ABORT = defineCause({
  name: "sequence-reused-after-abort",
  clause: "C-59",
  reason: "a producer reused the sequence numbers of a failed batch",
  fact: "a producer sent a record with the epoch and sequence number of one that had failed during a commit",
  reach: "that record, and the sum of its transfer",
  // The record is acknowledged with the failed one's offset, which is older than the record itself.
  remedies: ["newer-release"],
  waives: ["SumKept", "NoAcknowledgedWriteLost", "G1b", "inconsistent-offsets", ...GONE],
  bug: {
    summary:
      "A producer whose batch times out during a commit reuses its sequence numbers, so the next transaction's records are acknowledged without being written.",
    versions: { on: ["3.9"] },
    harm: "loses acknowledged records",
    scenario: "docs/finds/sequence-reused-after-abort.yaml",
    evidence: "real",
    command: "trial run sequence-reused-after-abort --seed 1 --real --kafka 3.9 --clients java",
    needs: { features: { transactionsV2: false }, has: ["transactions"] },
  },
  watch({ observers, waive }) {
    const writers = new Map<string, Writer>();
    observers.on("TransactionCalled", ({ producer, call }) => {
      const writer = writers.get(producer);
      if (call === "begin") {
        const abandoned = writer?.abandoned ?? new Set<string>();
        writers.set(producer, { isCommitting: false, slots: new Map(), abandoned });
      } else if (call === "commit" && writer !== undefined) writer.isCommitting = true;
    });
    observers.on("RecordFailed", ({ producer, value, definite }) => {
      const writer = writers.get(producer);
      const slot = writer?.slots.get(value ?? "");
      if (writer?.isCommitting && slot !== undefined && !definite) writer.abandoned.add(slot);
    });
    observers.on("RecordSent", (o, _node, at) => {
      const writer = writers.get(o.producer);
      if (writer === undefined || o.value === null) return;
      const slot = `${o.topic}-${o.partition} ${o.producerId} ${o.producerEpoch} ${o.sequence}`;
      writer.slots.set(o.value, slot);
      // If this record is rejected too, the next one gets the same sequence number.
      if (o.attempt > 1 || !writer.abandoned.has(slot)) return;
      const because =
        `${o.producer} sent ${quoted(o.value)} at ${time(at)} with the epoch and sequence number of a ` +
        "record that had failed during a commit";
      waive({ at, because, records: new Set([o.value]) });
      // The other side of a transfer takes effect alone.
      waive({ at, because, records: writer.slots, checks: ["SumKept"] });
    });
  },
});
