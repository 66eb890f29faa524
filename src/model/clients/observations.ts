/**
 * Facts that clients state. Types only: checks, logs and reports import them and no behaviour.
 *
 * `producer` and `consumer` are client ids. Keys and values are the serialized bytes, so that they
 * compare with what logs hold. `offset` is -1 where the client does not learn it.
 */

import type { Bytes, Record } from "../../protocol/records.ts";
import type { ResetStrategy } from "./consumer/reset-strategy.ts";

export type ClientObservation =
  | ProducerIdAssigned
  | TransactionCalled
  | RecordSent
  | RecordAcknowledged
  | RecordFailed
  | RecordsPolled
  | ConsumerReset
  | ConsumerSought
  | TruncationDetected
  | AssignmentChanged
  | InstanceFenced
  | PollIntervalExceeded
  | OffsetsCommitted
  | RecordsProcessed
  | TaskBegan
  | TaskEnded
  | ResultMade
  | RecordTooLate
  | TransferBegan
  | TransferEnded;

/** The producer got a producer id, or raised its epoch by itself [PRD-13]. */
export interface ProducerIdAssigned {
  readonly kind: "ProducerIdAssigned";
  readonly producer: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The application begins a transaction, or asks for its end. */
export interface TransactionCalled {
  readonly kind: "TransactionCalled";
  readonly producer: string;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly call: "begin" | "commit" | "abort";
}

interface OfRecord {
  readonly producer: string;
  readonly topic: string;
  /** -1: failed before a partition was chosen. */
  readonly partition: number;
  readonly key: Bytes | null;
  readonly value: Bytes | null;
}

/** One record leaves in a produce request; stated again for each attempt. */
export interface RecordSent extends OfRecord {
  readonly kind: "RecordSent";
  /** -1 without idempotence; the next three too. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly sequence: number;
  /** 1 for the first transmission. */
  readonly attempt: number;
}

/** The application learns success; with acks=0 that is: written to the socket. */
export interface RecordAcknowledged extends OfRecord {
  readonly kind: "RecordAcknowledged";
  /** -1 (all), 0 or 1. */
  readonly acks: number;
  readonly offset: number;
}

/** The application learns failure; `definite`: the record is certainly in no log [C-14]. */
export interface RecordFailed extends OfRecord {
  readonly kind: "RecordFailed";
  readonly code: string;
  readonly definite: boolean;
}

/** `poll` hands out records of one partition. */
export interface RecordsPolled {
  readonly kind: "RecordsPolled";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Offsets of `records`, one for one; gaps are control records or compacted ones. */
  readonly offsets: readonly number[];
  readonly records: readonly Record[];
  /** `isolation.level` is read_committed. */
  readonly readCommitted?: boolean;
}

/** A position was set by looking up an end of the log [CON-1]. */
export interface ConsumerReset {
  readonly kind: "ConsumerReset";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  readonly strategy: ResetStrategy;
  /** -1: there was no position. */
  readonly from: number;
  readonly to: number;
}

/** The application has set a position by `seek`. */
export interface ConsumerSought {
  readonly kind: "ConsumerSought";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  readonly to: number;
}

/** What a member reads changed; `revoked` and `lost` are said before its callback runs. */
export interface AssignmentChanged {
  readonly kind: "AssignmentChanged";
  readonly consumer: string;
  readonly group: string;
  /** -1: the member is in none any more. */
  readonly generation: number;
  readonly change: "assigned" | "revoked" | "lost";
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}

/** The application has not polled for too long: its consumer leaves the group for it [GRP-82]. */
export interface PollIntervalExceeded {
  readonly kind: "PollIntervalExceeded";
  readonly consumer: string;
  readonly group: string;
  readonly maxPollIntervalMs: number;
}

/** Another member has joined under the same `group.instance.id`: this one is out for good [GRP-33]. */
export interface InstanceFenced {
  readonly kind: "InstanceFenced";
  readonly consumer: string;
  readonly group: string;
  readonly groupInstanceId: string;
  /** As which it was refused. */
  readonly memberId: string;
}

/** A consumer learns the outcome of a commit. */
export interface OffsetsCommitted {
  readonly kind: "OffsetsCommitted";
  readonly consumer: string;
  readonly group: string;
  readonly generation: number;
  readonly by: "automatic" | "manual";
  readonly offsets: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
  }[];
  /** null: committed. */
  readonly error: string | null;
}

/** An application in a group is done with records of one partition: their effects are in the world. */
export interface RecordsProcessed {
  readonly kind: "RecordsProcessed";
  readonly consumer: string;
  readonly group: string;
  /** As the consumer believes. */
  readonly generation: number;
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Fewer than the offsets where records are missing in between. */
  readonly count: number;
}

/** What the consumer had read is not in the log any more [CON-5]. */
export interface TruncationDetected {
  readonly kind: "TruncationDetected";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  readonly position: number;
  readonly offsetEpoch: number;
  /** -1: the leader did not know the epoch. */
  readonly divergentOffset: number;
}

/** A member of a stream application, and the partition of its input that a task is for. */
interface OfTask {
  readonly member: string;
  readonly topic: string;
  readonly partition: number;
}

/** The task begins to process; its store is as the changelog had it. */
export interface TaskBegan extends OfTask {
  readonly kind: "TaskBegan";
  /** null: it keeps no state. */
  readonly restored: {
    readonly changelog: string;
    /** Where the changelog ended when it was asked. */
    readonly end: number;
    readonly windows: number;
  } | null;
}

/** The member has the task no more. */
export interface TaskEnded extends OfTask {
  readonly kind: "TaskEnded";
  readonly why: string;
}

/** Milliseconds of the records' own time; the end is not in it. */
export interface TimeWindow {
  readonly from: number;
  readonly to: number;
}

/** A stream application made a result of a record. Whether it stays is for its commit to say. */
export interface ResultMade extends OfTask {
  readonly kind: "ResultMade";
  readonly offset: number;
  /** What is sent; no two results are the same. */
  readonly value: Bytes;
  /** The count that it is, of a key and a time; null: the record by itself. */
  readonly count: {
    readonly key: Bytes;
    readonly window: TimeWindow;
    readonly number: number;
    /** The result that one was added to; null: it is the first. */
    readonly before: Bytes | null;
  } | null;
}

/** The window that the record belongs to was closed. */
export interface RecordTooLate extends OfTask {
  readonly kind: "RecordTooLate";
  readonly offset: number;
  readonly key: Bytes;
  readonly window: TimeWindow;
  /** The latest time of a record that the task had seen. */
  readonly streamTime: number;
}

/** An application begins to move money from one account to another, in one transaction. */
export interface TransferBegan {
  readonly kind: "TransferBegan";
  /** Also its transactional id. */
  readonly client: string;
  readonly topic: string;
  /** The first part of both records' values. */
  readonly transfer: string;
}

/** What the application knows of it in the end. */
export interface TransferEnded {
  readonly kind: "TransferEnded";
  readonly client: string;
  readonly transfer: string;
  /** `given up`: as it was told to; `failed`: an error came before the commit; `unknown`: with the commit. */
  readonly how: "committed" | "given up" | "failed" | "unknown";
  /** Kafka's name of the error. */
  readonly code: string | null;
}
