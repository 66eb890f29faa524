/** Steps of the clients that are reported to the invariants. Types only. */
import type { Micros } from "../../sim/index.ts";

/** A consumer handled the leader's response to a validation of its position. */
export interface PositionValidated {
  readonly kind: "PositionValidated";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  /** The leader's end offset for the epoch of the last consumed record, or -1 if it is unknown. */
  readonly endOffset: number;
  /** The offset that the consumer fetches next, or null if it resets or reports an error instead. */
  readonly resumesAt: number | null;
}

/** A consumer chose the offset to commit for a partition, because the application named none. */
export interface CommitOffsetChosen {
  readonly kind: "CommitOffsetChosen";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The offset of the next record that `poll` returns. */
  readonly position: number;
}

/** A commit has waited for the coordinator or for its response, or was put off for lack of one. */
export interface CommitWaited {
  readonly kind: "CommitWaited";
  readonly consumer: string;
  readonly since: Micros;
}

/** A member on the consumer protocol starts to give up partitions, before its last commit. */
export interface RevocationBegan {
  readonly kind: "RevocationBegan";
  readonly consumer: string;
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}

/** A member enters or leaves `onPartitionsAssigned`. Until it leaves, it neither reads nor reports the partitions. */
export interface AssignedCallbackStep extends Omit<RevocationBegan, "kind"> {
  readonly kind: "AssignedCallbackStep";
  readonly hasReturned: boolean;
}

/** The leader of a stable classic group found new metadata in `poll`. */
export interface PartitionCountsReviewed {
  readonly kind: "PartitionCountsReviewed";
  readonly consumer: string;
  /** Each topic's partition count in the last assignment and in the new metadata. */
  readonly topics: readonly {
    readonly topic: string;
    readonly assigned: number;
    readonly known: number;
  }[];
  readonly rejoins: boolean;
}

/** A Metadata response gave a partition an older leader epoch than the client knew. */
export interface OlderEpochReceived {
  readonly kind: "OlderEpochReceived";
  readonly client: string;
  readonly topic: string;
  readonly partition: number;
  /** True if the response has another topic ID than the client knew. */
  readonly isRecreated: boolean;
  readonly known: number;
  readonly received: number;
  /** The epoch in the client's cache afterward. */
  readonly cached: number;
}

/** A producer has taken a partition's new leader from a Produce response (KIP-951). */
export interface LeaderHintTaken {
  readonly kind: "LeaderHintTaken";
  readonly client: string;
  readonly topic: string;
  readonly partition: number;
  readonly leaderEpoch: number;
  /** When the producer sent the request that this response is for. */
  readonly sentAt: Micros;
}

/** A producer starts an attempt to write a batch. `batch` serves only as its identity. */
export interface BatchSent {
  readonly kind: "BatchSent";
  readonly producer: string;
  readonly batch: object;
  readonly deliveryTimeoutMs: number;
}

/** A producer reports the outcome of a batch to the application, or has split the batch. */
export interface BatchEnded {
  readonly kind: "BatchEnded";
  readonly batch: object;
}

/** A coordinator has accepted a member's heartbeat. */
export interface MemberHeartbeatAccepted {
  readonly kind: "MemberHeartbeatAccepted";
  readonly consumer: string;
  readonly intervalMs: number;
}

/** A member sends a heartbeat, or cannot because it has no generation or no connection. */
export interface MemberHeartbeatTried {
  readonly kind: "MemberHeartbeatTried";
  readonly consumer: string;
}

/** A consumer that resets by duration has found no recent record, and still has no position [CL4-5]. */
export interface ResetFoundNoRecord {
  readonly kind: "ResetFoundNoRecord";
  readonly topic: string;
  readonly partition: number;
  /** When it may repeat the lookup. */
  readonly retryAt: number;
}

/** The application has called `seekToBeginning`, which overrides any committed offset. */
export interface RewindRequested {
  readonly kind: "RewindRequested";
  readonly consumer: string;
  readonly topic: string;
  readonly partition: number;
}

/** Every step of a producer or consumer. */
export type ClientStep =
  | RewindRequested
  | MemberHeartbeatAccepted
  | MemberHeartbeatTried
  | RevocationBegan
  | AssignedCallbackStep
  | BatchSent
  | BatchEnded
  | PositionValidated
  | ResetFoundNoRecord
  | CommitOffsetChosen
  | CommitWaited
  | JoinRequestEnded
  | PartitionCountsReviewed
  | OlderEpochReceived
  | LeaderHintTaken
  | RestorationBegan;

/** A member of a stream application has got a task, and must read its changelog before it processes input. */
export interface RestorationBegan {
  readonly kind: "RestorationBegan";
  readonly member: string;
  /** The task's input. */
  readonly topic: string;
  readonly partition: number;
  readonly changelog: string;
}

/** A member has a response to its JoinGroup request, or has given up on it [GRP-83]. */
export interface JoinRequestEnded {
  readonly kind: "JoinRequestEnded";
  /** The ID in the response, or else in the request. */
  readonly memberId: string;
  /** Undefined without a response. */
  readonly errorCode: number | undefined;
  /** The request's own array, which identifies it. */
  readonly protocols: readonly object[];
}
