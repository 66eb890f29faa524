/** The typed statements that can be made about a driven cluster. Their wording is up to the page. */
import type { WriteObstacle } from "./write-obstacle.ts";

/** The statements after which nothing more happens by itself. */
export const RESTING = [
  "lost",
  "duplicated",
  "nobody-reads",
  "producer-stopped",
  "no-brokers",
  "no-topics",
  "in-sync",
  "under-replicated",
  "at-min-isr",
] as const;

export type StatementKind =
  | WriteObstacle["kind"]
  | (typeof RESTING)[number]
  // How far a record has come.
  | "buffered"
  | "on-its-way"
  | "misdirected"
  | "at-former-leader"
  | "rejected"
  | "replicating"
  | "replicated"
  | "committed"
  | "accepted"
  | "unconfirmed"
  | "leader-alone"
  // The cluster.
  | "no-quorum"
  | "dropping"
  | "delaying"
  | "former-leader"
  | "uninformed"
  | "only-weak-acks"
  | "uncommitted"
  | "unaware"
  | "out-of-sync"
  // Consumer groups.
  | "rebalancing"
  | "member-stopped"
  | "unassigned"
  | "no-coordinator"
  | "lagging";

export interface Statement {
  readonly kind: StatementKind;
  /** The records that it is about. */
  readonly records?: readonly string[];
  readonly partition?: string;
  /** Set if an obstacle affects only this partition, and not all of them. */
  readonly isPartial?: boolean;
  readonly brokers?: readonly number[];
  readonly others?: readonly number[];
  readonly isPaused?: boolean;
  /** A group, a client or a type of message. */
  readonly name?: string;
  readonly count?: number;
}

export interface Status {
  /** The most pressing statement that is true. */
  readonly statement: Statement;
  /** The partitions to which the producer cannot write. Without a producer, that means with acks=all. */
  readonly blocked: readonly string[];
  readonly hasQuorum: boolean;
  /** True if the cluster has ZooKeeper, and no broker that could be its controller. */
  readonly lacksControllers: boolean;
  /** True while a running producer waits for the outcome of a send. */
  readonly isWaiting: boolean;
  /** True if the cluster has finished reacting to everything that was done to it. */
  readonly isSettled: boolean;
}
