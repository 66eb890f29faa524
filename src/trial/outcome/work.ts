/** When the writers of a trial had work, and when they needed it. */

import type { Span } from "../../observe/spans.ts";
import type { Health } from "../../observe/state/health.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";

/** Sends that are at most this far apart are one span of work, whatever the limit is. */
export const SHORTEST_PAUSE: Micros = 250 * MILLISECOND;

/** When the written faults of a trial were in force, and when its writers had work. */
export interface ClientWork {
  /** The faults that the user wrote. */
  readonly faults: readonly FaultInForce[];
  /** Those of a property, or of the plan in a failure file. */
  readonly otherFaults: readonly FaultInForce[];
  readonly writers: readonly WriterWork[];
  /** The groups, and the consumers without one, that processed no record. */
  readonly idleReaders: readonly string[];
  /** True if the user wrote the operator's actions, or some of them. */
  readonly areActionsWritten: boolean;
  /** When the load ended. */
  readonly loadEnd: Micros;
  /** Where the input has the `duration` that cut its plan short, as in `shop.yaml:3`. Absent if none did. */
  readonly cutBy?: string;
  /** Set if records would `wait` up to this much longer for their batches under a `setting` that compresses them. */
  readonly compression?: { readonly setting: string; readonly wait: Micros };
  /** The health in the last microsecond of the faults. */
  readonly healthAtEnd: Health;
  /** The topics whose added partitions got no record during the load. Absent if there are none. */
  readonly unusedPartitions?: readonly UnusedPartitions[];
  /** When a written topic's partition could take no write for a second or more. Absent if never. */
  readonly unwritable?: readonly {
    readonly partition: string;
    readonly from: Micros;
    readonly to: Micros;
  }[];
  /** The groups and lone consumers that had a position in existing data. Absent if there are none. */
  readonly existingReaders?: readonly string[];
  /** Those that lost their position, and did not read the existing data again. Absent if there are none. */
  readonly sparedReaders?: readonly string[];
}

/** A topic whose added partitions got no record. */
export interface UnusedPartitions {
  readonly topic: string;
  /** True if a producer still lacked them in its metadata. */
  readonly isUnnoticed: boolean;
}

/** One time that a fault was in force. */
export interface FaultInForce {
  /** The fault as it was written. */
  readonly fault: string;
  readonly from: Micros;
  readonly to: Micros;
  /** How long it was meant to last, or null if it has no end of its own. */
  readonly length: Micros | null;
  /** Set if nothing heals it. `to` is then the end of the load. */
  readonly isPermanent?: true;
  /** True if it blocks messages, so that its harm may begin only when a session expires. */
  readonly isCut: boolean;
  /** The names of the nodes that it hit. */
  readonly targets: readonly string[];
  /** True if it hit only clients. */
  readonly isOnClients: boolean;
  /** Those of these clients that were already down and stayed so, or are producers that never sent. */
  readonly absent: readonly string[];
}

/** The work of one client in one topic. */
export interface WriterWork {
  readonly client: string;
  /** The topic's name, or `ZooKeeper` for one of the `zookeeperClients`. */
  readonly topic: string;
  /** The partitions of that topic to which it sent, such as `orders-0`. */
  readonly partitions: readonly string[];
  /** True for one of the scenario's `producers`, which are the only clients that measure latency. */
  readonly isProducer: boolean;
  /** True if it sent with `acks=0`, so that no broker responded. */
  readonly isUnconfirmed: boolean;
  /** When it was running and sending. */
  readonly working: readonly Span[];
  /** When it was down or paused. */
  readonly stopped: readonly Span[];
  /** The most bytes that the client had sent with `acks=0`, and that were held up on one connection. */
  readonly heldUpBytes: number;
}
