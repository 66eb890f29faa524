/** Reports a coordinator's target assignment to the step rules. */
import type { AssignmentComputed } from "../../../protocol/assignment-steps.ts";
import type { GroupPartition } from "../../../protocol/consumer-protocol.ts";
import { type PartitionKey, partitionIn, topicIdIn } from "../../../protocol/partition-keys.ts";
import type { CoordinatorParts } from "../group-table.ts";
import type { Subscriber } from "./assignors.ts";
import { type ConsumerGroup, isHomogeneous } from "./consumer-group.ts";

function partitionsOf(keys: readonly PartitionKey[] = []): GroupPartition[] {
  return keys.map((key) => ({ topic: topicIdIn(key), partition: partitionIn(key) }));
}

export function reportTarget(
  { context }: CoordinatorParts,
  { groupId, group }: { readonly groupId: string; readonly group: ConsumerGroup },
  assignor: string,
  subscribers: readonly Subscriber[],
  mayBeHomogeneous: boolean,
): void {
  // Kafka may still take the subscriptions for equal while a new pattern is unresolved.
  if (mayBeHomogeneous && !isHomogeneous(group)) return;
  context.observeStep<AssignmentComputed>({
    kind: "AssignmentComputed",
    group: groupId,
    assignor,
    counts: new Map(subscribers.flatMap(({ topics }) => [...topics])),
    mayBeHomogeneous,
    members: subscribers.map(({ memberId, topics, target }) => ({
      memberId,
      topics: [...topics.keys()],
      previous: partitionsOf(target),
      assigned: partitionsOf(group.targets.get(memberId)),
    })),
  });
}
