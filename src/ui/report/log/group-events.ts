/** Formats consumer group events for the log. */

import type { TopicPartition } from "../../../model/clients/api.ts";
import type { ClientObservation } from "../../../model/clients/observations.ts";
import type { GroupObservation } from "../../../model/kafka/coordinator/observations.ts";
import { errorName } from "../../../protocol/errors.ts";

/** For example `orders-0..3 payments-1`. */
export function formatPartitions(partitions: readonly TopicPartition[]): string {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of partitions) {
    topics.set(topic, [...(topics.get(topic) ?? []), partition]);
  }
  if (topics.size === 0) return "nothing";
  return [...topics]
    .map(([topic, numbers]) => {
      const sorted = numbers.sort((a, b) => a - b);
      const [first, last] = [sorted[0] as number, sorted.at(-1) as number];
      const inRow = sorted.length > 2 && last - first === sorted.length - 1;
      return `${topic}-${inRow ? `${first}..${last}` : sorted.join(",")}`;
    })
    .join(" ");
}

/** Returns null if the observation is not a notable change to a group. */
export function describeGroupEvent(fact: GroupObservation | ClientObservation): string | null {
  switch (fact.kind) {
    case "CoordinatorLoaded":
      return fact.groups.length === 0 ? null : `coordinates ${fact.groups.join(", ")}`;
    case "CoordinatorUnloaded":
      return fact.groups.length === 0 ? null : `no longer coordinates ${fact.groups.join(", ")}`;
    case "RebalanceBegan": {
      const who = fact.client === null ? "" : ` (${fact.client})`;
      return `${fact.group}: generation ${fact.generation} ends, ${fact.reason}${who}`;
    }
    case "GenerationBegan": {
      const members = fact.members.map(({ clientId }) => clientId).join(", ");
      return `${fact.group}: generation ${fact.generation} has ${members || "no members"}`;
    }
    case "GroupAssigned": {
      const shares = fact.members.map(
        ({ clientId, partitions }) => `${clientId} ${formatPartitions(partitions ?? [])}`,
      );
      return `${fact.group}: ${shares.join("; ")}`;
    }
    case "MemberRemoved":
      return `${fact.group}: ${fact.member.clientId} is removed, ${fact.reason}`;
    case "MemberReconciled": {
      const who = `${fact.group}: ${fact.member.clientId}`;
      if (fact.memberEpoch < 0)
        return `${who} has left, and keeps ${formatPartitions(fact.assigned)}`;
      if (fact.revoking.length > 0) return `${who} must revoke ${formatPartitions(fact.revoking)}`;
      const waits = fact.state === "UnreleasedPartitions" ? ", and waits for more" : "";
      return `${who} has ${formatPartitions(fact.assigned)} in epoch ${fact.memberEpoch}${waits}`;
    }
    case "MembershipFailed":
      return `cannot be a member of ${fact.group}: ${fact.error}`;
    case "OffsetCommitAnswered": {
      if (fact.errorCode === 0) return null;
      const what = `${fact.topic}-${fact.partition} at ${fact.offset}`;
      return `${fact.group}: commit by ${fact.client} rejected, ${what}: ${errorName(fact.errorCode)}`;
    }
    case "OffsetsRemoved": {
      const what = `${fact.topic}-${fact.partition}, ${fact.offset}`;
      return `${fact.group}: committed offset of ${what}, is gone: ${fact.reason}`;
    }
    case "PollIntervalExceeded":
      return `leaves ${fact.group}: no poll within max.poll.interval.ms (${fact.maxPollIntervalMs})`;
    case "InstanceFenced":
      return `is fenced: another member of ${fact.group} has the group.instance.id ${fact.groupInstanceId}`;
    case "AssignmentChanged":
      if (fact.partitions.length === 0 || fact.change === "assigned") return null;
      return `${fact.change === "lost" ? "has lost" : "gives up"} ${formatPartitions(fact.partitions)}`;
    default:
      return null;
  }
}
