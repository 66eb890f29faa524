/**
 * What must be true of each partition state that the ZooKeeper-based controller writes. The state
 * before it may be damaged by a known bug or by a loss in ZooKeeper, so these describe only the change.
 */
import { NO_LEADER, RECOVERING } from "../../../protocol/constants.ts";
import type { Leadership, ReplicaAssignment } from "../zookeeper/znodes.ts";
import type { PartitionRecord } from "./context.ts";
import type { Elected } from "./elections.ts";
import type { ControllerParts } from "./parts.ts";

export function assertFirstState(
  { process: context, context: cache }: ControllerParts,
  record: PartitionRecord,
  { leader, isr }: Elected,
): void {
  const online = record.replicas.filter((id) => cache.isReplicaOnline(id, record));
  context.assert(leader === online[0], "a partition's first leader is its first live replica");
  context.assert(
    isr.length === online.length && isr.every((id) => online.includes(id)),
    "a partition's first ISR has exactly its live replicas",
  );
}

/** `mayBeUnclean` is true if the topic or an administrator allows an unclean election. */
export function assertElected(
  { process: context, context: cache }: ControllerParts,
  record: PartitionRecord,
  before: Leadership,
  { leader, isr, recipients, leaderRecoveryState }: Elected,
  mayBeUnclean: boolean,
): void {
  const isOnline = (id: number) => cache.isReplicaOnline(id, record);
  context.assert(record.replicas.includes(leader), "an elected leader is an assigned replica");
  context.assert(
    cache.isReplicaRegistered(leader, record),
    "an elected leader is registered, with its log online",
  );
  context.assert(isr.includes(leader), "an elected leader is in its ISR");
  context.assert(recipients.includes(leader), "an elected leader is sent its role");
  if (before.isr.includes(leader)) {
    context.assert(
      isr.every((id) => before.isr.includes(id)),
      "a clean election adds no member to the ISR",
    );
    context.assert(
      leaderRecoveryState === before.leaderRecoveryState,
      "a clean election keeps the recovery state",
    );
    return;
  }
  context.assert(mayBeUnclean, "an election from outside the ISR needs permission");
  context.assert(
    !before.isr.some((id) => record.replicas.includes(id) && isOnline(id)),
    "an unclean election passes over no live ISR member",
  );
  context.assert(
    isr.length === 1 && leaderRecoveryState === RECOVERING,
    "an unclean leader is alone in the ISR, and recovering",
  );
}

/** `after` takes `broker` out of the ISR. */
export function assertRemoved(
  { process: context }: ControllerParts,
  broker: number,
  before: Leadership,
  after: Leadership,
): void {
  context.assert(
    after.leader === (before.leader === broker ? NO_LEADER : before.leader),
    "removing a replica from the ISR deposes only that replica",
  );
  context.assert(
    after.leaderEpoch > before.leaderEpoch,
    "the controller bumps the leader epoch when it shrinks an ISR",
  );
  context.assert(
    before.isr.length === 1 || !after.isr.includes(broker),
    "an offline replica leaves an ISR that has other members",
  );
  context.assert(
    after.isr.length >= Math.max(before.isr.length - 1, 1),
    "an ISR loses one member at a time, and never its last",
  );
}

export function assertProposalAccepted(
  { process: context }: ControllerParts,
  current: Leadership,
  proposal: Pick<Leadership, "leaderEpoch" | "partitionEpoch">,
): void {
  context.assert(
    proposal.leaderEpoch === current.leaderEpoch,
    "a proposal is written only in its own leader epoch",
  );
  context.assert(
    proposal.partitionEpoch === current.partitionEpoch,
    "a proposal is written only over the state that it is based on",
  );
}

/** A broker exits as soon as it is told that no partition remains [CTL-96]. */
export function assertHandedOver(
  { process: context, context: cache }: ControllerParts,
  broker: number,
  remaining: readonly PartitionRecord[],
): void {
  for (const { record } of cache.replicasOn(broker)) {
    if (record.replicas.length === 1 || cache.isQueuedForDeletion(record.topic)) continue;
    context.assert(
      remaining.includes(record) === (record.leadership?.leader === broker),
      "a controlled shutdown reports exactly the partitions that the broker still leads",
    );
  }
}

export function assertAssigned(
  { process: context }: ControllerParts,
  { assignment }: PartitionRecord,
  wanted: ReplicaAssignment,
): void {
  const lists = ["replicas", "addingReplicas", "removingReplicas"] as const;
  context.assert(
    lists.every((list) => assignment[list].join() === wanted[list].join()),
    "a reassignment starts by recording its replicas",
  );
}
