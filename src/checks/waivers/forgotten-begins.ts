/**
 * Transactions that are forgotten at a second coordinator change. The first successor loads its
 * whole log, including unreplicated records [TXN-32]. If the second lacks them, the transaction
 * stays open in its partitions.
 */
import type { TransactionsLoaded } from "../../model/kafka/coordinator/transaction/observations.ts";
import type { TRANSACTIONS_TOPIC as TransactionsTopic } from "../../model/protocol/internal-topics.ts";
import type { RecordBatch } from "../../protocol/records.ts";
import { type Observers, formatTime as time } from "../../sim/index.ts";
import {
  isIn,
  onTransactionChanged,
  onTransactionsLoaded,
} from "../invariants/groups/coordinator-terms.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { openBatches } from "../invariants/transactions/hanging-transactions.ts";
import { waiveHanging } from "./hanging.ts";
import type { WaiverRegistry } from "./registry.ts";

const TRANSACTIONS_TOPIC: typeof TransactionsTopic = "__transaction_state";

type Read = TransactionsLoaded["transactions"][number];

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

export function watchForgottenBegins(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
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
          const open = [...openBatches(partition)].find((batch) => batch.producerId === producerId);
          if (open === undefined) continue;
          const because =
            `coordinator ${before.broker} accepted the transaction of ${transactionalId} on ${partition.name} based on an ` +
            `unreplicated record, and broker ${broker} took over without that record at ${time(at)}`;
          const extent = { at, because, partition, from: open.baseOffset };
          waiveHanging(registry, "begin-forgotten", extent, producerId);
        }
      }
    }
  });
}
