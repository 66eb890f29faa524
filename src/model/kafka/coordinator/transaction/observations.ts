/** Observations emitted by transaction coordinators. `broker` is the coordinator. Types only. */
import type { TopicPartitions } from "../../../../protocol/messages/transactions.ts";
import type { TransactionState } from "./transaction-state.ts";

/** Any observation that a transaction coordinator emits. */
export type TransactionObservation =
  | TransactionChanged
  | PartitionTakenForDeleted
  | TransactionsLoaded
  | TransactionsUnloaded;

/** A transactional id's new state was written to the transaction log and replicated. */
export interface TransactionChanged {
  readonly kind: "TransactionChanged";
  /** The ID of the transaction coordinator. */
  readonly broker: number;
  /** Partition of `__transaction_state`. */
  readonly home: number;
  /** Leader epoch at which it was loaded. */
  readonly coordinatorEpoch: number;
  readonly transactionalId: string;
  /** The state before the change, such as `Ongoing`. */
  readonly from: TransactionState;
  /** The state after the change, such as `PrepareCommit`. */
  readonly to: TransactionState;
  /** The producer ID after the change. */
  readonly producerId: number;
  /** The producer epoch after the change. */
  readonly producerEpoch: number;
  /** The transaction's partitions. Empty once it is complete. */
  readonly topics: readonly TopicPartitions[];
  /** A real coordinator may already have removed the partitions that need no marker. */
  readonly mayLackPartitions?: true;
  /**
   * The start time on the coordinator's wall clock in milliseconds, or -1 if no transaction is
   * open.
   */
  readonly startTimestamp: number;
}
/**
 * A partition of a prepared transaction is missing from the coordinator's metadata, so it gets no
 * marker.
 */
export interface PartitionTakenForDeleted {
  readonly kind: "PartitionTakenForDeleted";
  /** The ID of the transaction coordinator. */
  readonly broker: number;
  readonly transactionalId: string;
  /** The producer ID of the transaction. */
  readonly producerId: number;
  readonly topic: string;
  readonly partition: number;
  /** True if the coordinator knew the partition, but it had no leader. */
  readonly isLeaderless?: boolean;
}
/** The broker loaded a partition of `__transaction_state` and now coordinates its ids. */
export interface TransactionsLoaded {
  readonly kind: "TransactionsLoaded";
  /** The ID of the new coordinator. */
  readonly broker: number;
  /** The index of the partition of `__transaction_state`. */
  readonly partition: number;
  /** The leader epoch of that partition for which the broker loaded it. */
  readonly leaderEpoch: number;
  /**
   * The state of each transactional ID as it was loaded, before the coordinator resumes any
   * prepared transaction.
   */
  readonly transactions: readonly {
    readonly transactionalId: string;
    readonly state: TransactionState;
    readonly producerId: number;
    readonly producerEpoch: number;
    readonly topics: readonly TopicPartitions[];
  }[];
}
/** A broker stopped coordinating the transactions of one partition of `__transaction_state`. */
export interface TransactionsUnloaded {
  readonly kind: "TransactionsUnloaded";
  /** The ID of the former coordinator. */
  readonly broker: number;
  /** The index of the partition of `__transaction_state`. */
  readonly partition: number;
  /**
   * The leader epoch that came with the order to unload, and not the one at which the partition was
   * loaded.
   */
  readonly leaderEpoch: number;
}
