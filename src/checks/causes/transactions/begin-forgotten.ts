/**
 * Transactions that are forgotten at a second coordinator change. The first successor loads its
 * whole log, including unreplicated records [TXN-32]. If the second lacks them, the transaction
 * stays open in its partitions.
 */
import type { ObservationOf, RecordBatch } from "../cause.ts";
import {
  defineCause,
  GONE,
  isIn,
  onTransactionChanged,
  onTransactionsLoaded,
  openBatches,
  STALLED,
  TRANSACTIONS,
  TRANSACTIONS_TOPIC,
  time,
} from "../cause.ts";
import { UP_TO_MARKER, waiveHanging } from "../shared/hanging.ts";

type Read = ObservationOf<"TransactionsLoaded">["transactions"][number];

/**
 * The transactions that the current coordinator loaded and has not changed since. Its changes are
 * replicated.
 */
interface CoordinatorTerm {
  readonly broker: number;
  /** The last batch in its log when it loaded them. */
  readonly last: RecordBatch | undefined;
  readonly found: Map<number, Read>;
}

export const BEGIN_FORGOTTEN = defineCause({
  name: "begin-forgotten",
  clause: "C-59",
  reason: "a new coordinator did not know of an open transaction",
  fact: "a coordinator loaded the start of a transaction from an unreplicated record, which the next coordinator did not have",
  reach: `the partition's stalls and its records from the open transaction on, ${UP_TO_MARKER}`,
  waives: [...TRANSACTIONS, "G1a", "G1b", ...GONE, ...STALLED],
  bug: {
    summary:
      "A transaction coordinator acts on unreplicated records of its log, so its successor may not know of an open transaction.",
    versions: { on: ["3.9", "4.4"] },
    harm: "blocks read_committed consumers; that it breaks atomicity is only suspected",
    evidence: "real",
    command: "trial compare begin-forgotten --kafka 4.4",
    needs: { has: ["transactions"] },
  },
  watch(context) {
    const { observers, shadow } = context;
    /** By partition of `__transaction_state`. */
    const terms = new Map<number, CoordinatorTerm>();

    onTransactionChanged(observers, ({ home, producerId }) => {
      terms.get(home)?.found.delete(producerId);
    });
    onTransactionsLoaded(observers, ({ partition: home, broker, transactions }, at) => {
      const { log } = shadow.partition(TRANSACTIONS_TOPIC, home).replica(broker);
      const before = terms.get(home);
      const found = new Map(transactions.map((one) => [one.producerId, one]));
      terms.set(home, { broker, last: log.batches.at(-1), found });
      if (before?.last === undefined || log.has(before.last)) return;
      for (const { producerId, transactionalId, topics } of before.found.values()) {
        for (const { name, partitions } of topics) {
          for (const index of partitions) {
            const partition = shadow.partition(name, index);
            if (isIn(found.get(producerId), partition)) continue;
            const open = [...openBatches(partition)].find(
              (batch) => batch.producerId === producerId,
            );
            if (open === undefined) continue;
            const because =
              `coordinator ${before.broker} accepted the transaction of ${transactionalId} on ${partition.name} based on an ` +
              `unreplicated record, and broker ${broker} took over without that record at ${time(at)}`;
            const extent = { at, because, partition, from: open.baseOffset };
            waiveHanging(context, extent, producerId);
          }
        }
      }
    });
  },
});
