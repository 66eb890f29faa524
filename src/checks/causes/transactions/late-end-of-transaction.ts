/** A transaction ends in a way that its producer asked for only in an earlier one [TXN-52]. */

import { isDecided } from "../../invariants/controller/decisions.ts";
import { coordinatorEpochOf } from "../../invariants/transactions/transactions.ts";
import { commits, defineCause, GONE, onTransactionChanged, TRANSACTIONS, time } from "../cause.ts";
import { Transactions } from "../shared/transactions.ts";

export const LATE_END_OF_TRANSACTION = defineCause({
  name: "late-end-of-transaction",
  clause: "C-59",
  reason: "a delayed request ended the wrong transaction",
  fact: "a delayed EndTxn request or marker ended the producer's next transaction",
  reach: "the records of that transaction",
  // A consumer can read the first half of a transaction before the inputs of its second half exist.
  remedies: ["newer-release"],
  waives: [...TRANSACTIONS, "G1a", "G1b", "G1c-realtime", ...GONE],
  bug: {
    summary:
      "A delayed EndTxn request or marker can commit or abort the producer's next transaction.",
    versions: "0.11 to 3.9, and later without transaction.version=2",
    harm: "breaks a transaction's atomicity",
    evidence: "upstream",
    ticket: "KAFKA-17754",
    needs: { features: { transactionsV2: false }, has: ["transactions"] },
  },
  watch({ observers, use, waive }) {
    const transactions = use(Transactions);
    /** By the values of a transaction whose producer seems to have ended it: opens its waiver. */
    const unproven = new Map<ReadonlySet<string>, () => void>();
    onTransactionChanged(observers, (o, at) => {
      if (!isDecided(o.to)) return;
      const writer = transactions.ofTransaction(o.transactionalId);
      // Fencing bumps the epoch, and is not a delayed request.
      if (writer === undefined || o.producerEpoch !== writer.producerEpoch) return;
      const wanted = o.to === "PrepareCommit" ? "commit" : "abort";
      // A request that the producer never made cannot have been delayed.
      if (!writer.earlierCalls.has(wanted)) return;
      const records = writer.values;
      const open = (): void => {
        const because =
          `the transaction of ${o.transactionalId} was ended at ${time(at)} by a delayed request to ${wanted} ` +
          "an earlier one";
        waive({ at, because, records });
      };
      if (writer.call === wanted && writer.unanswered.size === 0) unproven.set(records, open);
      else open();
    });
    // A producer sends no EndTxn while a record is in its buffer, but that record shows only when it leaves.
    transactions.continued.listen((records) => {
      unproven.get(records)?.();
      unproven.delete(records);
    });
    // A marker can arrive after its sender has timed out and retried.
    transactions.marked.listen((partition, { batch }, at) => {
      const { to: state, coordinatorEpoch = -1 } =
        transactions.reported.get(batch.producerId) ?? {};
      // A marker from a newer coordinator is not delayed.
      if (coordinatorEpochOf(batch) > coordinatorEpoch) return;
      const itsOwn = commits(batch) ? "PrepareCommit" : "PrepareAbort";
      const isOpen = state === "Ongoing" || isDecided(state);
      const writer = transactions.ofProducerId(batch.producerId);
      if (!isOpen || state === itsOwn || writer === undefined) return;
      // A coordinator may abort on its own, but only the producer asks for a commit.
      if (commits(batch) && !writer.earlierCalls.has("commit")) return;
      const { baseOffset: from } = batch;
      const because =
        `a delayed marker for an earlier transaction of producer ${batch.producerId} reached ${partition.name} at ` +
        `${time(at)} and ended the current transaction there`;
      waive({ at, because, partition, from, to: from + 1 });
      const records = isDecided(state) ? writer.decided : writer.values;
      if (records !== undefined) waive({ at, because, records });
    });
  },
});
