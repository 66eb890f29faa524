/**
 * Filters out observations from deposed transaction coordinators. One may learn that its records
 * were replicated long after its successor acted on them [TXN-32].
 */
import type {
  TransactionChanged,
  TransactionsLoaded,
} from "../../../model/kafka/coordinator/transaction/observations.ts";
import type { BecameLeader } from "../../../model/kafka/observations.ts";
import type { Micros, Observers } from "../../../sim/index.ts";
import { TRANSACTIONS_TOPIC } from "../internal-topics.ts";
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
  listen: (o: TransactionChanged, at: Micros, missedTerm: boolean) => void,
  listenToDeposed?: (o: TransactionChanged) => void,
): void {
  /** By partition of `__transaction_state`. */
  const epochs = new Map<number, number>();
  onTransactionsLoaded(observers, ({ partition, leaderEpoch }) => {
    epochs.set(partition, leaderEpoch);
  });
  /** The newest leader of each of those partitions. */
  const leaders = new Map<number, BecameLeader>();
  observers.on("BecameLeader", (o) => {
    if (o.topic !== TRANSACTIONS_TOPIC) return;
    if (o.leaderEpoch > (leaders.get(o.partition)?.leaderEpoch ?? -1)) leaders.set(o.partition, o);
  });
  observers.on("TransactionChanged", (o, _node, at) => {
    // A ZooKeeper broker that missed its successor's term does not load again when it is reelected,
    // so it is the current coordinator with its old coordinator epoch.
    const leader = leaders.get(o.home);
    const term = leader?.broker === o.broker ? leader.leaderEpoch : -1;
    const loadedIn = epochs.get(o.home) ?? -1;
    if (Math.max(o.coordinatorEpoch, term) >= loadedIn)
      listen(o, at, o.coordinatorEpoch < loadedIn);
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
