/** Steps of the group and transaction coordinators. See ../steps.ts. Types only. */
import type {
  TopicPartitions,
  TxnOffsetCommitRequest,
} from "../../../protocol/messages/transactions.ts";
import type { Bytes } from "../../../protocol/records.ts";
import type { Micros } from "../../../sim/index.ts";
import type { AssignmentComputed } from "../../protocol/assignment-steps.ts";
import type { ReplicaStep } from "../steps.ts";
import type { ConsumerGroup } from "./consumer/consumer-group.ts";

/** A member's request passed the group coordinator's checks. */
export interface MemberRequestAccepted {
  readonly kind: "MemberRequestAccepted";
  readonly broker: number;
  /** The group's partition of `__consumer_offsets`. */
  readonly home: number;
  readonly group: string;
  readonly api: "Heartbeat" | "SyncGroup" | "OffsetCommit" | "TxnOffsetCommit";
  readonly memberId: string;
  /** From the request; -1 if the client is not a member. */
  readonly generation: number;
  /** The lowest generation that a real group can have been in. The model reports each generation instead. */
  readonly admittedIn?: number;
}

/** A ConsumerGroupHeartbeat request has reached a broker. */
export interface ConsumerHeartbeatArrived {
  readonly kind: "ConsumerHeartbeatArrived";
  readonly memberId: string;
  readonly clientId: string;
  readonly correlationId: number;
}

/** A real coordinator accepted a request for one of its groups. */
export interface GroupRequestServed {
  readonly kind: "GroupRequestServed";
  readonly broker: number;
  readonly home: number;
  readonly group: string;
  readonly api: string;
  /** How long it had known that another broker leads `home`, or 0. */
  readonly resignedFor: Micros;
}

/** A real classic group kept a member that was silent between these times. */
export interface MemberKept {
  readonly kind: "MemberKept";
  readonly broker: number;
  readonly group: string;
  readonly memberId: string;
  readonly since: Micros;
  readonly until: Micros;
  readonly sessionTimeoutMs: number;
}

/** A real coordinator stored the assignment of a classic group. */
export interface AssignmentStored {
  readonly kind: "AssignmentStored";
  readonly broker: number;
  readonly home: number;
  readonly group: string;
  readonly generation: number;
  /** An earlier assignment of the group that is still in this broker's log, if one is known. */
  readonly previous: { readonly broker: number; readonly generation: number } | undefined;
}

/** A member of a consumer group (KIP-848), as its coordinator knows it. */
export interface MemberState {
  readonly clientId: string;
  readonly epoch: number;
  /** Its epoch before the current one, or null if that is not known. */
  readonly before: number | null;
  /** The epoch since which it has had each partition. 0 if that is not known. */
  readonly since: ReadonlyMap<string, number>;
}

/** A real coordinator responded to a member's heartbeat with an epoch, which may be unchanged. */
export interface MemberEpochAssigned {
  readonly kind: "MemberEpochAssigned";
  readonly broker: number;
  readonly group: string;
  readonly memberId: string;
  readonly from: number;
  readonly to: number;
  /** The partitions that it has lost and not released, as topic ID and number. */
  readonly revoking: readonly string[];
}

/** A consumer group (KIP-848) accepted a heartbeat or a commit with this member epoch. */
export interface MemberEpochAccepted {
  readonly kind: "MemberEpochAccepted";
  readonly broker: number;
  readonly group: string;
  readonly memberId: string;
  readonly epoch: number;
  /** The committed partitions, as topic ID and number. Null for a heartbeat. */
  readonly committed: readonly string[] | null;
  /** The member, on real Kafka. The model reports each state of the group instead. */
  readonly member?: MemberState;
}

/** The coordinator of a consumer group responded to a classic join that it had tried to write. */
export interface ClassicJoinEnded {
  readonly kind: "ClassicJoinEnded";
  readonly broker: number;
  readonly group: string;
  readonly memberId: string;
  readonly clientId: string;
  /** True if the member is in the group but has no session timer. */
  readonly lacksSession: boolean;
  /** Set if a real broker's log has shown that the join was replicated only after its timeout. */
  readonly wasReplicatedLate?: true;
}

