/** The states of a transactional id [TXN-3] and the metadata that its coordinator keeps [TXN-2]. */

import type { TopicPartitions } from "../../../../protocol/messages/transactions.ts";
import { AssertionFailed } from "../../../../sim/index.ts";

/** The state of a transaction at its coordinator. */
export type TransactionState =
  | "Empty"
  | "Ongoing"
  | "PrepareCommit"
  | "PrepareAbort"
  | "CompleteCommit"
  | "CompleteAbort"
  | "Dead"
  /** In memory only: the epoch has been bumped and the abort follows. */
  | "PrepareEpochFence";

/** The index is Kafka's state id. */
export const STATES: readonly TransactionState[] = [
  "Empty",
  "Ongoing",
  "PrepareCommit",
  "PrepareAbort",
  "CompleteCommit",
  "CompleteAbort",
  "Dead",
  "PrepareEpochFence",
];

const SETTLED: readonly TransactionState[] = ["Empty", "CompleteCommit", "CompleteAbort"];
const PREDECESSORS: { readonly [S in TransactionState]: readonly TransactionState[] } = {
  Empty: SETTLED,
  Ongoing: ["Ongoing", ...SETTLED],
  PrepareCommit: ["Ongoing"],
  // In transaction version 2, an abort without an open transaction bumps the epoch [TV2-12].
  PrepareAbort: ["Ongoing", "PrepareEpochFence", ...SETTLED],
  CompleteCommit: ["PrepareCommit"],
  CompleteAbort: ["PrepareAbort"],
  Dead: SETTLED,
  PrepareEpochFence: ["Ongoing"],
};

export const NO_PRODUCER_ID = -1;
export const NO_PRODUCER_EPOCH = -1;
/** At this epoch a producer needs a new id. The last epoch is reserved for fencing [TXN-12]. */
export const EXHAUSTED_EPOCH = 32_766;

export function isExhausted(epoch: number): boolean {
  return epoch >= EXHAUSTED_EPOCH;
}

/** Immutable. Each transition creates a new record. */
export interface TransactionRecord {
  readonly state: TransactionState;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The previous id and epoch, used to recognize a retry after a lost response, or -1. */
  readonly lastProducerId: number;
  readonly lastProducerEpoch: number;
  /** The id that replaces an exhausted one when the transaction completes [TV2-11], or -1. */
  readonly nextProducerId: number;
  /** The transaction version that the producer uses. */
  readonly transactionVersion: number;
  readonly timeoutMs: number;
  readonly topics: readonly TopicPartitions[];
  /** Milliseconds on the coordinator's wall clock, or -1 if no transaction is open. */
  readonly startTimestamp: number;
  readonly lastUpdateTimestamp: number;
}

export class Transaction {
  readonly id: string;
  /** The last logged state, plus later in-memory changes. */
  current: TransactionRecord;
  /** The state whose record is being written, or null [TXN-4]. */
  pending: TransactionState | null = null;
  /** A fencing epoch bump is in effect although writing its abort failed [TXN-12]. */
  fenceFailed = false;

  constructor(id: string, current: TransactionRecord) {
    this.id = id;
    this.current = current;
  }

  is(...states: readonly TransactionState[]): boolean {
    return states.includes(this.current.state);
  }

  /** Phase one: blocks other transitions until `next` is written or fails. */
  prepare(next: Partial<TransactionRecord> & Pick<TransactionRecord, "state">): TransactionRecord {
    const { state } = next;
    if (this.pending !== null || !PREDECESSORS[state].includes(this.current.state)) {
      const from = this.pending ?? this.current.state;
      throw new AssertionFailed(`transaction ${this.id}: ${state} cannot follow ${from}`);
    }
    this.pending = state;
    return { ...this.current, ...next };
  }

  /** Phase two: applies the written record. */
  complete(next: TransactionRecord): void {
    if (this.pending !== next.state) {
      const { id, pending } = this;
      throw new AssertionFailed(`transaction ${id}: ${next.state} was written, not ${pending}`);
    }
    this.pending = null;
    this.fenceFailed = false;
    this.current = next;
  }

  contains(topic: string, partition: number): boolean {
    return this.current.topics.some(
      ({ name, partitions }) => name === topic && partitions.includes(partition),
    );
  }

  /** Removes a partition whose marker is written or no longer needed. */
  remove(topic: string, partition: number): void {
    const topics = this.current.topics
      .map(({ name, partitions }) => {
        if (name !== topic) return { name, partitions };
        return { name, partitions: partitions.filter((other) => other !== partition) };
      })
      .filter(({ partitions }) => partitions.length > 0);
    this.current = { ...this.current, topics };
  }
}

/** The union of both lists, with partitions in insertion order. */
export function union(
  topics: readonly TopicPartitions[],
  added: readonly TopicPartitions[],
): readonly TopicPartitions[] {
  const all = new Map(topics.map(({ name, partitions }) => [name, [...partitions]]));
  for (const { name, partitions } of added) {
    const known = all.get(name) ?? [];
    all.set(name, known);
    for (const partition of partitions) if (!known.includes(partition)) known.push(partition);
  }
  return [...all].map(([name, partitions]) => ({ name, partitions }));
}
