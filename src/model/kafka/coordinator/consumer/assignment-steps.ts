/** Describes a coordinator's target assignment to the step rules. */
import type { AssignmentComputed } from "../../../protocol/assignment-steps.ts";
import type { GroupPartition } from "../../../protocol/consumer-protocol.ts";
import { type PartitionKey, partitionIn, topicIdIn } from "../../../protocol/partition-keys.ts";
import type { Subscriber } from "./assignors.ts";
import type { ConsumerGroup } from "./consumer-group.ts";

function partitionsOf(keys: readonly PartitionKey[] = []): GroupPartition[] {
  return keys.map((key) => ({ topic: topicIdIn(key), partition: partitionIn(key) }));
}

export function targetStep(
  { groupId, group }: { readonly groupId: string; readonly group: ConsumerGroup },
  assignor: string,
  subscribers: readonly Subscriber[],
  mayBeHomogeneous: boolean,
): AssignmentComputed {
  return {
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
  };
}