/** The state of a consumer group after it was loaded or changed. */
export interface ConsumerGroupUpdated {
  readonly kind: "ConsumerGroupUpdated";
  readonly broker: number;
  readonly group: string;
  /** True if the group was just loaded, created or converted. */
  readonly isNew: boolean;
  readonly epoch: number;
  readonly assignmentEpoch: number;
  readonly members: readonly {
    readonly memberId: string;
    readonly groupInstanceId: string | null;
    readonly clientId: string;
    readonly epoch: number;
    readonly partitions: readonly {
      /** The topic ID and the partition number. */
      readonly key: string;
      readonly isRevoking: boolean;
      /** Null if the topic has been deleted. */
      readonly name: { readonly topic: string; readonly partition: number } | null;
    }[];
  }[];
}

/** A coordinator appended one batch of records for an existing consumer group. */
export interface ConsumerGroupWritten {
  readonly kind: "ConsumerGroupWritten";
  readonly broker: number;
  readonly group: string;
  readonly before: ConsumerGroup;
  readonly after: ConsumerGroup;
  /** True if a real coordinator deleted the group. `after` then has what got no tombstone. */
  readonly isDeleted?: boolean;
}

/** A coordinator treats the record at `offset` as replicated. */
export interface CoordinatorWriteCompleted extends ReplicaStep {
  readonly kind: "CoordinatorWriteCompleted";
  readonly offset: number;
}

/** A coordinator read its partition up to `endOffset`. Reads that hit a damaged batch are not reported. */
export interface CoordinatorLogRead extends ReplicaStep {
  readonly kind: "CoordinatorLogRead";
  readonly endOffset: number;
}

/** The committed offsets in a group coordinator's memory after it loaded a partition. */
export interface OffsetsLoaded extends ReplicaStep {
  readonly kind: "OffsetsLoaded";
  /** Maps each record key to the log offset of the record that is in effect. */
  readonly offsets: ReadonlyMap<Bytes, number>;
  /** The log offsets of the commits whose transactions are still open. */
  readonly pendingOffsets: readonly number[];
  /** The number of members in all of the partition's consumer groups (KIP-848). */
  readonly consumerMembers: number;
  readonly classicGroups: readonly {
    readonly id: string;
    readonly generation: number;
    readonly size: number;
  }[];
}

/**
 * The transaction coordinator received an EndTxn request, sends a successful response, or has
 * fenced a producer in memory before logging the abort.
 */
export type TransactionRequestStep = {
  readonly kind: "TransactionRequestStep";
  readonly broker: number;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
} & (
  | { readonly step: "end requested" | "ended"; readonly committed: boolean }
  | { readonly step: "fenced" }
  | { readonly step: "added"; readonly topics: readonly TopicPartitions[] }
  | { readonly step: "initialized"; readonly isNewProducer: boolean }
);

/** The committed offset that a group has for a partition right after a transactional commit was written. */
export interface OffsetInEffect {
  readonly kind: "OffsetInEffect";
  readonly broker: number;
  readonly home: number;
  readonly coordinatorEpoch: number;
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Its offset in `__consumer_offsets`. */
  readonly appendedAt: number;
}

/** A committed offset. Of two commits, the one with the higher `position` may have been written later. */
export interface OrderedCommit {
  readonly offset: number;
  readonly position: number;
}

/** A real coordinator returned a group's offset, and its log has an acknowledged commit for that partition. */
export interface CommittedOffsetReturned {
  readonly kind: "CommittedOffsetReturned";
  readonly broker: number;
  readonly home: number;
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly returned: OrderedCommit;
  readonly acknowledged: OrderedCommit;
}

/** A transaction on a real partition is still open, although it has had time to end or to time out. */
export interface TransactionOverdue {
  readonly kind: "TransactionOverdue";
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly waited: Micros;
}

/** The transaction coordinator compared the age of an open transaction with its timeout. */
export interface TransactionTimeoutChecked {
  readonly kind: "TransactionTimeoutChecked";
  readonly broker: number;
  readonly transactionalId: string;
  readonly ageMs: number;
  readonly timeoutMs: number;
  readonly isAborted: boolean;
}

