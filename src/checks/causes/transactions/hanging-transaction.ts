/** A delayed record opens a transaction that never ends (KIP-890). */
import { defineCause, GONE, STALLED, TRANSACTIONS } from "../cause.ts";
import { UP_TO_MARKER, waiveHanging } from "../shared/hanging.ts";
import { describeDelay, Transactions } from "../shared/transactions.ts";

export const HANGING_TRANSACTION = defineCause({
  name: "hanging-transaction",
  clause: "C-58",
  reason: "leaders do not verify transactions before Kafka 3.6",
  fact: "a record arrived after its transaction had ended, which leaders do not check before Kafka 3.6",
  reach: `the partition's stalls and its records from that one on, ${UP_TO_MARKER}`,
  remedies: ["newer-release"],
  waives: [...TRANSACTIONS, "G1a", "G1b", ...GONE, ...STALLED],
  bug: {
    summary:
      "A Produce request that arrives after its transaction has ended opens a transaction that never ends.",
    versions: "before 3.6, or with verification disabled",
    harm: "blocks read_committed consumers, and can break atomicity",
    evidence: "upstream",
    ticket: "KAFKA-14402",
    needs: { features: { transactionsVerified: false }, has: ["transactions"] },
  },
  watch(context) {
    const { facts, use, waive } = context;
    const transactions = use(Transactions);
    transactions.written.listen((partition, o, at) => {
      const { batch } = o;
      // A leader that verifies transactions rejects records that belong to none.
      if (facts.features.transactionsVerified !== false) return;
      if (transactions.awaitsMarker(partition, o)) return;
      const because = `${describeDelay(batch, partition, at)}, when its transaction had ended, and opened another that no coordinator knows of`;
      waiveHanging(context, { at, because, partition, from: batch.baseOffset }, batch.producerId);
      const records = transactions.adopt(batch);
      if (records !== null) waive({ at, because, records });
    });
  },
});
