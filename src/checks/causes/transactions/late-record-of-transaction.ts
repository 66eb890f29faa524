/** A leader verifies that a transaction is open, but cannot tell which one a record is for (KIP-890). */
import { defineCause, GONE, TRANSACTIONS } from "../cause.ts";
import { describeDelay, Transactions } from "../shared/transactions.ts";

export const LATE_RECORD_OF_TRANSACTION = defineCause({
  name: "late-record-of-transaction",
  clause: "C-59",
  reason: "a delayed record joined the wrong transaction",
  fact: "a delayed record became part of the producer's next transaction",
  reach: "that record and the records of that transaction",
  remedies: ["newer-release"],
  waives: [...TRANSACTIONS, "G1a", "G1b", ...GONE],
  bug: {
    summary: "A delayed Produce request can add its records to the producer's next transaction.",
    versions: "0.11 to 3.9, and later without transaction.version=2",
    harm: "breaks a transaction's atomicity",
    evidence: "upstream",
    ticket: "KAFKA-14402",
    needs: { features: { transactionsV2: false }, has: ["transactions"] },
  },
  watch({ use, waive }) {
    const transactions = use(Transactions);
    transactions.written.listen((partition, o, at) => {
      const { batch } = o;
      if (!transactions.awaitsMarker(partition, o)) return;
      const records = transactions.adopt(batch);
      if (records === null) return;
      const because = `${describeDelay(batch, partition, at)}, when its producer was in the next transaction under the same epoch`;
      waive({ at, because, records });
    });
  },
});