/** A group coordinator wrote an offset in a transaction, or returned one for a fetch of stable offsets. */
export interface StableOffsetStep extends Omit<OffsetInEffect, "kind" | "offset" | "appendedAt"> {
  readonly kind: "StableOffsetStep";
  /** The commit's offset in `__consumer_offsets`, or null for a fetch. */
  readonly pendingAt: number | null;
}

/** A group coordinator starts on a verified TxnOffsetCommit request, or has applied a marker. */
export type PendingOffsetsStep = { readonly kind: "PendingOffsetsStep"; readonly home: number } & (
  | { readonly request: TxnOffsetCommitRequest }
  | { readonly marker: { readonly producerId: number; readonly committed: boolean } }
);

/** A real coordinator could not load its partition, and serves none of its groups or transactions. */
export interface CoordinatorLoadFailed extends ReplicaStep {
  readonly kind: "CoordinatorLoadFailed";
}

/** A real coordinator gave a static member its ID in a rebalance, stored that ID, or replaced it. */
export interface StaticMemberStep {
  readonly kind: "StaticMemberStep";
  readonly broker: number;
  readonly home: number;
  readonly group: string;
  readonly memberId: string;
  readonly change:
    | { readonly step: "given"; readonly generation: number }
    | { readonly step: "stored" | "replaced" };
}

/** A real coordinator accepted a client's offset, or returned one to it. */
export interface PositionExchanged {
  readonly kind: "PositionExchanged";
  readonly isCommit: boolean;
  readonly client: string;
  /** Null unless the commit is part of a transaction. */
  readonly producerId: number | null;
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** A real coordinator threw while it converted a classic group that had no generation yet, or a member without the group's assignor. */
export interface GroupConversionFailed {
  readonly kind: "GroupConversionFailed";
  readonly broker: number;
}

/** `__consumer_offsets` has rejected a group's metadata as too large [GRP-41]. */
export interface GroupRecordTooLarge {
  readonly kind: "GroupRecordTooLarge";
  readonly broker: number;
  readonly group: string;
}

/** Every step of a group or transaction coordinator. */
export type CoordinatorStep =
  | MemberRequestAccepted
  | AssignmentComputed
  | PendingOffsetsStep
  | ConsumerHeartbeatArrived
  | GroupRequestServed
  | AssignmentStored
  | MemberKept
  | MemberEpochAssigned
  | MemberEpochAccepted
  | StaticMemberRestored
  | ClassicJoinAdmitted
  | MemberRejoined
  | ClassicJoinEnded
  | ConsumerGroupUpdated
  | ConsumerGroupWritten
  | CoordinatorWriteCompleted
  | CoordinatorLogRead
  | OffsetsLoaded
  | TransactionRequestStep
  | OffsetInEffect
  | CommittedOffsetReturned
  | TransactionOverdue
  | TransactionTimeoutChecked
  | StableOffsetStep
  | StaticMemberStep
  | GroupConversionFailed
  | GroupRecordTooLarge
  | PositionExchanged
  | CoordinatorLoadFailed;

/** A static member has its former ID again, because its new one could not be stored [GRP-33]. */
export interface StaticMemberRestored {
  readonly kind: "StaticMemberRestored";
  readonly home: number;
  readonly group: string;
  readonly memberId: string;
}

/** A consumer group is about to apply a classic member's JoinGroup request [CGP-61]. */
export interface ClassicJoinAdmitted {
  readonly kind: "ClassicJoinAdmitted";
  readonly broker: number;
  readonly memberId: string;
  readonly clientId: string;
  /** The generation in the request's subscription. */
  readonly generation: number;
  /** The member's epoch before the request. */
  readonly epoch: number;
}

/** A classic group counts a JoinGroup request of a known member toward its next generation [GRP-34]. */
export interface MemberRejoined {
  readonly kind: "MemberRejoined";
  readonly clientId: string;
  readonly nextGeneration: number;
  /** The request's own array, which identifies it. */
  readonly protocols: readonly object[];
}
