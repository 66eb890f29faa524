/** Observations emitted by group coordinators. Types only. */

/** Any observation that a group coordinator emits. */
export type GroupObservation =
  | CoordinatorLoaded
  | CoordinatorUnloaded
  | RebalanceBegan
  | GenerationBegan
  | GroupAssigned
  | MemberRemoved
  | MemberReconciled
  | OffsetCommitAnswered
  | OffsetsCommittedByTransaction
  | OffsetsServed
  | OffsetsWithheld
  | OffsetsRemoved;

/** The broker loaded a partition of `__consumer_offsets` and now coordinates its groups [GRP-60]. */
export interface CoordinatorLoaded {
  readonly kind: "CoordinatorLoaded";
  /** The ID of the new coordinator. */
  readonly broker: number;
  /** The index of the partition of `__consumer_offsets`. */
  readonly partition: number;
  /** The leader epoch of that partition for which the broker loaded it. */
  readonly leaderEpoch: number;
  /** The IDs of the groups that were loaded. */
  readonly groups: readonly string[];
  /** The client ids of the loaded members, for each of `groups`. */
  readonly members: readonly (readonly string[])[];
  /** The consumer groups (KIP-848) whose rebalance continues. Absent if there are none. */
  readonly rebalancing?: readonly string[];
}
/** The broker stopped coordinating the groups of a partition of `__consumer_offsets` [GRP-61]. */
export interface CoordinatorUnloaded {
  readonly kind: "CoordinatorUnloaded";
  /** The ID of the former coordinator. */
  readonly broker: number;
  /** The index of the partition of `__consumer_offsets`. */
  readonly partition: number;
  /**
   * The leader epoch that came with the order to unload, and not the one at which the partition was
   * loaded.
   */
  readonly leaderEpoch: number;
  /** The IDs of the groups that the broker coordinated until now. */
  readonly groups: readonly string[];
}

/** The fields that identify a group and its coordinator in an observation. */
interface OfGroup {
  /** The coordinator. */
  readonly broker: number;
  /** The partition of `__consumer_offsets` that the group belongs to. */
  readonly home: number;
  /** The leader epoch at which the coordinator loaded that partition. */
  readonly coordinatorEpoch: number;
  readonly group: string;
  /** The group's current generation. In a consumer group (KIP-848), it is the assignment epoch. */
  readonly generation: number;
  /** Absent for a classic group. */
  readonly groupProtocol?: "consumer";
}

/** What triggered a rebalance. */
export type RebalanceReason =
  | "member joined"
  | "member left"
  | "session expired"
  | "member did not sync"
  | "member did not join"
  | "member did not revoke"
  | "subscription changed"
  | "topics changed"
  | "member joined again"
  | "static member came back"
  | "assignment not stored"
  | "above group.max.size";

/** A group started to rebalance. `generation` is the one that ends. */
export interface RebalanceBegan extends OfGroup {
  readonly kind: "RebalanceBegan";
  /** What triggered the rebalance, such as `member joined` or `session expired`. */
  readonly reason: RebalanceReason;
  /** The client id of the member that triggered it, or null. */
  readonly client: string | null;
}
/** Identifies a member of a consumer group. */
export interface GroupMemberInfo {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
}
/**
 * The join phase completed or timed out [GRP-37], or a consumer group has a new target assignment
 * [CGP-12]. With no members, the group is Empty.
 */
export interface GenerationBegan extends OfGroup {
  readonly kind: "GenerationBegan";
  /** The name of the chosen assignor, or null if there is none, as in an empty group. */
  readonly protocol: string | null;
  /**
   * The member ID of the group's leader. It is null in an empty group and in a consumer group
   * (KIP-848).
   */
  readonly leader: string | null;
  /** The `memberId`, `groupInstanceId` and `clientId` of each member of the new generation. */
  readonly members: readonly GroupMemberInfo[];
}
/**
 * The leader's assignment is persisted and in effect [GRP-40], or all members of a consumer group
 * have reached their targets.
 */
