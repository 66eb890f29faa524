/**
 * The reach of a stalled partition of `__transaction_state`. While its leader has too small an ISR, the
 * coordinator can end no transaction, so read_committed consumers stop at those that are open.
 */
import type { TransactionChanged } from "../../model/kafka/coordinator/transaction/observations.ts";
import type { IsrProposed } from "../../model/kafka/observations.ts";
import type { TRANSACTIONS_TOPIC as TransactionsTopic } from "../../model/protocol/internal-topics.ts";
import type { Observers } from "../../sim/index.ts";
import {
  onTransactionChanged,
  onTransactionsLoaded,
} from "../invariants/groups/coordinator-terms.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { openBatches } from "../invariants/transactions/hanging-transactions.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

const TRANSACTIONS_TOPIC: typeof TransactionsTopic = "__transaction_state";

/** Extends a waiver for a leader that is stuck with the ISR from before its proposal. */
export type ExtendStall = (stall: Waiver, proposal: IsrProposed) => void;

export function watchBlockedTransactions(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): ExtendStall {
  const transactions = new Map<
    string,
    Pick<TransactionChanged, "home" | "producerId" | "topics">
  >();
  let minIsr = 1;
  onTransactionChanged(observers, (o) => transactions.set(o.transactionalId, o));
  onTransactionsLoaded(observers, ({ partition: home, transactions: loaded }) => {
    for (const one of loaded) transactions.set(one.transactionalId, { ...one, home });
  });
  observers.onStep("WriteAdmitted", ({ topic, minInsyncReplicas }) => {
    if (topic === TRANSACTIONS_TOPIC) minIsr = minInsyncReplicas;
  });
  return (stall, { topic, partition: stalled, isr }) => {
    if (topic !== TRANSACTIONS_TOPIC || isr.length >= minIsr) return;
    for (const [id, { home, producerId, topics }] of transactions) {
      if (home !== stalled) continue;
      const written = topics.flatMap(({ name, partitions }) =>
        partitions.map((index) => shadow.partition(name, index)),
      );
      for (const partition of written) {
        const has = (offset: number): boolean =>
          [...openBatches(partition)].some(
            (batch) => batch.producerId === producerId && batch.baseOffset <= offset,
          );
        registry.open(stall.id, {
          at: stall.extent.at,
          because: (finding) =>
            `${stall.because(finding)}; it counts ${isr.length} in sync and requires ${minIsr}, so the ` +
            `transaction of ${id} on ${partition.name} cannot end`,
          partition,
          offsets: { has },
          checks: ["unseen", "NoHangingTransactions"],
          isReached: () => stall.until === Infinity && has(Infinity),
        });
      }
    }
  };
}
