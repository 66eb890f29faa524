/** Steps of the group and transaction coordinators. See ../steps.ts. Types only. */
import type { TopicPartitions } from "../../../protocol/messages/transactions.ts";
import type { Bytes } from "../../../protocol/records.ts";
import type { ReplicaStep } from "../steps.ts";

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
}

/** The transaction coordinator received an EndTxn request, or sends a successful response. */
export type TransactionRequestStep = {
  readonly kind: "TransactionRequestStep";
  readonly broker: number;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
} & (
  | { readonly step: "end requested" | "ended"; readonly committed: boolean }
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

/** A real group coordinator could not replay its partition, and serves none of its groups in this epoch. */
export interface CoordinatorLoadFailed extends ReplicaStep {
  readonly kind: "CoordinatorLoadFailed";
}
