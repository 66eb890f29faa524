/** The values that a `ClusterDriver` takes and returns. */
import type { PublicFinding } from "../../checks/finding.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import type { TopicPartition } from "../../model/clients/api.ts";
import type { ConsumerConfig } from "../../model/clients/config.ts";
import type { Micros } from "../../sim/index.ts";
import { ClusterError } from "../cluster.ts";

/** The backend cannot carry out this operation. The message says why. */
export class UnsupportedError extends ClusterError {}

/** A node name such as `b1`, or a fault target such as `leader(orders-0)` or `brokers`. */
export type Target = string;

/** The name of a Kafka error, `NONE` on success, or null if no response arrived in time. */
export type Status = string | null;

export type Settings = { readonly [key: string]: unknown };

/** A request in flight. `response` is undefined until it arrives, and null if the connection was lost. */
export interface Pending<Response> {
  readonly response: Response | null | undefined;
}

export interface KeyValue {
  readonly key: string | null;
  /** null is a tombstone. */
  readonly value: string | null;
}

/** A record in a log. The value of a transaction marker is `(commit)` or `(abort)`. */
export interface StoredRecord extends KeyValue {
  readonly offset: number;
  /** The leader epoch in which it was written. */
  readonly epoch: number;
  /** See `Record.alias`. */
  readonly alias?: string;
}

/** A broker's own belief about a partition, which may be stale. */
export interface ReplicaState {
  readonly role: "leader" | "follower" | "none";
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly logEndOffset: number;
  readonly isr?: readonly number[];
}

export interface ReplicaLog {
  readonly broker: number;
  /** null if the broker cannot be queried. `logEndOffset` is -1 if it has no log. */
  readonly state: ReplicaState | null;
  readonly records: readonly StoredRecord[];
}

export interface ProduceOptions {
  readonly broker: number;
  /** -1 for `all`. */
  readonly acks: number;
  readonly timeoutMs: number;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
}

/** Links between two sets of nodes. */
export interface Links {
  readonly of: readonly Target[];
  /** The other side. The default is all other nodes. */
  readonly from?: readonly Target[] | undefined;
  /** Seen from `of`. The default is `both`. */
  readonly direction?: "both" | "in" | "out";
}

export interface OutgoingRecord extends KeyValue {
  readonly topic: string;
  /** null lets the producer choose. [PRD-20] */
  readonly partition: number | null;
}

export interface SendOutcome {
  readonly record: OutgoingRecord;
  /** The name of the error, or null if the record was acknowledged. */
  readonly error: string | null;
  readonly partition: number;
  /** -1 after an error and with `acks=0`. */
  readonly offset: number;
}

/** A record that was handed to a producer, or sent in a raw request. */
export interface Send {
  /** The name of the sender's node. */
  readonly client: string;
  readonly record: OutgoingRecord;
  /** -1 for `all`. */
  readonly acks: number;
  readonly kind: "plain" | "transactional" | "raw";
  /** Returns null until the sender has learned the outcome. */
  outcome(): Omit<SendOutcome, "record"> | null;
}

/** Called before each send. It may return an alias for the record. See `Record.alias`. */
export type SendListener = (send: Send) => string | undefined;

export type TransactionStep = "init" | "begin" | "commit" | "abort";

export interface DrivenProducer {
  readonly type: "producer";
  /** Hands the records to the producer without waiting for their outcomes. */
  send(records: readonly OutgoingRecord[]): void;
  /** Runs the cluster until the step completes, for at most `limit`. */
  transaction(step: TransactionStep, limit: Micros): Status;
  /** True if every record has an outcome. */
  isIdle(): boolean;
  /** The outcomes since the last call, and the records that are still in flight. */
  takeOutcomes(): { settled: SendOutcome[]; inFlight: OutgoingRecord[] };
  /** Restarts the application with changed settings. Records in flight never get an outcome. */
  restart(settings: Settings): void;
}

export interface DrivenConsumer {
  readonly type: "consumer";
  /** Polls for `time`. An error ends the polling early. */
  poll(time: Micros): {
    records: { readonly offset: number; readonly value: string | null }[];
    error: string | null;
  };
}

export const COMMIT_MODES = ["after", "before", "auto", "never"] as const;

/** An application that polls, processes and commits on its own, as a member of a consumer group. */
export interface MemberOptions {
  readonly topics: readonly string[];
  /** When it commits, relative to processing. */
  readonly commit: (typeof COMMIT_MODES)[number];
  /** Processing time per record. */
  readonly work: Micros;
  readonly config: Partial<ConsumerConfig> & { readonly "group.id": string };
}

export type MemberEvent =
  | { kind: "assigned" | "revoked" | "lost"; partitions: readonly TopicPartition[] }
  | ({ kind: "processed"; offset: number; value: string } & TopicPartition)
  | { kind: "failed"; error: string };

export interface DrivenMember {
  readonly type: "member";
  readonly group: string;
  /** The events since the last call. */
  takeEvents(): MemberEvent[];
}

/** An invariant that failed, and the waiver that covers it. Without a waiver it is a violation. */
export interface DriverFinding extends PublicFinding {
  readonly waiver: Outside | null;
}