export interface GroupAssigned extends OfGroup {
  readonly kind: "GroupAssigned";
  /**
   * Each member with its whole assignment. Its `partitions` are null if the assignment is not one
   * of a consumer.
   */
  readonly members: readonly (GroupMemberInfo & {
    /** Null if the group does not use the consumer protocol. */
    readonly partitions: readonly { readonly topic: string; readonly partition: number }[] | null;
  })[];
}
/** Only real Kafka reports this: a coordinator has accepted the assignment of a classic group's leader. */
export interface AssignmentReceived {
  readonly kind: "AssignmentReceived";
  readonly group: string;
  /** The leader's instance ID, or null if it is not a static member. */
  readonly leader: string | null;
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
}
/** Only real Kafka reports this: a coordinator has let a static leader return without a new assignment. */
export interface AssignmentSkipped {
  readonly kind: "AssignmentSkipped";
  readonly group: string;
  readonly groupInstanceId: string;
}
/** The coordinator removed a member from its group. */
export interface MemberRemoved extends OfGroup {
  readonly kind: "MemberRemoved";
  /** The member's `memberId`, `groupInstanceId` and `clientId`. */
  readonly member: GroupMemberInfo;
  /**
   * Why the member was removed. The three that start with `did not` are timeouts in a rebalance,
   * and `replaced` means that a static member joined again.
   */
  readonly reason:
    | "left"
    | "session expired"
    | "did not join"
    | "did not sync"
    | "did not revoke"
    | "replaced";
}
/** The coordinator of a consumer group (KIP-848) changed a member's epoch or partitions [CGP-13]. */
export interface MemberReconciled extends OfGroup {
  readonly kind: "MemberReconciled";
  /** The member's `memberId`, `groupInstanceId` and `clientId`. */
  readonly member: GroupMemberInfo;
  /** The member's epoch after the change. It is -2 while a static member has left to restart. */
  readonly memberEpoch: number;
  /**
   * The member's state after the change. It has reached its target, has to revoke partitions, or
   * waits for other members to release some.
   */
  readonly state: "Stable" | "UnrevokedPartitions" | "UnreleasedPartitions";
  /** The member's whole assignment after the change, without the partitions in `revoking`. */
  readonly assigned: readonly { readonly topic: string; readonly partition: number }[];
  /** The partitions that the member has to give up first. */
  readonly revoking: readonly { readonly topic: string; readonly partition: number }[];
}

/** The coordinator responded to an offset commit for one partition. */
export interface OffsetCommitAnswered extends OfGroup {
  readonly kind: "OffsetCommitAnswered";
  /** The member ID in the request. It is empty for a commit from outside the group. */
  readonly memberId: string;
  /** The generation in the request, or -1. */
  readonly memberGeneration: number;
  /** The group's generation when the request arrived. */
  readonly admittedIn: number;
  /** The client ID of the request. */
  readonly client: string;
  readonly topic: string;
  readonly partition: number;
  /** The offset in the request, which is that of the next record to process. */
  readonly offset: number;
  /** The commit's offset in `__consumer_offsets`, or -1 if it was rejected. */
  readonly appendedAt: number;
  /** Kafka's error code for the partition, or 0 on success. */
  readonly errorCode: number;
}
/** A commit marker made a transactional offset commit take effect [TXN-25]. */
export interface OffsetsCommittedByTransaction extends OfGroup {
  readonly kind: "OffsetsCommittedByTransaction";
  /** The producer ID of the transaction. */
  readonly producerId: number;
  readonly topic: string;
  readonly partition: number;
  /** The committed offset, which is that of the next record to process. */
  readonly offset: number;
  /** The commit's offset in `__consumer_offsets`. */
  readonly appendedAt: number;
}
/** The coordinator returned a committed offset, or -1 if there is none. */
export interface OffsetsServed extends OfGroup {
  readonly kind: "OffsetsServed";
  /** The client ID of the request. */
  readonly client: string;
  readonly topic: string;
  readonly partition: number;
  /** The committed offset in the response, or -1 if there is none. */
  readonly offset: number;
  /** The commit's offset in `__consumer_offsets`, or -1. */
  readonly appendedAt: number;
  /**
   * Set if the coordinator responded as of its high watermark. Kafka 4 does so for a request without
   * `requireStable` [CRT-2].
   */
  readonly readsReplicated?: true;
}
/** The coordinator returned UNSTABLE_OFFSET_COMMIT because a commit is pending [GRP-52]. */
export interface OffsetsWithheld extends OfGroup {
  readonly kind: "OffsetsWithheld";
  /** The client ID of the request. */
  readonly client: string;
  readonly topic: string;
  readonly partition: number;
  /** The producer of the pending transactional commit, or -1. */
  readonly producerId: number;
}
/** A committed offset was removed. */
export interface OffsetsRemoved extends OfGroup {
  readonly kind: "OffsetsRemoved";
  readonly topic: string;
  readonly partition: number;
  /** The offset that had been committed. */
  readonly offset: number;
  /**
   * Whether the offset's retention ended, a request deleted it or its group, or its topic was
   * deleted.
   */
  readonly reason: "expired" | "deleted" | "topic deleted";
}
