/** Moves one member of a consumer group a step toward its target assignment [CGP-13]. */
import type { PartitionKey } from "../../../protocol/partition-keys.ts";
import { type CurrentAssignment, type Held, NOTHING } from "./consumer-group.ts";

export interface Reconciling {
  readonly assignmentEpoch: number;
  readonly target: readonly PartitionKey[];
  /** The partitions that the member reported, or null if they have not changed. */
  readonly owned: readonly PartitionKey[] | null;
  readonly isSubscribed: (key: PartitionKey) => boolean;
  readonly isTaken: (key: PartitionKey) => boolean;
}

function split(held: Held, keeps: (key: PartitionKey) => boolean): [kept: Held, dropped: Held] {
  const all = [...held];
  return [new Map(all.filter(([key]) => keeps(key))), new Map(all.filter(([key]) => !keeps(key)))];
}

function mayOwn(held: Held, { owned }: Reconciling): boolean {
  return owned === null ? held.size > 0 : owned.some((key) => held.has(key));
}

/**
 * A member must revoke what it loses before it enters the new epoch and receives anything.
 *
 * Members of a consumer group do not wait for each other in a rebalance, so each partition is
 * handed over on its own (KIP-848):
 *
 * 1. Member A has partitions 0 and 1 in epoch 4. Member B joins, and the target of epoch 5 gives it
 *    partition 1.
 * 2. B's heartbeat comes first. It enters epoch 5 without the partition, which is still taken.
 * 3. A is asked to revoke partition 1. It stays in epoch 4, so it can still commit its last offsets.
 * 4. A reports that it owns only partition 0, and enters epoch 5. B's next heartbeat gets partition
 *    1.
 *
 * Counting a partition as taken until step 4 prevents two members from consuming it at once. See
 * story `80-slow-revocation` and the variant `revocation-not-awaited`.
 */
function towardTarget(member: CurrentAssignment, step: Reconciling): CurrentAssignment {
  const { assignmentEpoch, isTaken, isSubscribed } = step;
  const target = new Set(step.target.filter(isSubscribed));
  const [kept, revoking] = split(member.assigned, (key) => target.has(key));
  const { epoch: previousEpoch } = member;
  if (mayOwn(revoking, step)) {
    const state = "UnrevokedPartitions";
    return { epoch: member.epoch, previousEpoch, state, assigned: kept, revoking };
  }
  const assigned = new Map(kept);
  for (const key of target) {
    if (kept.has(key) || (isTaken(key) && !member.revoking.has(key))) continue;
    assigned.set(key, assignmentEpoch);
  }
  const state = assigned.size < target.size ? "UnreleasedPartitions" : "Stable";
  return { epoch: assignmentEpoch, previousEpoch, state, assigned, revoking: NOTHING };
}

/** Takes away topics that the member no longer subscribes to, without waiting for a new target. */
function withinSubscription(member: CurrentAssignment, step: Reconciling): CurrentAssignment {
  const [assigned, dropped] = split(member.assigned, step.isSubscribed);
  if (dropped.size === 0) return member;
  const revoking = new Map([...member.revoking, ...dropped]);
  const next = { ...member, previousEpoch: member.epoch, assigned };
  return mayOwn(revoking, step) ? { ...next, state: "UnrevokedPartitions", revoking } : next;
}

export function reconcile(
  member: CurrentAssignment,
  step: Reconciling,
  hasResubscribed: boolean,
): CurrentAssignment {
  const stays =
    member.state === "UnrevokedPartitions"
      ? step.owned === null || mayOwn(member.revoking, step)
      : member.state === "Stable" && member.epoch === step.assignmentEpoch;
  if (!stays) return towardTarget(member, step);
  return hasResubscribed ? withinSubscription(member, step) : member;
}
