/**
 * Filters out observations from deposed transaction coordinators. One may learn that its records
 * were replicated long after its successor acted on them [TXN-32].
 */
import type {
  TransactionChanged,
  TransactionsLoaded,
} from "../../../model/kafka/coordinator/transaction/observations.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import type { PartitionShadow } from "../shadow/partition-shadow.ts";

/** Reports loads, except late ones by a deposed coordinator. */
export function onTransactionsLoaded(
  observers: Observers,
  listen: (o: TransactionsLoaded, at: Micros) => void,
): void {
  /** By partition of `__transaction_state`. */
  const epochs = new Map<number, number>();
  observers.on("TransactionsLoaded", (o, _node, at) => {
    if (o.leaderEpoch < (epochs.get(o.partition) ?? -1)) return;
    epochs.set(o.partition, o.leaderEpoch);
    listen(o, at);
  });
}

/** Passes the changes that the current coordinator reports to `listen`, and the others to `listenToDeposed`. */
export function onTransactionChanged(
  observers: Observers,
  listen: (o: TransactionChanged, at: Micros) => void,
  listenToDeposed?: (o: TransactionChanged) => void,
): void {
  /** By partition of `__transaction_state`. */
  const epochs = new Map<number, number>();
  onTransactionsLoaded(observers, ({ partition, leaderEpoch }) => {
    epochs.set(partition, leaderEpoch);
  });
  observers.on("TransactionChanged", (o, _node, at) => {
    if (o.coordinatorEpoch >= (epochs.get(o.home) ?? -1)) listen(o, at);
    else listenToDeposed?.(o);
  });
}

/** True if the coordinator's transaction includes the partition. */
export function isIn(
  transaction: Pick<TransactionChanged, "topics"> | undefined,
  { topic, partition }: PartitionShadow,
): boolean {
  const topics = transaction?.topics ?? [];
  return topics.some(({ name, partitions }) => name === topic && partitions.includes(partition));
}
